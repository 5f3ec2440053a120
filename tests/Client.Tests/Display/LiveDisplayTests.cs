namespace Starling.Client.Tests.Display;

public sealed class LiveDisplayTests
{
    [Fact]
    public void Observations_AreShownOnceEach_ThoughTheirNumbersChange()
    {
        var output = new CapturedText();
        using (var display = new LiveDisplay(new Terminal(output, TextWriter.Null, IsInteractive: false)))
        {
            display.Started(new("small", "fedavg", 6, 650, 100, 0, []));
            display.Observed(["Clients are idle for 65.1 % of the time."]);
            display.Observed(["The model overfits.", "Clients are idle for 66 % of the time."]);
        }

        var shown = output.ToString().Split('\n').Select(line => line.Trim()).Where(line => line.StartsWith("- ", StringComparison.Ordinal));
        Assert.Equal(["- The model overfits.", "- Clients are idle for 66 % of the time."], shown);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void WithoutRedrawing_AFindingOfTheSetUp_IsShownBeforeTraining_AndAgainOnlyInTheSummary(bool ends)
    {
        var output = new CapturedText();
        var plan = new PlanView("small", "fedavg", 6, 650, 100, 0, ["It leaks."]) { Findings = [new("misleading", "label_leak", "It leaks.")] };
        using (var display = new LiveDisplay(new Terminal(output, TextWriter.Null, IsInteractive: false)))
        {
            display.Started(plan);
            Assert.Contains("note: It leaks.", output.ToString());
            display.Observed([]);
            if (ends)
                display.Ended(new(null, "hash", 1) { Findings = plan.Findings }, new(plan));
        }

        Assert.Equal(ends ? 2 : 1, output.ToString().Split('\n').Count(line => line.Contains("It leaks.")));
    }
}
