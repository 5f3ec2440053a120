namespace Starling.Algorithms.Parts;

/// <summary>
/// A client's v_i during one call. When a step ends it moves along the last gradient of that step, by the rule of section <c>local</c>
/// and by no term of the algorithm.
/// </summary>
internal sealed class PersonalPart
{
    private readonly Part _part;
    private readonly LocalContext _ctx;
    private readonly LocalSolver _solver;
    private readonly Vector _kept;
    private Kept _what;
    private bool _isInStep;
    private bool _isHeld;

    /// <summary>Takes up a personal part.</summary>
    /// <param name="parts">The model.</param>
    /// <param name="v">v_i before the call, shape (p); it is not changed.</param>
    /// <param name="ctx">The call.</param>
    public PersonalPart(ModelParts parts, float[] v, LocalContext ctx)
    {
        (_part, _ctx, V, _kept) = (parts.Layout.Personal, ctx, parts.Placed(v), parts.Room(v.Length));
        First = V.Clone();
        var options = ctx.Options with { Optimizer = null, SharedGroups = ctx.Options.PersonalGroups };
        _solver = new LocalSolver(options, ctx.LearningRate).WithMomentumFor(V);
        Optimizer = ctx.Options.Optimizer is null ? null : new(ctx.Options, _part.Layout, V);
    }

    private enum Kept
    {
        Nothing,
        Gradient,
        Result,
    }

    /// <summary>v_i, shape (p).</summary>
    public Vector V { get; }

    /// <summary>v_i before the first step of the algorithm.</summary>
    public Vector First { get; }

    /// <summary>The optimiser of v_i, or null for SGD.</summary>
    public PersonalOptimizer? Optimizer { get; }

    /// <summary>Whether gradients only measure, and leave v_i and its current step alone.</summary>
    public bool IsPaused { get; set; }

    private int ScheduleTime => _ctx.Options.TimeOf(_ctx.Round, Math.Max(1, _ctx.Steps));

    /// <summary>Makes steps of v_i alone, on batches of their own, and then holds it.</summary>
    /// <param name="f">The problem, which hands its gradients to <see cref="KeepGradient"/>.</param>
    /// <param name="steps">How many.</param>
    /// <param name="gradient">Takes its gradient over a batch.</param>
    public void StepAlone(IObjective f, int steps, Action<Batch> gradient)
    {
        var own = new LocalContext(_ctx.Round, _ctx.Problem, _ctx.Key, _ctx.Options with { Steps = steps }, _ctx.Cancellation)
        {
            Personal = this,
            Buffers = _ctx.Buffers,
            IsOfPersonalSteps = true,
        };
        foreach (var batch in own.Batches(f))
            gradient(batch);
        First.Set(V);
        _isHeld = true;
    }

    public void BeginStep()
    {
        _isInStep = !_isHeld;
        if (_ctx.Options.CountsSteps)
            _solver.Rate = _ctx.Options.Rates!.Rate(ScheduleTime);
    }

    /// <summary>Keeps g_v of a gradient of all tensors.</summary>
    public void KeepGradient(Vector all) => Keep(all, Kept.Gradient);

    /// <summary>Whether a step of the whole model does to v_i what its own would, or v_i does not move at all.</summary>
    public bool AgreesWith(in Step step) => !_isInStep
        || (_ctx.Options is { Momentum: 0, ClipNorm: null, Optimizer: null, Groups: null }
            && step == new Step((float)_solver.Rate, (float)_ctx.Options.WeightDecay));

    /// <summary>Keeps what such a step has made of v_i, among all tensors.</summary>
    public void KeepResult(Vector all) => Keep(all, Kept.Result);

    public void EndStep()
    {
        if (_what == Kept.Gradient)
            FollowGradient();
        else if (_what == Kept.Result)
            V.Set(_kept);
        (_what, _isInStep) = (Kept.Nothing, false);
    }

    /// <summary>v_i after the call.</summary>
    /// <exception cref="DivergedException">It is not finite.</exception>
    public float[] Result()
    {
        EndStep();
        return V.IsFinite() ? V.ToArray() : throw new DivergedException("personal part", _ctx.Client, _ctx.Round, _ctx.KnownStep);
    }

    private void FollowGradient()
    {
        _solver.Clip(_kept);
        if (Optimizer is null)
            _solver.StepUnclipped(V, _kept);                            // v_i ← v_i − η(g_v + wd·v_i)
        else
            Optimizer.TakeStep(V, _kept, _solver.Rate, _ctx.Options.Rates?.Momentum?.Invoke(ScheduleTime));
    }

    private void Keep(Vector all, Kept what)
    {
        if (!_isInStep || IsPaused)
            return;
        _part.Take(all, _kept);
        _what = what;
    }
}
