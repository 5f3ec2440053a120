using Starling.Client.Reference;

namespace Starling.Client.Tests.Commands;

[Integration]
public sealed class PartialWorkTests : IDisposable
{
    private const string Half = "local.partial_work={ probability: 0.5 }";

    private readonly TempFolder _folder = new();

    public static TheoryData<string> Names { get; } =
    [
        .. AlgorithmCatalogue.All.Where(entry => entry is { Kind: not AlgorithmKind.OneStep, NeedsSingleStep: false, ExchangeOf: null })
            .Select(entry => entry.Name),
    ];

    private static string Quickstart => SourceTree.Path("examples/quickstart.yaml");

    public void Dispose() => _folder.Dispose();

    [Long]
    [Theory]
    [MemberData(nameof(Names))]
    public void AListOfTwos_EqualsTwoSteps(string name)
    {
        string[] sets = [.. AlgorithmPages.Sets(AlgorithmCatalogue.All.Named(name)), "local.epochs=null", "rounds=3"];
        var plain = Load([.. sets, "local.steps=2"]);
        var twos = string.Join(", ", Enumerable.Repeat(2, ExperimentSetup.Load(plain).Clients));

        var listed = Load([.. sets, "local.steps=5", $"local.partial_work={{ per_client: [{twos}] }}"]);

        Assert.Equal(ListRounds(plain), ListRounds(listed));
    }

    [Fact]
    public void WithoutStragglers_NothingChanges() =>
        Assert.Equal(ListRounds(Load()), ListRounds(Load("local.partial_work.probability=0")));

    [Fact]
    public void TheDraws_HaveThePlannedDistribution()
    {
        var setup = ExperimentSetup.Load(Load("local.partial_work={ probability: 0.75, min: 2 }"));

        var counts = Enumerable.Range(0, 8000).CountBy(i => setup.Local.ForClient(1, 1 + (i / 20), i % 20).Steps!.Value).ToDictionary();

        Assert.Equal([2, 3, 4, 5], counts.Keys.Order());
        Assert.All(counts.Values, count => Assert.InRange(count, 1850, 2150));
        Assert.Equal(new(2, 5, 3.5), StepPlan.FromSetup(setup));
    }

    [Theory]
    [InlineData("no client can stop early", "local.partial_work={ probability: 1, min: 5 }")]
    [InlineData("no client can stop early", Half, "local.steps=1", "algorithm={ name: econtrol }")]
    [InlineData("2 values for 20 clients", "local.partial_work={ per_client: [1, 2] }")]
    [InlineData("per_client", "local.partial_work={ per_client: [] }")]
    [InlineData("6 exceeds", "local.partial_work={ per_client: [6] }")]
    [InlineData("out of range", "local.partial_work={ per_client: [0] }")]
    [InlineData("min: has no effect", "local.partial_work={ per_client: [1], min: 2 }")]
    [InlineData("redraw: has no effect", "local.partial_work={ per_client: [1], redraw: false }")]
    [InlineData("per_client", "local.partial_work={ per_client: [1], probability: 1 }")]
    [InlineData("local.privacy: needs the full", Half, "local.privacy={ kind: dp_sgd, clip: 1, noise_multiplier: 1 }")]
    [InlineData("clock: needs the full", Half, "local.schedule={ kind: cosine, clock: step }")]
    [InlineData("delay: needs the full", Half, "algorithm={ name: diloco, delay: 1 }")]
    [InlineData("communicate in every step", Half, "algorithm={ name: zero, stage: 1 }")]
    [InlineData("oort ranks", Half, "participation={ kind: oort, count: 2 }")]
    public void WhatNeedsFullWork_IsRejected(string reason, params string[] sets)
    {
        var error = Assert.Throws<InputException>(() => ExperimentSetup.Load(Load(sets)));

        Assert.Contains("local.partial_work", error.Message, StringComparison.Ordinal);
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Advice_IsRejected()
    {
        var (code, _, error) = await Captured.RunAsync("advise", SourceTree.Path("examples/diloco/diloco.yaml"), "--set", Half);

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains("local.partial_work", error, StringComparison.Ordinal);
    }

    private static string[] ListRounds(Experiment experiment) =>
        [.. experiment.Run().Rounds.Select(round => $"{round.StateHash} {round.Gradients} {round.BytesUp} {round.BytesDown}")];

    private Experiment Load(params string[] sets) => ExperimentFile.Load(
        Quickstart, ["rounds=2", "local={ steps: 5, batch_size: 8, learning_rate: 0.1 }", $"output.directory={_folder.Path}", .. sets]);
}
