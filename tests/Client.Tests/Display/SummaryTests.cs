namespace Starling.Client.Tests.Display;

public sealed class SummaryTests
{
    [Fact]
    public void EveryWarning_IsShownOnce_AndDisplacesAdvice()
    {
        RunFinding[] findings = [.. RunFinding.CreateAll("warning", "sites", "A.", "Missed.", "Merged.", "B."), new("advice", "waiting", "C.")];

        var text = Write(new(null, "hash", 1, "Missed. Merged.") { Findings = findings }, new() { Round = 1 });

        Assert.Contains("- A.\n- Missed.\n- Merged.\n- B.\n\n", text);
        Assert.DoesNotContain("note:", text);
    }

    [Fact]
    public void TheSitesOwnModels_AreShownInPlaceOfTheGlobalOne()
    {
        var columns = new Dictionary<string, double> { ["evaluated_clients"] = 4, ["test_personal_auc"] = 0.873, ["test_personal_accuracy"] = 0.815 };

        var text = Write(new(null, "hash", 1), new() { Round = 1, TestAccuracy = 0.661, Extra = columns });

        Assert.Matches("(?s)^The sites' own models:.*81.5 %.*0.873", text);
        Assert.DoesNotContain("66.1 %", text);
        Assert.DoesNotContain("personal_", text);
    }

    [Fact]
    public void TheBestAccuracy_IsThatOfTheRoundsWithAllSites()
    {
        var progress = new RunProgress(new("run", "fedavg", Clients: 2, Parameters: 2, Rounds: 5, DoneRounds: 0, Notes: []));

        foreach (var (accuracy, sites) in new[] { (0.86, 1), (0.7, 2), (0.735, 2), (0.87, 1), (0.72, 2) })
            progress.Add(new() { TestAccuracy = accuracy, Extra = new Dictionary<string, double> { ["evaluated_clients"] = sites } });

        Assert.Equal(0.735, progress.Standing.FindBest(Measure.Accuracy));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(200, 1)]
    public void ARunAtChanceLevel_IsWarnedOnlyIfAMinuteRemains(double secondsSoFar, int warnings)
    {
        var plan = new PlanView("run", "fedavg", Clients: 2, Parameters: 2, Rounds: 8, DoneRounds: 0, Notes: []) { ChanceAccuracy = 0.1 };
        var progress = new RunProgress(plan) { ReplayedSeconds = secondsSoFar };
        var shown = new List<string?>();

        for (var round = 1; round <= plan.Rounds; round++)
        {
            progress.Add(new() { Round = round, TestAccuracy = 0.1 });
            shown.Add(progress.Warning);
        }

        Assert.Equal(warnings, shown.Count(warning => warning?.Contains("at chance level since round 1") == true));
    }

    private static string Write(RunEnd end, RoundRecord round)
    {
        using var output = new CapturedText();
        var progress = new RunProgress(new("run", "fedavg", Clients: 4, Parameters: 2, Rounds: 1, DoneRounds: 0, Notes: []));
        progress.Add(round);
        Summary.Write(new Terminal(output, TextWriter.Null, IsInteractive: false), end, progress);
        return output.ToString();
    }
}
