namespace Starling.Algorithms.Optimizers;

/// <summary>What an optimiser keeps between its steps.</summary>
/// <param name="Numbers">The number of steps first, then those of the rule.</param>
/// <param name="Vectors">Those of the rule, each of shape (d); last the slow parameters φ of Lookahead.</param>
internal sealed record OptimizerState(double[] Numbers, Vector[] Vectors)
{
    /// <summary>A state that may be changed without this one.</summary>
    public OptimizerState Copy() => new([.. Numbers], Array.ConvertAll(Vectors, vector => vector.Clone()));
}

/// <summary>
/// Steps along gradients by one of many rules, with weight decay and what can be put around a rule. Called with g = −Δ̄ by a server.
/// </summary>
internal sealed class Optimizer
{
    private readonly OptimizerRule _rule;
    private readonly ParameterLayout _model;
    private readonly double _weightDecay;
    private readonly (int Steps, double Alpha)? _lookahead;
    private readonly bool _isCautious, _isGrams;

    /// <summary>Makes the optimiser that a section names.</summary>
    /// <exception cref="InputException">Two of its options exclude each other.</exception>
    public Optimizer(OptionValues section, ParameterLayout model)
    {
        var kind = OptimizerRules.Kinds.Named(section.Text("kind"));
        (_rule, _model, _weightDecay) = (kind.Create(section, model), model, section.Number("weight_decay"));
        _lookahead = section.Section("lookahead") is { } lookahead ? (lookahead.Integer("steps"), lookahead.Number("alpha")) : null;
        (_isCautious, _isGrams) = (section.Flag("cautious"), section.Flag("grams"));
        if (_isCautious && !_rule.CanBeCautious)
            throw new InputException($"optimizer.cautious: {kind.Name} does not support this option; use false.");
        if (_isGrams && !_rule.CanBeGrams)
            throw new InputException($"optimizer.grams: {kind.Name} does not support this option; use false.");
        if (_isCautious && _isGrams)
            throw new InputException("optimizer.grams: grams and cautious cannot be combined; use only one of them.");
    }

    /// <summary>Option <c>optimizer</c>.</summary>
    public static Option Key { get; } = new("optimizer", OptionKind.Section, "The optimiser and its hyperparameters.")
    {
        Required = true,
        Section = new(
        [
            new(
                "lookahead", OptionKind.Section,
                "Lookahead: every few steps, the weights are reset to a slow average (Zhang et al., NeurIPS 2019).")
            {
                Nullable = true,
                Section = new(
                [
                    Option.Count("steps", 5, "Number k of steps between resets."),
                    Option.Fraction("alpha", 0.5, "Step size α of the slow average."),
                ]),
            },
            Option.Flag(
                "cautious", false,
                "Whether to update only the coordinates whose step agrees in sign with the gradient (Liang et al., 2024)."),
            Option.Flag(
                "grams", false,
                "Whether each coordinate's step takes its sign from the gradient and its magnitude from the optimiser (Cao et al., 2024)."),
        ])
        {
            Selector = "kind",
            Kinds = OptimizerRules.Kinds,
        },
    };

    /// <summary>Like <see cref="Key"/>, but plain SGD if the section is left out.</summary>
    public static Option SgdByDefault { get; } = Key with { Required = false, Section = Key.Section! with { DefaultKind = "sgd" } };

    /// <summary>The weight decay and the rate factor of each tensor, or null if all are treated alike.</summary>
    public ParameterGroups? Groups { get; init; }

    /// <summary>Whether the rule has a momentum, which a schedule may move.</summary>
    public bool HasMomentum => _rule.Momentum is not null;

    /// <summary>Whether weight decay shrinks the parameters, and is not added to the gradient.</summary>
    public bool DecouplesDecay => _rule.IsDecoupled;

    /// <summary>The momentum of a rule that has one, where no schedule moves it.</summary>
    public double Momentum => _rule.Momentum ?? 0;

