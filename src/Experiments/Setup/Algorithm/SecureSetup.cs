using Starling.Algorithms.Numerics;

namespace Starling.Experiments.Setup.Algorithm;

/// <summary>Section <c>secure_aggregation</c>, made for the clients of an experiment.</summary>
internal static class SecureSetup
{
    /// <summary>Returns the algorithm with quantized uploads, or unchanged if the experiment has no such section.</summary>
    /// <param name="experiment">The experiment.</param>
    /// <param name="runtime">Its algorithm.</param>
    /// <param name="simulated">Samples of the simulated clients; null at an external client.</param>
    /// <exception cref="InputException">The sum of the algorithm, the number of clients or their samples do not fit.</exception>
    public static AlgorithmRuntime RuntimeOf(Experiment experiment, AlgorithmRuntime runtime, ClientPartition? simulated)
    {
        if (experiment.SecureAggregation is not { } section)
            return runtime;
        var (entry, federated) = (AlgorithmFacts.EntryOf(experiment), runtime.Federated!);
        var shape = PartShape.From(federated.PartType, entry.SummedVectors) ?? throw DescribeUnsupportedSum(experiment, federated);
        var grid = new SecureGrid(
            section.Bits, MostParticipants(experiment, runtime.Settings.Problem.Clients), section.Range, section.MaxSamples);
        return federated.WithSecureSum(shape, grid with { MaxSamples = WeighsBySamples(experiment) ? MaxSamples(grid, simulated) : null });
    }

    /// <summary>The rounds of an experiment; null where it has no such section.</summary>
    /// <param name="experiment">The experiment.</param>
    /// <param name="runtime">What <see cref="RuntimeOf"/> gave.</param>
    /// <param name="drawn">Section <c>participation</c>.</param>
    public static SecureRounds? RoundsOf(Experiment experiment, AlgorithmRuntime runtime, IParticipation drawn)
    {
        if (runtime.SecureSum is not { } secure)
            return null;
        var firstExternal = experiment.Federation.TestBed ? 0 : runtime.Settings.Problem.Clients - experiment.Data.ExternalClients;
        return new(
            drawn, new(experiment.Seed), secure.Integers.Length, experiment.Federation.MinClients, experiment.SecureAggregation!.DropOut,
            experiment.HasExternalClients ? firstExternal : null);
    }

    /// <summary>Whether updates are multiplied by the samples of their clients.</summary>
    public static bool WeighsBySamples(Experiment experiment) =>
        AlgorithmFacts.EntryOf(experiment).WeighsBySamples(experiment.Algorithm.Options["weighting"] as string);

    private static InputException DescribeUnsupportedSum(Experiment experiment, FederatedRuntime runtime)
    {
        var name = experiment.Algorithm.Name;
        if (PlugInChecks.HasPythonAlgorithm(experiment))
            return new($"secure_aggregation: it sums only updates of the model's shape, but {name}.init declares others; remove it.");
        return new(
            $"algorithm.name: secure_aggregation can sum only non-nullable Vector and double fields, but {runtime.PartType.Name} of "
            + $"{name} has other fields; change that record, or use another algorithm.");
    }

    private static int MostParticipants(Experiment experiment, int clients)
    {
        var isCounted = experiment.BuiltIn.Participation == "uniform";
        var drawn = isCounted ? UniformParticipation.Count(experiment.Participation.Options, clients) : clients;
        var more = Decimals.FromDouble(experiment.Schedule?.Options.NumberOrNull("over_selection") ?? 1);
        var most = (int)Math.Min(clients, Math.Ceiling(more * drawn));
        var key = isCounted ? "participation" : "data";
        if (drawn < experiment.Federation.MinClients)
            throw new InputException($"{key}: {SecureAggregationSection.TooFew(drawn, experiment.Federation.MinClients)}.");
        return most <= SecureGrid.MostParticipants ? most : throw new InputException(
            $"participation: a round can have {most} participants, but the guarantees of secure_aggregation hold only up to "
            + $"{SecureGrid.MostParticipants}; sample fewer, for example with {{ kind: uniform, count: 1000 }}.");
    }

    private static int? MaxSamples(SecureGrid grid, ClientPartition? simulated)
    {
        var given = grid.MaxSamples;
        if (simulated is not { Clients: > 0 })
            return given;
        var largest = Enumerable.Range(0, simulated.Clients).MaxBy(simulated.Count);
        var samples = simulated.Count(largest);
        return samples > given ? throw grid.TooManySamples(largest, samples)
            : samples > 1 << 24 ? throw new InputException(
                $"algorithm.weighting: client {largest} has {samples} samples, but secure aggregation supports at most {1 << 24}; "
                + "use uniform.")
            : given ?? Math.Max(1, samples);
    }
}
