using Starling.Algorithms.Topology;

namespace Starling.Algorithms.Participation;

/// <summary>The clients from which participants are selected.</summary>
/// <param name="Clients">Number of clients N.</param>
/// <param name="Rounds">
/// Number of rounds in the experiment, so that a kind that covers a limited number of rounds, such as a trace, can reject longer runs. The
/// selection must not depend on it, because a run can be extended.
/// </param>
/// <param name="Key">The experiment's random key.</param>
public sealed record Population(int Clients, int Rounds, RandomKey Key)
{
    /// <summary>
    /// Returns a client's number of samples per class, shape (C), given its index. Null if the data has no classes or the counts are
    /// unknown.
    /// </summary>
    public Func<int, IReadOnlyList<int>>? ClassCounts { get; init; }

    /// <summary>
    /// Whether the algorithm weights updates by participation probability, so that probabilities must be declared. The default is false.
    /// </summary>
    public bool NeedsProbabilities { get; init; }

    /// <summary>Returns the number of training samples n_i of a simulated client. The default is 1 for all.</summary>
    internal Func<int, int> Samples { get; init; } = _ => 1;

    /// <summary>The names of the simulated clients. The default is none.</summary>
    internal IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>The graph from the <c>topology</c> section if the participation kind uses it; otherwise null.</summary>
    internal Graph? Graph { get; init; }
}
