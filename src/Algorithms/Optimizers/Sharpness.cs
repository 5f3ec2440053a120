namespace Starling.Algorithms.Optimizers;

/// <summary>
/// A second look for any local optimiser, on the same batch: the gradient at a point uphill, for SAM and ASAM (Foret et al., ICLR 2021;
/// Kwon et al., ICML 2021), or downhill, for the extragradient method.
/// </summary>
internal static class Sharpness
{
    // As in the authors' code: what scales a weight is never 0.
    private const double LeastScale = 0.01;

    public static Option Sam { get; } = new(
        "sam", OptionKind.Section,
        "Sharpness-aware minimisation (SAM, ASAM): gradients are evaluated at a point perturbed in the ascent direction.")
    {
        GradientFactor = 2,
        Nullable = true,
        Section = new(
        [
            Option.Rho(0.05),
            Option.Flag(
                "adaptive", false, "Whether each weight's perturbation scales with its magnitude (ASAM). A typical rho for ASAM is 0.5."),
        ]),
    };

    public static Option Extragradient { get; } = new(
        "extragradient", OptionKind.Section, "Extragradient: each step uses the gradient at the point reached by a trial step.")
    {
        GradientFactor = 2,
        Nullable = true,
        IsLater = true,
        Section = new([Option.Positive("rate", null, "Step size γ of the trial step. The learning rate schedule does not affect it.")]),
    };

    /// <summary>The gradient at the second point that section <c>optimizer</c> asks for; null: it asks for none.</summary>
    public static Vector? Gradient(OptionValues optimizer, ParameterLayout model, IObjective f, Vector y, Batch batch)
    {
        var (sam, ahead) = (optimizer.Section("sam"), optimizer.Section("extragradient"));
        if ((sam ?? ahead) is null)
            return null;
        var g = y.Empty();
        f.Gradient(y, batch, g);
        f.Gradient(sam is null ? Vector.Combine(1, y, -ahead!.Number("rate"), g) : Uphill(sam, model, y, g), batch, g);
        return g;
    }

    // y + ε with ε = ρg/‖g‖, adaptive ρT²g/‖Tg‖.
    private static Vector Uphill(OptionValues sam, ParameterLayout model, Vector y, Vector g) => sam.Flag("adaptive")
        ? Adaptive(sam.Number("rho"), model, y, g)
        : Vector.Combine(1, y, sam.Number("rho") / (Math.Sqrt(g.Dot(g)) + 1e-12), g);

    // T is |θ| + 0.01 for weights, and 1 for biases.
    private static Vector Adaptive(double rho, ParameterLayout model, Vector y, Vector g)
    {
        var scale = y.ZerosLike().Affine(1, 1);
        foreach (var tensor in model.Slots.Where(tensor => tensor.Name.EndsWith("weight", StringComparison.Ordinal)))
            scale.Slice(tensor.Offset, tensor.Length).Set(y.Slice(tensor.Offset, tensor.Length).Abs().Affine(1, LeastScale));
        var scaled = scale * g;
        return Vector.Combine(1, y, rho / (Math.Sqrt(scaled.Dot(scaled)) + 1e-16), scale * scaled);
    }
}
