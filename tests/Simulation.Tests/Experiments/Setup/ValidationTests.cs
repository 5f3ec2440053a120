namespace Starling.Simulation.Tests.Experiments.Setup;

/// <summary><c>evaluation.split: validation</c>.</summary>
public class ValidationTests
{
    private const string Yaml =
        """
        rounds: 3
        data: { source: digits, clients: 12, partition: { kind: dirichlet, alpha: 0.3 } }
        model: { kind: linear }
        local: { steps: 2, batch_size: 16, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        evaluation: { split: validation }
        """;

    [Theory]
    [InlineData("data.clients=12")]
    [InlineData("data.partition={ kind: pool, samples: 5 }")]
    [InlineData("evaluation={ split: validation, personalised: true, client_test_fraction: 0.2 }")]
    public void ATenthOfTheTrainingSamples_IsMeasuredOn_AndNobodyTrainsOnIt(string set)
    {
        var (whole, part) = (Load(set, "evaluation.split=test"), Load(set));
        var measured = RowsOf(part.Test!, Enumerable.Range(0, part.Test!.Count));
        var all = RowsOf(whole.Train, Held(whole));

        Assert.Equal(whole.Train.Sha256, part.Train.Sha256);
        Assert.All(measured, sample => Assert.Contains(sample, all));
        Assert.Empty(measured.Intersect(RowsOf(part.Train, Held(part))));
        Assert.InRange(measured.Count, 0.06 * all.Count, 0.1 * all.Count);
        Assert.All(Enumerable.Range(0, 12), client => Assert.Equal(part.Partition.Samples(client).Length, part.Partition.Count(client)));
        Assert.All(Enumerable.Range(0, 12), client => Assert.InRange(part.Partition.Count(client), 1, whole.Partition.Count(client)));
    }

    [Fact]
    public void WhatAnExternalClientHolds_CannotBeLeftOut()
    {
        var fault = Assert.Throws<InputException>(() => ExperimentFile.Parse(Yaml, "x.yaml", ["data.external_clients=2"]));

        Assert.StartsWith("x.yaml:6: evaluation.split: this setting needs the data of all clients, but data.external_clients", Assert.Single(fault.Faults));
    }

    private static FederatedData Load(params string[] sets) => ExperimentSetup.LoadData(ExperimentFile.Parse(Yaml, "x.yaml", sets));

    private static IEnumerable<int> Held(FederatedData data) =>
        Enumerable.Range(0, data.Partition.Clients).SelectMany(client => data.Partition.Samples(client).ToArray()).Distinct();

    // Each as its pixels; the digits have no two that are the same.
    private static HashSet<string> RowsOf(Dataset samples, IEnumerable<int> rows)
    {
        var row = new float[samples.Features];
        return [.. rows.Select(sample =>
        {
            samples.Gather([sample], row);
            return string.Join(' ', row);
        })];
    }
}
