namespace Starling.Algorithms.Privacy;

/// <summary>
/// The running gradient estimate of private SpiderBoost: Arora, Bassily, González, Guzmán, Menart, Ullah, "Faster rates of convergence to
/// stationary points in differentially private optimization", ICML 2023, Algorithm 2. Every q-th step restarts it with a gradient of
/// DP-SGD. The other steps add differences of gradients, which need less noise if the step was short.
/// </summary>
/// <param name="privacy">The section <c>local.privacy</c>.</param>
internal sealed class SpiderEstimate(OptionValues privacy)
{
    private readonly int _period = privacy.Integer("period");
    private Vector? _point, _gradient;

    public static Kind Kind { get; } = new(
        "spider", "Private SpiderBoost, which adds noise to differences of gradients (Arora et al., ICML 2023).",
        [
            Option.Count("period", 5, "The estimate restarts from a DP-SGD gradient in every round, and after every q steps."),
            Option.Positive("smoothness", null, "Smoothness L₁: a per-sample difference is clipped to L₁ times the last step's length."),
        ])
    { GradientFactor = 2 };

    /// <summary>The previous estimate ∇_{k−1}, shape (d).</summary>
    public Vector Gradient => _gradient!;

    /// <summary>The noise multiplier σ√q of a sum of differences.</summary>
    public double NoiseMultiplier => privacy.Number("noise_multiplier") * Math.Sqrt(_period);

    /// <summary>Returns the period q, or null for other kinds of privacy.</summary>
    public static int? PeriodOf(OptionValues? privacy) => privacy?["kind"] is "spider" ? privacy.Integer("period") : null;

    /// <summary>Returns how many of a round's K steps add differences: K − ⌈K/q⌉, or 0 for other kinds of privacy.</summary>
    public static long DifferencesIn(long steps, OptionValues? privacy) => PeriodOf(privacy) is { } q ? steps - ((steps + q - 1) / q) : 0;

    /// <summary>Whether step k of a round, 0-based, restarts the estimate.</summary>
    public bool Restarts(int step) => step % _period == 0;

    /// <summary>Returns the clipping norm c = min(L₁ ‖w_k − w_{k−1}‖, 2 L₀) of a difference.</summary>
    public double Bound(Vector w)
    {
        var step = w - _point!;
        return Math.Min(privacy.Number("smoothness") * Math.Sqrt(step.Dot(step)), 2 * privacy.Number("clip"));
    }

    /// <summary>Adds Σ_j clip(g_j(w_k) − g_j(w_{k−1}), c) to a vector, and returns how many differences were clipped.</summary>
    public int AddClippedDifferences(IObjective f, Vector w, Batch batch, double c, Vector into)
    {
        var (g, before, longer) = (w.Empty(), w.Empty(), 0);
        var samples = batch.IsFull ? batch.With([.. Enumerable.Range(0, batch.Count)]) : batch;
        for (var j = 0; j < samples.Count; j++)
        {
            f.Gradient(w, samples.At(j), g);
            f.Gradient(_point!, samples.At(j), before);
            g.Add(-1, before);
            longer += Clipping.AddTo(into, g, c) ? 1 : 0;
        }

        return longer;
    }

    /// <summary>Keeps copies of w_k and ∇_k, which outlive the step's temporary vectors.</summary>
    public void Remember(Vector w, Vector gradient)
    {
        if (_point is null)
        {
            (_point, _gradient) = (w.Empty(), w.Empty());
            VectorScope.KeepOutside(_point);
            VectorScope.KeepOutside(_gradient);
        }

        _point.Set(w);
        Gradient.Set(gradient);
    }
}
