namespace Starling.Client.Tests.Terminals;

public sealed class StatusAreaTests
{
    [Fact]
    public async Task AFailingStatus_OnlyWarns()
    {
        using var errors = new CapturedText();
        var failed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

        using (new StatusArea(new(TextWriter.Null, errors, IsInteractive: true), Fail))
            await failed.Task.WaitAsync(TimeSpan.FromMinutes(1));

        Assert.Matches(@"^warning: The display failed.*no name\s*$", errors.ToString());

        string[] Fail(int width)
        {
            failed.SetResult();
            throw new ArgumentException("no name");
        }
    }

    [Theory]
    [InlineData(true, true, 3600, 11)]
    [InlineData(true, true, 604_800, 11)]
    [InlineData(true, false, 3600, 10)]
    [InlineData(false, true, 3600, 360)]
    public void ANotebook_GetsFewLines_HoweverLongTheWorkTakes(bool isNotebook, bool hasFraction, int seconds, int expected)
    {
        var schedule = new PrintSchedule(isNotebook);

        var printed = Enumerable.Range(0, seconds)
            .Count(now => schedule.TryAdvance(TimeSpan.FromSeconds(now), hasFraction ? (double)now / seconds : null));

        Assert.Equal(expected, printed);
    }

    [Fact]
    public void AFailingLayout_StillPrintsTheTable()
    {
        using var output = new CapturedText();
        var screen = new Screen { ReadSize = () => throw new InvalidOperationException() };

        Tables.Write(new(output, TextWriter.Null, IsInteractive: true) { Screen = screen }, ["accuracy"], [["95.5 %"]]);

        Assert.Contains("95.5 %", output.ToString());
    }
}