    /// <summary>The state before the first step.</summary>
    /// <param name="x">The parameters, shape (d).</param>
    public OptimizerState Start(Vector x)
    {
        var state = _rule.Start(x);
        return _lookahead is null ? state : state with { Vectors = [.. state.Vectors, x.Clone()] };
    }

    /// <summary>Returns the number of vectors in its state.</summary>
    public int CountStateVectors()
    {
        using var scope = new VectorScope();
        return Start(Vector.Of([0])).Vectors.Length;
    }

    /// <summary>Makes a step.</summary>
    /// <param name="x">Parameters, shape (d), changed in place.</param>
    /// <param name="g">Gradient, shape (d).</param>
    /// <param name="state">What the last step left; changed in place.</param>
    /// <param name="rate">Learning rate η of this step.</param>
    /// <param name="momentum">Momentum of this step; null: that of the rule.</param>
    public void Step(Vector x, Vector g, OptimizerState state, double rate, double? momentum)
    {
        state.Numbers[0]++;
        if (_rule.IsElementwise && !_isCautious && Groups is null && Slices.Suit(x))
            UpdateInSlices(x, g, state, rate, momentum);
        else
            Update(x, g, state, rate, momentum);
    }

    /// <summary>m, where the rule has one.</summary>
    public Vector? FirstMoment(OptimizerState state) => _rule.First is { } place ? state.Vectors[place] : null;

    /// <summary>The second moment in the denominator, if the rule has one.</summary>
    public Vector? SecondMoment(OptimizerState state) => _rule.Second is { } place ? state.Vectors[place] : null;

    private void UpdateInSlices(Vector x, Vector g, OptimizerState state, double rate, double? momentum) => Slices.Update(
        [x, g, .. state.Vectors], slices => Update(slices[0], slices[1], state with { Vectors = slices[2..] }, rate, momentum));

    private void Update(Vector x, Vector g, OptimizerState state, double rate, double? momentum)
    {
        if (!_rule.IsDecoupled)
            g = AddDecay(g, x);
        var step = new OptimizerStep(x, g, state, rate, momentum ?? Momentum);
        var u = _rule.Direction(step);
        if (_isCautious)
            MaskDisagreeing(u, g);
        else if (_isGrams)
            u = OptimizerRules.Sign(g) * u.Abs();
        MoveParameters(x, u, step.Length);
        if (_lookahead is not var (steps, alpha) || state.Numbers[0] % steps != 0)
            return;
        var slow = state.Vectors[^1];
        slow.Blend(1 - alpha, alpha, x);                                // φ ← φ + α(θ − φ) ; θ ← φ
        x.Set(slow);
    }

    // Returns g + λθ, and leaves g as it is.
    private Vector AddDecay(Vector g, Vector x)
    {
        if (Groups is null)
            return _weightDecay > 0 ? Vector.Combine(1, g, _weightDecay, x) : g;
        var sum = g.Clone();
        Groups.AddDecay(sum, x);
        return sum;
    }

    private void MoveParameters(Vector x, Vector u, double rate)
    {
        if (Groups is not null)
        {
            Groups.TakeStep(x, rate, _rule.IsDecoupled ? AddDecay(u, x) : u);
            return;
        }

        if (_weightDecay > 0 && _rule.IsDecoupled)
            x.Scale(1 - (rate * _weightDecay));                         // θ ← θ(1 − ηλ)
        x.Add(-rate, u);                                                // θ ← θ − ηu
    }

    // φ = 1[u ⊙ g > 0] and u ← u ⊙ φ / max(mean φ, 1e-3), in each tensor by itself.
    private void MaskDisagreeing(Vector u, Vector g)
    {
        var agrees = Vector.Max(OptimizerRules.Sign(u * g), u.ZerosLike());
        u.Set(u * agrees);
        foreach (var tensor in _model.Slots)
        {
            var share = agrees.Slice(tensor.Offset, tensor.Length).Norm1() / tensor.Length;
            u.Slice(tensor.Offset, tensor.Length).Scale(1 / Math.Max(share, 1e-3));
        }
    }
}
