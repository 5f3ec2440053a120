using Starling.Algorithms.Topology;

namespace Starling.Algorithms.Contracts;

/// <summary>What an algorithm may know before round 1.</summary>
/// <param name="X0">Initial parameters x₀, shape (d).</param>
/// <param name="Layout">Names and shapes of the tensors in x.</param>
/// <param name="Clients">Number of clients or nodes N.</param>
/// <param name="Survey">One-off facts about the data.</param>
public sealed record Problem(Vector X0, ParameterLayout Layout, int Clients, Survey Survey)
{
    /// <summary>Rounds T of the run, over which learning rates move. The default is 1.</summary>
    public int Rounds { get; init; } = 1;

    /// <summary>
    /// Probability q with which each client takes part, independently of the others and of other rounds; null where who takes part is
    /// decided in another way.
    /// </summary>
    public double? SamplingRate { get; init; }

    /// <summary>Who is linked, where nodes exchange in pairs; else null.</summary>
    internal Graph? Graph { get; init; }

    /// <summary>The model of which x is the shared part; null: x is all of it.</summary>
    internal ModelParts? Parts { get; init; }
}

/// <summary>One-off facts about the data of all clients, found when they are first asked for.</summary>
/// <param name="zeroInputs">Finds, for each input feature, whether it is 0 in every sample of every client.</param>
public sealed class Survey(Func<IReadOnlyList<bool>> zeroInputs)
{
    private readonly Lazy<IReadOnlyList<bool>> _zeroInputs = new(zeroInputs);

    /// <summary>Nothing is known.</summary>
    public static Survey None { get; } = new(() => []);

    /// <summary>For each input feature, whether it is 0 in every sample of every client; empty if not surveyed.</summary>
    public IReadOnlyList<bool> ZeroInputs => _zeroInputs.Value;
}
