namespace Starling.Simulation.Tests.Experiments.Setup.Notes;

/// <summary>A key without effect is named before round 1, and one with an effect is not.</summary>
public sealed class KeyNotesTests
{
    private const string Devices = "devices={ kind: constant, per_sample: 1ms }";

    [Theory]
    [InlineData("schedule.wait_for: has no effect, because 6 clients cannot send 7 updates; lower it", Devices, "schedule.wait_for=7")]
    [InlineData(
        "schedule.wait_for: has no effect, because 3 clients cannot send 4 updates; lower it",
        Devices, "schedule={ wait_for: 4, over_selection: 1.5 }", "participation={ kind: uniform, count: 2 }")]
    [InlineData(
        "schedule.staleness: has no effect, because no update is stale unless schedule.late is set to use",
        Devices, "schedule={ deadline: 1s, staleness: { kind: polynomial } }")]
    [InlineData("federation: has no effect, because there are no external clients", "federation.min_clients=2")]
    public void WithoutEffect(string note, params string[] sets) => Assert.Contains(note, NotesOf("fedavg", sets));

    [Theory]
    [InlineData("gradient_coding", "data.augment: has no effect, because all workers of gradient_coding must see the same samples; remove it", "data.augment={ flip: true }")]
    [InlineData("fedpca", "model.init: a subspace model initialised with zeros has a zero gradient, so it will not train", "model.init=zeros")]
    [InlineData(
        "ad_psgd", "local.schedule: the schedule counts a node's steps and ends after 5 of about 50; set total to the number of steps",
        "local.schedule={ kind: cosine }", "algorithm.events_per_round=60")]
    public void StepsThatGoAnotherWay(string algorithm, string note, params string[] sets) => Assert.Contains(note, NotesOf(algorithm, sets));

    [Fact]
    public void MoreRepliesThanClients() => Assert.Contains(
        "federation.min_clients: 8 clients cannot send 9 replies, so a round needs replies from all of them",
        NotesOf("fedavg", "data.external_clients=2", "federation.min_clients=9"));

    [Fact]
    public void AWarmUpThatTheRunEndsWith() => Assert.Contains(
        "algorithm.warmup_rounds: the warm-up lasts for the whole run, so onebit_adam never compresses",
        NotesOf("onebit_adam", "algorithm.warmup_rounds=5"));

    [Theory]
    [InlineData("fedavg", Devices, "schedule.wait_for=6")]
    [InlineData("fedavg", Devices, "schedule={ wait_for: 3, over_selection: 1.5 }", "participation={ kind: uniform, count: 2 }")]
    [InlineData("fedavg", Devices, "schedule={ deadline: 1s, late: use, staleness: { kind: polynomial } }")]
    [InlineData("onebit_adam", "algorithm.warmup_rounds=4")]
    public void WithEffect(string algorithm, params string[] sets) =>
        Assert.DoesNotContain(NotesOf(algorithm, sets), note => note.Contains("has no effect", StringComparison.Ordinal)
            || note.Contains(", so ", StringComparison.Ordinal)
            || note.StartsWith("local.schedule:", StringComparison.Ordinal));

    private static IReadOnlyList<string> NotesOf(string algorithm, params string[] sets) =>
        ExperimentSetup.Load(Digits.Of(algorithm, sets)).Notes;
}
