using Starling.Simulation.Tests.Runs.Reuse;

namespace Starling.Simulation.Tests.Runs.Studies.Execution;

[Integration]
public sealed class FirstRoundCheckTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly Clock _clock = new();
    private readonly EditedProject _project;
    private int _repetitions;

    public FirstRoundCheckTests() => _project = new(_folder) { HasOwnModel = true, LoadingAgain = () => _repetitions++ };

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task AHiddenChange_TrainsItsArmAgain_Once_AndDeletesNothing()
    {
        await RunAsync(_project);
        var edited = _project with { Hidden = 1 };

        var (forecast, notes) = await RunAsync(edited);

        Assert.Equal("2 runs: 1 kept, 1 to train (round 1 gives another result)", forecast.ToString());
        Assert.Empty(notes);
        Assert.Equal(2, (await RunAsync(edited)).Forecast.CountRuns(RunAction.Keep));
        Assert.Equal(3, new KnownRuns(_folder["study"]).Count);
    }

    [Fact]
    public async Task AnOutdatedRun_IsNotExtended()
    {
        var project = _project with { KeepsCheckpoints = true };
        await RunAsync(project);

        var (forecast, _) = await RunAsync(project with { Hidden = 1, Rounds = 3 });

        Assert.Equal((1, 1), (forecast.CountRuns(RunAction.Extend), forecast.CountRuns(RunAction.Train)));
    }

    [Theory]
    [InlineData("wrote a file")]
    [InlineData("other PyTorch")]
    [InlineData("server")]
    [InlineData("earlier version")]
    public async Task ARunThatCannotBeRepeatedSafely_IsKeptWithoutACheck(string cause)
    {
        await RunAsync(_project with { WritesFile = cause == "wrote a file", Python = cause == "other PyTorch" ? "other" : _project.Python });
        foreach (var path in Directory.GetFiles(_folder["study"], "manifest.json", SearchOption.AllDirectories))
        {
            var manifest = Manifest.Read(path);
            var inputs = cause == "server" ? manifest.Inputs! with { WroteFiles = null } : manifest.Inputs;
            (manifest with { Inputs = cause == "earlier version" ? null : inputs }).Write(path);
        }

        var (_, notes) = await RunAsync(_project with { Hidden = 1, Seeds = 2 });

        Assert.Empty(notes);
        Assert.Equal(0, _repetitions);
        Assert.Equal(4, new KnownRuns(_folder["study"]).Count);
    }

    [Theory]
    [InlineData(0, 3)]
    [InlineData(61, 1)]
    public async Task AfterAMinute_OnlyOneCellOfAnArmIsChecked(int secondsPerCell, int expected)
    {
        await RunAsync(_project with { Values = 3 });

        await RunAsync(_project with { Values = 3, Seeds = 2, LoadingAgain = Repeat });

        Assert.Equal(expected, _repetitions);

        void Repeat()
        {
            _repetitions++;
            _clock.Seconds += secondsPerCell;
        }
    }

    [Fact]
    public async Task ARepetitionThatFails_GivesANote()
    {
        await RunAsync(_project);

        var (_, notes) = await RunAsync(_project with { Seeds = 2, LoadingAgain = () => throw new InputException("no database.") });

        Assert.EndsWith("could not be repeated, so a changed input may go unnoticed: no database.", Assert.Single(notes));
    }

    private async Task<(StudyForecast Forecast, IReadOnlyList<string> Notes)> RunAsync(EditedProject project)
    {
        var study = project.Plan("study");
        var found = study.CheckStoredRuns(_clock, CancellationToken.None);
        await study.RunAsync(_ => { }, CancellationToken.None);
        return found;
    }

    private sealed class Clock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
