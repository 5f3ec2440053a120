namespace Starling.Algorithms.Contracts;

/// <summary>The values of <c>evaluation.metrics</c> that describe the derivatives of <c>train_loss</c>.</summary>
internal static class LandscapeMetrics
{
    /// <summary>The L2 norm of the gradient.</summary>
    public const string GradientNorm = "gradient_norm";

    /// <summary>The largest eigenvalue of the Hessian. Only the last round has it.</summary>
    public const string Sharpness = "sharpness";

    /// <summary>ζ² = Σ_i p_i ‖∇f_i − ∇f‖², with the weights p_i of the clients in the loss.</summary>
    public const string Dissimilarity = "gradient_dissimilarity";

    public static string[] Names { get; } = [GradientNorm, Sharpness, Dissimilarity];
}
