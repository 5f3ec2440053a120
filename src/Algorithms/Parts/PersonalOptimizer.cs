namespace Starling.Algorithms.Parts;

/// <summary>The state of a <see cref="PersonalOptimizer"/>. It has an array, because every vector in a state has the length of x.</summary>
/// <param name="Numbers">Those of <see cref="OptimizerState"/>.</param>
/// <param name="Values">Its vectors, each of shape (p), one after the other.</param>
internal sealed record PersonalOptimizerState(double[] Numbers, float[] Values);

/// <summary><c>local.optimizer</c> for the personal part during one call. Its vectors last as long as the scope that creates it.</summary>
internal sealed class PersonalOptimizer
{
    private readonly Optimizer _optimizer;
    private readonly OptimizerState _state;

    /// <param name="options">The local solver's options, which must have an optimiser.</param>
    /// <param name="layout">The personal tensors.</param>
    /// <param name="v">Their values, shape (p).</param>
    public PersonalOptimizer(LocalOptions options, ParameterLayout layout, Vector v)
    {
        _optimizer = new(options.Optimizer!, layout) { Groups = options.PersonalGroups };
        _state = _optimizer.Start(v);
    }

    /// <summary>Moves v along its gradient g. Both have shape (p). A null momentum stands for that of the optimiser.</summary>
    public void TakeStep(Vector v, Vector g, double rate, double? momentum)
    {
        using var scope = new VectorScope();
        _optimizer.Step(v, g, _state, rate, momentum);
    }

    public void LoadState(PersonalOptimizerState kept)
    {
        kept.Numbers.CopyTo(_state.Numbers, 0);
        foreach (var (i, vector) in _state.Vectors.Index())
            vector.Storage.CopyFromHost(kept.Values.AsSpan(i * vector.Length, vector.Length));
    }

    public PersonalOptimizerState SaveState() => new([.. _state.Numbers], [.. _state.Vectors.SelectMany(vector => vector.ToArray())]);
}
