namespace Starling.Simulation.Tests.Experiments.Setup.Notes;

public sealed class KeyNotesTests
{
    [Fact]
    public void AWarmUpThatTheRunEndsWith() => Assert.Contains(
        "algorithm.warmup_rounds: the warm-up lasts for the whole run, so onebit_adam never compresses",
        NotesOf("onebit_adam", "algorithm.warmup_rounds=5"));

    // Sweeps end in such settings on purpose.
    [Theory]
    [InlineData("onebit_adam", "algorithm.warmup_rounds=4")]
    [InlineData("fedprox", "local.steps=1")]
    [InlineData("fedau")]
    [InlineData("dfedsam", "topology={ kind: complete }", "algorithm.gossip_steps=2")]
    public void AValidSetting_GetsNoNote(string algorithm, params string[] sets) => Assert.Empty(NotesOf(algorithm, sets));

    private static IReadOnlyList<string> NotesOf(string algorithm, params string[] sets) =>
        ExperimentSetup.Load(Digits.Of(algorithm, sets)).Notes;
}
