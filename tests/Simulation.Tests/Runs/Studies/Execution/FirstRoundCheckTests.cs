using Starling.Simulation.Tests.Runs.Reuse;

namespace Starling.Simulation.Tests.Runs.Studies.Execution;

[Integration]
public sealed class FirstRoundCheckTests : IDisposable
{
    private const string Warning = "mine (steps 1): round 1 no longer gives the stored result";

    private readonly TempFolder _folder = new();
    private readonly Clock _clock = new();
    private readonly EditedProject _project;
    private int _repetitions;

    public FirstRoundCheckTests() => _project = new(_folder) { HasOwnModel = true, LoadingAgain = () => _repetitions++ };

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task AHiddenChange_IsReportedWithEveryTable_UntilACheckAgrees()
    {
        await RunAsync(_project);
        var edited = _project with { Hidden = 1 };
        Assert.Empty((await RunAsync(edited)).After);
        Assert.Equal(0, _repetitions);

        var (before, after) = await RunAsync(edited with { Seeds = 2 });
        Assert.StartsWith(Warning, Assert.Single(before.Warnings));
        Assert.Equal(before.Warnings, after);
        Assert.Equal(after, (await RunAsync(edited with { Seeds = 2 })).After);
        Assert.Equal(1, _repetitions);

        // The marked run is not in the table of the edited code.
        Assert.Empty((await RunAsync(edited with { Seeds = 2, Code = 1 })).After);
        (before, after) = await RunAsync(_project with { Seeds = 3 });
        Assert.Empty(after);
        Assert.Contains("gives the stored result again", Assert.Single(before.Notes));
    }

    [Fact]
    public async Task AnExtendedRun_IsChecked_AndItsMarkCountsForTheLongerRun()
    {
        var project = _project with { KeepsCheckpoints = true };
        await RunAsync(project);

        var (_, after) = await RunAsync(project with { Hidden = 1, Rounds = 3 });

        Assert.StartsWith(Warning, Assert.Single(after));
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

        var (_, after) = await RunAsync(_project with { Hidden = 1, Seeds = 2 });

        Assert.Empty(after);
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

        var (before, after) = await RunAsync(_project with { Seeds = 2, LoadingAgain = () => throw new InputException("no database.") });

        Assert.EndsWith("could not be repeated, so a changed input may go unnoticed: no database.", Assert.Single(before.Notes));
        Assert.Empty(after);
    }

    private async Task<(StoredRunFindings Before, IReadOnlyList<string> After)> RunAsync(EditedProject project)
    {
        var study = project.Plan("study");
        study.Forecast(CancellationToken.None);
        var findings = study.CheckStoredRuns(_clock, CancellationToken.None);
        await study.RunAsync(_ => { }, CancellationToken.None);
        return (findings, study.TableWarnings);
    }

    private sealed class Clock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
