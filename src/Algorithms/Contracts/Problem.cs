using Starling.Algorithms.Topology;

namespace Starling.Algorithms.Contracts;

/// <summary>The facts about a run that are available to an algorithm before round 1.</summary>
/// <param name="X0">Initial parameters x₀, shape (d).</param>
/// <param name="Layout">Names and shapes of the tensors in x.</param>
/// <param name="Clients">Number of clients or nodes N.</param>
/// <param name="Survey">Statistics of the data, computed on demand.</param>
public sealed record Problem(Vector X0, ParameterLayout Layout, int Clients, Survey Survey)
{
    /// <summary>Total number of rounds T, which learning rate schedules depend on. The default is 1.</summary>
    public int Rounds { get; init; } = 1;

    /// <summary>
    /// The probability q with which each client participates, independently across clients and rounds, or null if participants are selected
    /// in another way.
    /// </summary>
    public double? SamplingRate { get; init; }

    /// <summary>The mean share of clients per round, above 0. It is the same for all seeds, and 1 if it is not known.</summary>
    internal double ParticipationRate { get; init; } = 1;

    /// <summary>Whether some clients have data of their own, so that the server's privacy noise must be secret.</summary>
    internal bool HasRealClients { get; init; }

    /// <summary>The communication graph if nodes exchange in pairs; otherwise null.</summary>
    internal Graph? Graph { get; init; }

    /// <summary>The edge servers, or null if clients communicate with a single server or with each other.</summary>
    internal Hierarchy? Hierarchy { get; init; }

    /// <summary>The messages between workers if the algorithm defines them itself; otherwise null.</summary>
    internal WorkerExchange? Exchange { get; init; }

    /// <summary>The size of an uncompressed model in a message, in bytes, including its averaged buffers.</summary>
    internal long ModelBytes => (sizeof(float) * (long)Layout.Dim) + BufferBytes;

    /// <summary>The parts of the full model if x is only its shared part, or null if x is the whole model.</summary>
    internal ModelParts? Parts { get; init; }

    /// <summary>The narrower model that each client trains, or null if all train the full model.</summary>
    internal SubModels? SubModels { get; init; }

    /// <summary>If the algorithm trains several models, the initial parameters of all but the first, shape (d) each.</summary>
    internal float[][] FurtherModels { get; init; } = [];

    /// <summary>The number of classes of all clients together, or 0 if it is unknown or there are none.</summary>
    internal int Classes { get; init; }

    /// <summary>The module's buffers that every message ends with, or null if there are none.</summary>
    internal BufferGroup? AveragedBuffers => Parts?.Layout.Buffers?.Averaged is { Dim: > 0 } group ? group : null;

    /// <summary>The bytes that they add to a message.</summary>
    internal int BufferBytes => AveragedBuffers?.MessageBytes ?? 0;
}

/// <summary>Statistics of the data of all clients, computed once on first use.</summary>
/// <param name="zeroInputs">Computes, for each input feature, whether it is 0 in every sample of every client.</param>
public sealed class Survey(Func<IReadOnlyList<bool>> zeroInputs)
{
    private readonly Lazy<IReadOnlyList<bool>> _zeroInputs = new(zeroInputs);

    /// <summary>An empty survey.</summary>
    public static Survey None { get; } = new(() => []);

    /// <summary>For each input feature, whether it is 0 in every sample of every client. Empty if the data was not surveyed.</summary>
    public IReadOnlyList<bool> ZeroInputs => _zeroInputs.Value;
}
