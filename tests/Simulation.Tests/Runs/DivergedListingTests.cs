namespace Starling.Simulation.Tests.Runs;

public sealed class DivergedListingTests
{
    [Theory]
    [InlineData("complete", 0.9)]
    [InlineData("diverged", null)]
    public void OnlyARunThatHasNotDiverged_HasAScore(string state, double? expected)
    {
        var curves = RunCurves.From([new() { Round = 1, Participants = 1, BytesUp = 1, BytesDown = 1, StateHash = "", TestAccuracy = 0.9 }], false);

        var run = ListedRun.From("id", "folder", state, "rounds: 2\n", curves);

        Assert.Equal((expected, expected), (run.Result, run.Best));
    }
}
