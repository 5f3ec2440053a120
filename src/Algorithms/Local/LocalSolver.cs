namespace Starling.Algorithms.Local;

/// <summary>
/// Takes local steps with the configured clipping, weight decay and momentum, which are independent of the algorithm. Use one instance per
/// client and round.
/// </summary>
/// <remarks>
/// First, the loss gradient is clipped. Then weight decay, the proximal term and the drift are added, giving g. Finally, m ← βm + g and y ←
/// y − ηm. Momentum follows PyTorch's SGD without dampening, and its buffer starts at zero.
/// </remarks>
public sealed class LocalSolver(LocalOptions options, double rate)
{
    private readonly float _weightDecay = (float)options.WeightDecay;
    private Vector? _momentum;
    private Optimizer? _optimizer;
    private PrivateGradient? _private;

    /// <summary>The context of the current call. It may be null if the options do not need it.</summary>
    public LocalContext? Context { get; init; }

    /// <summary>Learning rate η of the next step.</summary>
    public double Rate { get; set; } = rate;

    /// <summary>The factor on the rates of a schedule that counts steps. The initial <see cref="Rate"/> must already include it.</summary>
    internal double RateFactor { get; init; } = 1;

    /// <summary>Takes the step y ← y − η(clip(∇f(y)) + wd·y + μ(y − anchor) + drift), with momentum.</summary>
    /// <param name="f">The local objective.</param>
    /// <param name="y">Local parameters, shape (d), changed in place.</param>
    /// <param name="batch">The mini-batch of this step.</param>
    /// <param name="mu">Weight μ of the proximal term.</param>
    /// <param name="anchor">Centre of the proximal term, shape (d), or null.</param>
    /// <param name="drift">Correction added to the gradient, shape (d), or null.</param>
    public void Descend(IObjective f, Vector y, Batch batch, double mu = 0, Vector? anchor = null, Vector? drift = null)
    {
        if (f.HasOwnTraining)
        {
            FitWholeRound(f, y);
            return;
        }

        BeginStep();
        if (options.Privacy is not null)
        {
            _private ??= new PrivateGradient(options, Context!);
            StepUnclipped(y, _private.At(f, y, batch), mu, anchor, drift);
            return;
        }

        if (options.Optimizer is not null && Sharpness.Gradient(options.Optimizer, Context!.Problem.Layout, f, y, batch) is { } second)
        {
            Step(y, second, mu, anchor, drift);
            return;
        }

        if (options is { Momentum: 0, ClipNorm: null, Optimizer: null, SharedGroups: null })
        {
            f.Descend(y, batch, new Step((float)Rate, _weightDecay, (float)mu, anchor, drift));
            return;
        }

        var g = y.Empty();
        f.Gradient(y, batch, g);
        Step(y, g, mu, anchor, drift);
    }

    /// <summary>Takes a step with a precomputed gradient, which is clipped in place.</summary>
    /// <param name="y">Local parameters, shape (d), changed in place.</param>
    /// <param name="gradient">Loss gradient, shape (d), changed in place.</param>
    /// <param name="mu">Weight μ of the proximal term.</param>
    /// <param name="anchor">Centre of the proximal term, shape (d), or null.</param>
    /// <param name="drift">Correction added to the gradient, shape (d), or null.</param>
    public void Step(Vector y, Vector gradient, double mu = 0, Vector? anchor = null, Vector? drift = null)
    {
        Clip(gradient);
        StepUnclipped(y, gradient, mu, anchor, drift);
    }

    /// <summary>Takes a step with a precomputed gradient, without clipping it.</summary>
    /// <inheritdoc cref="Step" path="/param"/>
    public void StepUnclipped(Vector y, Vector gradient, double mu = 0, Vector? anchor = null, Vector? drift = null)
    {
        if (options.Optimizer is not null)
        {
            Optimize(y, gradient, mu, anchor, drift);
            return;
        }

        if (options is { Momentum: 0, SharedGroups: null })
        {
            new Step((float)Rate, _weightDecay, (float)mu, anchor, drift).Apply(y, gradient);
            return;
        }

        var direction = gradient;
        if (options.SharedGroups is null)
            direction.Add(options.WeightDecay, y);
        else
            options.SharedGroups.AddDecay(direction, y);
        if (anchor is not null)
            direction.Add(mu, y - anchor);
        if (drift is not null)
            direction.Add(drift);
        if (options.Momentum != 0)
        {
            Momentum(y).Blend(options.Momentum, 1, direction);
            direction = Momentum(y);
        }

        if (options.SharedGroups is null)
            y.Add(-Rate, direction);
        else
            options.SharedGroups.TakeStep(y, Rate, direction);
    }

    /// <summary>Clips a gradient if <c>clip_norm</c> is set: g ← g·min(1, c/(‖g‖ + 1e-6)).</summary>
    /// <param name="gradient">Shape (d), changed in place.</param>
    public void Clip(Vector gradient)
    {
        if (options.ClipNorm is { } c && c / (gradient.Norm() + 1e-6) is var scale && scale < 1)
            gradient.Scale(scale);
    }

    /// <summary>Allocates the momentum buffer in the current scope, so that it survives steps that run in other scopes.</summary>
    /// <param name="y">The parameters.</param>
    /// <returns>This solver.</returns>
    internal LocalSolver WithMomentumFor(Vector y)
    {
        _momentum = options.Momentum == 0 ? null : y.ZerosLike();
        return this;
    }

    // All K steps are counted here, which ends the algorithm's loop over the batches.
    private void FitWholeRound(IObjective f, Vector y)
    {
        var rates = new double[options.StepsFor(f.SampleCount)];
        for (var k = 0; k < rates.Length; k++)
        {
            Context!.Steps = k + 1;
            BeginStep();
            rates[k] = Rate;
        }

        using var fit = new LocalFit(Context!, f.SampleCount, rates);
        f.Fit(y, fit);
    }

    /// <summary>Sets the scheduled rate of the next step, and reports it for state.npz.</summary>
    internal void BeginStep()
    {
        if (options is { Optimizer: null, Rates: null })
            return;
        if (options.CountsSteps)
            Rate = RateFactor * options.Rates!.Rate(options.TimeOf(Context!.Round, Context.Steps));
        Context?.ReportStep("local_rate", Rate);
    }

    private void Optimize(Vector y, Vector gradient, double mu, Vector? anchor, Vector? drift)
    {
        if (anchor is not null)
            gradient.Add(mu, y - anchor);
        if (drift is not null)
            gradient.Add(drift);
        if (_optimizer is null)
        {
            _optimizer = new Optimizer(options.Optimizer!, Context!.Problem.Layout) { Groups = options.SharedGroups };
            Context.Optimizer = Context.Optimizer?.Copy() ?? _optimizer.Start(y);
            Array.ForEach(Context.Optimizer.Vectors, VectorScope.KeepOutside);
        }

        var momentum = options.Rates?.Momentum?.Invoke(options.TimeOf(Context!.Round, Context.Steps));
        _optimizer.Step(y, gradient, Context!.Optimizer!, Rate, momentum);
    }

    // Made in the first step, it must outlive that step's temporaries.
    private Vector Momentum(Vector y) => _momentum ??= LongLived(y);

    private static Vector LongLived(Vector y)
    {
        var buffer = y.ZerosLike();
        VectorScope.KeepOutside(buffer);
        return buffer;
    }
}
