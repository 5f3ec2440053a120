namespace Starling.Simulation.Tests.Experiments.Setup.Time;

/// <summary>Plug-ins that take two gradients per step. Each of the four clients takes one step with 10 samples.</summary>
public sealed class LocalWorkTests : IDisposable
{
    private const string Devices = "devices={ kind: constant, per_sample: 1ms }";
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("fedsam")]
    [InlineData("fedsam", "devices={ kind: durations, seconds: [1, 2, 3, 4] }")]
    [InlineData("dfedsam", "topology.kind=ring")]
    [InlineData("dfedsam", "topology.kind=ring", "algorithm.order=combine_then_adapt")]
    public void WrongDeclaration_RecordsTheCount(string algorithm, params string[] sets) =>
        Assert.Equal([80, 80], Run(algorithm, passes: 1, sets).Records.Select(record => record.Gradients));

    [Fact]
    public void TooSmallDeclaration_StopsARunWithSimulatedTime() =>
        Assert.Contains("`passes = 2`", Assert.Throws<InputException>(() => Run("fedsam", passes: 1, Devices)).Message);

    [Fact]
    public void LargerDeclaration_IsTimed_AndTheCountIsRecorded()
    {
        var last = Run("fedsam", passes: 3, Devices).Records[^1];

        Assert.Equal(0.06m, last.SimulatedSeconds);
        Assert.Equal(80, last.Gradients);
    }

    [Fact]
    public void RightDeclaration_IsTimed() => Assert.Equal(0.04m, Run("fedsam", passes: 2, Devices).Records[^1].SimulatedSeconds);

    [Theory]
    [InlineData(40, true)]
    [InlineData(41, false)]
    public void StoredRun_MayRecordTheDeclaredGradients(int recorded, bool agrees)
    {
        var run = Run("fedsam", passes: 1);
        var metrics = Outcomes.In(run, "metrics.csv");
        File.WriteAllText(metrics, File.ReadAllText(metrics).Replace(",80\n", $",{recorded}\n"));

        Assert.Equal(agrees, Stored.Verify(run.Directory, catalogue: run.Setup!.Experiment.Catalogue).Agrees);
    }

    private Recorder Run(string algorithm, int passes, params string[] sets)
    {
        const string text =
            """
            rounds: 2
            data: { source: digits, clients: 4 }
            model: { kind: linear }
            local: { steps: 1, batch_size: 10, learning_rate: 0.1 }
            algorithm: { name: own }
            """;
        var entry = AlgorithmCatalogue.All.Named(algorithm) with { Name = "own", Passes = passes, Implementation = GetType() };
        var catalogue = Catalogue.BuiltIn with { Algorithms = [.. AlgorithmCatalogue.All, entry] };
        var run = new Recorder();
        run.Run(ExperimentFile.Parse(text, "own.yaml", [$"output.directory={_folder.Path}", .. sets], catalogue));
        return run;
    }
}
