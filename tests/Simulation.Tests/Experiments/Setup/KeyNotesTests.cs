namespace Starling.Simulation.Tests.Experiments.Setup;

/// <summary>A key without effect is named before round 1, and one with an effect is not.</summary>
public sealed class KeyNotesTests
{
    private const string Devices = "devices={ kind: constant, per_sample: 1ms }";

    [Theory]
    [InlineData("schedule.wait_for: 6 clients never send 7 updates, so that it has no effect", Devices, "schedule.wait_for=7")]
    [InlineData(
        "schedule.wait_for: 3 clients never send 4 updates, so that it has no effect",
        Devices, "schedule={ wait_for: 4, over_selection: 1.5 }", "participation={ kind: uniform, count: 2 }")]
    [InlineData(
        "schedule.staleness: no update is late unless schedule.late is use, so that it has no effect",
        Devices, "schedule={ deadline: 1s, staleness: { kind: polynomial } }")]
    [InlineData("federation: it is for external clients, and there are none, so that it has no effect", "federation.min_clients=2")]
    public void WithoutEffect(string note, params string[] sets) => Assert.Contains(note, NotesOf("fedavg", sets));

    [Theory]
    [InlineData("gradient_coding", "data.augment: the workers of gradient_coding must all see the same samples, so that it has no effect", "data.augment={ flip: true }")]
    [InlineData("fedpca", "model.init: the gradient of a subspace of zeros is 0, so that it never moves", "model.init=zeros")]
    [InlineData(
        "ad_psgd", "local.schedule: it counts the steps of a node, so that it ends after 5 of about 50; total says how many there are",
        "local.schedule={ kind: cosine }", "algorithm.events_per_round=60")]
    public void StepsThatGoAnotherWay(string algorithm, string note, params string[] sets) => Assert.Contains(note, NotesOf(algorithm, sets));

    [Fact]
    public void MoreRepliesThanClients() => Assert.Contains(
        "federation.min_clients: 8 clients never send 9 replies, so that all are needed",
        NotesOf("fedavg", "data.external_clients=2", "federation.min_clients=9"));

    [Fact]
    public void AWarmUpThatTheRunEndsWith() => Assert.Contains(
        "algorithm.warmup_rounds: the run ends with the warm-up, so that onebit_adam never compresses",
        NotesOf("onebit_adam", "algorithm.warmup_rounds=5"));

    [Theory]
    [InlineData("fedavg", Devices, "schedule.wait_for=6")]
    [InlineData("fedavg", Devices, "schedule={ wait_for: 3, over_selection: 1.5 }", "participation={ kind: uniform, count: 2 }")]
    [InlineData("fedavg", Devices, "schedule={ deadline: 1s, late: use, staleness: { kind: polynomial } }")]
    [InlineData("onebit_adam", "algorithm.warmup_rounds=4")]
    public void WithEffect(string algorithm, params string[] sets) =>
        Assert.DoesNotContain(NotesOf(algorithm, sets), note => note.Contains("so that", StringComparison.Ordinal));

    private static IReadOnlyList<string> NotesOf(string algorithm, params string[] sets) =>
        ExperimentSetup.Load(Digits.Of(algorithm, sets)).Notes;
}
