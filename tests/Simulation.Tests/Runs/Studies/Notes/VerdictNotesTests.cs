namespace Starling.Simulation.Tests.Runs.Studies.Notes;

public sealed class VerdictNotesTests : IDisposable
{
    private const string BySamples = "  weighting: samples\n", Uniform = "  weighting: uniform\n";

    private readonly StudyFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("fedau")]
    [InlineData("fedspeed")]
    [InlineData("dfedsam")]
    [InlineData("onebit_adam")]
    [InlineData("econtrol")]
    public void AnotherObjective_IsNamed_AndGetsNoVerdictOnTheTrainingLoss(string algorithm)
    {
        Arm[] arms = [CreateArm("fedavg", 0.5, BySamples), CreateArm(algorithm, 0.7)];
        var byLoss = new ComparisonOptions { Measure = Measure.TrainLoss };

        Assert.Equal("different objective", new ArmComparison(arms, byLoss).Rows[1].Wording);
        Assert.Equal("better", new ArmComparison(arms, new()).Rows[1].Wording);
        Assert.EndsWith("set weighting: uniform for fedavg.", Assert.Single(ListNotes(arms)));
    }

    [Theory]
    [InlineData(Uniform, 300)]
    [InlineData(BySamples, 101)]
    [InlineData(BySamples, 300, "schedule:\n  kind: asynchronous\n")]
    public void TheSameObjective_OrAnEvenSplit_GetsAVerdict(string keys, int largest, string common = "")
    {
        Arm[] arms = [CreateArm("fedavg", 0.5, keys + common, largest), CreateArm("fedau", 0.7, common, largest)];

        Assert.Equal("better", new ArmComparison(arms, new() { Measure = Measure.TrainLoss }).Rows[1].Wording);
        Assert.Empty(ListNotes(arms));
    }

    [Fact]
    public void RunsOfEarlierVersions_HaveTheSizesInTheirClientTable()
    {
        Arm[] arms = [CreateArm("fedavg", 0.5, BySamples, largest: null), CreateArm("fedau", 0.7, largest: null)];
        File.WriteAllText(
            Path.Combine(arms[0].Runs[0].Folder, "clients.csv"),
            "client,samples,class_0,measured_participation,bytes_up,bytes_down\n0,37,0,1,8,8\n1,59,4,1,8,8\n2,,,1,8,8\n");

        Assert.Equal("different objective", new ArmComparison(arms, new() { Measure = Measure.TrainLoss }).Rows[1].Wording);
    }

    [Fact]
    public void ARun_RecordsItsObjectiveAndClientSizes()
    {
        var recorder = new Recorder();
        recorder.Run(Digits.In(_folder.Path, "fedavg", "data.clients=7", "data.partition={ kind: iid }"));

        var manifest = ScoredRun.Read(recorder.Directory).Manifest;

        Assert.Equal(("samples", 42, 43), (manifest.Objective, manifest.MinClientSamples, manifest.MaxClientSamples));
    }

    [Theory]
    [InlineData(0.011, 0.55, true)]
    [InlineData(0.009, 0.55, false)]
    [InlineData(0.011, 0.6, false)]
    public void AnArmThatGainsAPointWithEverySeed_IsStillImproving_IfItMayCloseTheGap(double smallest, double rival, bool expected)
    {
        double[] gains = [0.05, smallest, 0.05];
        var runs = gains.Select((gain, i) => _folder.Run("fedavg", (ulong)i, [0, 0, 0, 0, 0.4, 0.6, 0.6 + gain, 0.4 + gain]));
        var flat = gains.Select((_, i) => _folder.Run("fedau", (ulong)i, [.. Enumerable.Repeat(rival, 8)]));

        var notes = ListNotes(new Arm("a", [.. runs]), new Arm("b", [.. flat]));

        Assert.Equal(expected, notes.Any(note => note.StartsWith("a: still improving", StringComparison.Ordinal)));
    }

    [Fact]
    public void OnlyASecondDifference_GetsANote()
    {
        const string Normalised = "data:\n  source: digits\n  normalise: true\n";
        var baseline = CreateArm("fedavg", 0.5, $"{Uniform}data:\n  source: digits\n");
        var other = CreateArm("fedau", 0.7, Normalised);

        Assert.Empty(ListNotes(baseline, CreateArm("fedavg", 0.7, Uniform + Normalised)));
        Assert.Empty(ListNotes(CreateArm("fedavg", 0.5, Uniform), CreateArm("fedavg", 0.7, BySamples)));
        Assert.Empty(ListNotes(baseline, other with { Origin = new(0.05, ["data.normalise"]) }));
        Assert.Equal(
            ["More than one setting differs from fedavg, so a gap may come from data.normalise (fedau)."], ListNotes(baseline, other));
    }

    [Fact]
    public void EveryOutput_HasAllNotes()
    {
        Arm[] arms = [CreateArm("fedavg", 0.5, $"{BySamples}rounds: 4\n"), CreateArm("fedau", 0.7, "rounds: 5\n")];
        var table = new StudyTable(new(arms, new()), "First.", "Second.");

        var shown = ComparedArms.FromTable(table);

        Assert.Equal(["For fe", "More t", "First.", "Second"], shown.Notes.Select(note => note[..6]));
        Assert.All(shown.Notes, note => Assert.Contains(note, table.Latex()));
    }

    private static string[] ListNotes(params Arm[] arms) => [.. new StudyTable(new(arms, new())).Notes];

    private Arm CreateArm(string algorithm, double result, string keys = "", int? largest = 300) => new(algorithm,
    [
        .. Enumerable.Range(1, 3).Select(seed => _folder.Run(
            algorithm, (ulong)seed, [.. Enumerable.Repeat(result * (1 + (0.01 * seed)), 4)], keys: keys,
            change: manifest => manifest with { MinClientSamples = 100, MaxClientSamples = largest })),
    ]);
}
