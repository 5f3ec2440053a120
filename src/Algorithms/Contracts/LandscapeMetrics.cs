namespace Starling.Algorithms.Contracts;

/// <summary>The values of <c>evaluation.metrics</c> that describe the derivatives of <c>train_loss</c>.</summary>
internal static class LandscapeMetrics
{
    /// <summary>The L2 norm of the gradient.</summary>
    public const string GradientNorm = "gradient_norm";

    /// <summary>The largest eigenvalue of the Hessian. Only the last round has it.</summary>
    public const string Sharpness = "sharpness";

    public static string[] Names { get; } = [GradientNorm, Sharpness];
}
