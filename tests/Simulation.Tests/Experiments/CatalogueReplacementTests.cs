namespace Starling.Simulation.Tests.Experiments;

/// <summary>An entry of a plug-in replaces the built-in one of its name, and gets none of that one's special treatment.</summary>
public sealed class CatalogueReplacementTests
{
    private static readonly Catalogue _builtIn = Catalogue.BuiltIn;

    [Fact]
    public void AnAlgorithm_TrainsAsUnderANewName() => AssertSameResults(
        _builtIn.Algorithms.Select(entry => entry.Name),
        name => _builtIn with { Algorithms = [.. _builtIn.Algorithms, _builtIn.Algorithms.Named("fedavg") with { Name = name }] },
        name => [$"algorithm={{ name: {name} }}"]);

    [Fact]
    public void AModel_TrainsAsUnderANewName() => AssertSameResults(
        _builtIn.Models.Select(kind => kind.Name),
        name => _builtIn with { Models = [.. _builtIn.Models, _builtIn.Models.Named("linear") with { Name = name }] },
        name => [$"model={{ kind: {name} }}"]);

    [Fact]
    public void AParticipation_TrainsAsUnderANewName() => AssertSameResults(
        _builtIn.Participation.Select(kind => kind.Name),
        name => _builtIn with { Participation = [.. _builtIn.Participation, _builtIn.Participation.Named("uniform") with { Name = name }] },
        name => [$"participation={{ kind: {name}, count: 2 }}"]);

    [Fact]
    public void ATopology_TrainsAsUnderANewName() => AssertSameResults(
        _builtIn.Topologies.Select(kind => kind.Name),
        name => _builtIn with { Topologies = [.. _builtIn.Topologies, _builtIn.Topologies.Named("ring") with { Name = name }] },
        name => ["algorithm={ name: dfedavg }", $"topology={{ kind: {name} }}"]);

    private static void AssertSameResults(IEnumerable<string> names, Func<string, Catalogue> add, Func<string, string[]> select)
    {
        var expected = Train("own");

        Assert.All(names, name => Assert.Equal((name, expected), (name, Train(name))));

        string? Train(string name)
        {
            const string Yaml = """
                rounds: 2
                data: { source: digits, train_samples: 80, clients: 4, partition: { kind: pathological, classes_per_client: 3 } }
                model: { kind: linear }
                local: { steps: 2, batch_size: 4, learning_rate: 0.1 }
                algorithm: { name: fedavg }
                """;
            var records = new List<RoundRecord>();
            var setup = ExperimentSetup.Load(ExperimentFile.Parse(Yaml, "test.yaml", ["device=cpu", .. select(name)], add(name)));
            new RoundLoop(setup).Run(new MemoryLedger(), records.Add, CancellationToken.None);
            return records[^1].StateHash;
        }
    }
}
