namespace Starling.Simulation.Tests.Runs.Library;

/// <summary>What programs run experiments with.</summary>
public sealed class RunnerTests : IDisposable
{
    private const string Yaml = """
        rounds: 3
        data: { source: digits, clients: 4, partition: { kind: dirichlet, alpha: 0.5 } }
        model: { kind: linear }
        local: { steps: 2, batch_size: 16, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        """;

    private readonly TempFolder _folder = new();

    private string Output => $"output.directory={_folder["runs"]}";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task ARun_HasWhatItsFolderHolds()
    {
        var told = new List<int>();
        var run = Runner.Parse(Yaml, [Output, "algorithm.name=scaffold"]).Run(round => told.Add(round.Round));
        var again = await Runner.Load(_folder.Write("experiment.yaml", Yaml), [Output, "algorithm.name=scaffold"]).RunAsync();

        Assert.Equal([1, 2, 3], told);
        Assert.Equal(told, run.Rounds.Select(round => round.Round));
        Assert.Equal(run.FinalHash, again.FinalHash);
        Assert.Equal(run.FinalHash, new Run(run.Folder).FinalHash);
        Assert.Equal(["weight", "bias"], run.Model.Select(tensor => tensor.Name));
        Assert.Equal([0, 1, 2, 3], run.Clients.Select(client => client.Client));
        Assert.All(run.Clients, client => Assert.Equal((client.Samples, 1.0), ((int?)client.ClassCounts.Sum(), client.Participation)));
        Assert.Equal(run.Rounds.Sum(round => round.BytesUp), run.Clients.Sum(client => client.BytesUp));
    }

    [Fact]
    public void AnotherExperiment_IsCheckedAsAFileIs()
    {
        var experiment = Runner.Parse(Yaml, [Output]);

        Assert.Equal(2, (experiment with { Rounds = 2 }).Run().Rounds.Count);
        Assert.Contains("rounds: 0 is out of range", Assert.Throws<InputException>(() => (experiment with { Rounds = 0 }).Run()).Message);
        foreach (var name in (string[])["fedau", "fedavgg"])
        {
            var fault = Assert.Throws<InputException>(() => (experiment with { Algorithm = experiment.Algorithm with { Name = name } }).Run());
            Assert.Contains("a kind and its options must be changed together", fault.Message, StringComparison.Ordinal);
        }

        Assert.Single(Directory.GetDirectories(_folder["runs/experiment"]));
    }

    [Fact]
    public void ARunThatIsCancelled_CanBeResumed()
    {
        using var cancellation = new CancellationTokenSource();
        var experiment = Runner.Parse(Yaml, [Output]);

        Assert.Throws<OperationCanceledException>(() => experiment.Run(_ => cancellation.Cancel(), cancellation.Token));
        var folder = Directory.GetDirectories(_folder["runs/experiment"]).Single();
        Assert.Contains("finish it with `starling resume", Assert.Throws<InputException>(() => new Run(folder)).Message);
    }

    [Fact]
    public void AComparison_IsATable()
    {
        var runs = new[] { "fedavg", "scaffold" }.Select(algorithm => Runner.Parse(Yaml, [Output, $"algorithm.name={algorithm}"]).Run());

        var lines = $"{Runner.Compare(runs)}".Split('\n');
        Assert.StartsWith("run ", lines[0], StringComparison.Ordinal);
        Assert.StartsWith("experiment fedavg ", lines[1], StringComparison.Ordinal);
        Assert.StartsWith("experiment scaffold ", lines[2], StringComparison.Ordinal);
    }

    [Fact]
    public void RunsThatDifferInAnOption_AreLabelledByIt()
    {
        string[] sets = ["{ name: fedprox, mu: 0.1 }", "{ name: fedprox, mu: 1 }", "{ name: scaffold }"];
        var runs = sets.SelectMany(set => new[] { 1, 2 }.Select(seed => Runner.Parse(Yaml, [Output, $"algorithm={set}", $"seed={seed}"]).Run()));

        Assert.Equal(
            ["fedprox mu 0.1 seed 1", "fedprox mu 0.1 seed 2", "fedprox mu 1 seed 1", "fedprox mu 1 seed 2", "scaffold seed 1", "scaffold seed 2"],
            Runner.Compare(runs).Table.Select(row => row[0]["experiment ".Length..]));
    }
}
