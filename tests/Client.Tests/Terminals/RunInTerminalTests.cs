using System.Text.Json.Nodes;

namespace Starling.Client.Tests.Terminals;

[Integration]
public sealed class RunInTerminalTests : IDisposable
{
    private const string Endless = "--set rounds=10000000 --set local.steps=200";
    private const string StudyTable = @"small +\d+\.\d+ ± \d";

    private readonly TempFolder _folder = new();

    public RunInTerminalTests()
    {
        _folder.Write("small.yaml", CompareTests.Experiment);
        _folder.Write("a [red].yaml", CompareTests.Experiment.Replace("fedavg", "scaffold").Replace("small", "other"));
    }

    public void Dispose() => _folder.Dispose();

    [LinuxFact]
    public void Run_EndsWithItsSummary_AndLeavesNoProgress()
    {
        using var terminal = Start("run small.yaml");

        Assert.Matches(
            "^small: fedavg, .*\n\nrounds  accuracy .*\n─+\n3 +22.8 % .*\n\nrun directory: runs/small/\\S+\nfinal hash: +[0-9a-f]{64}$",
            terminal.Finish());
    }

    [LinuxFact]
    public void AFindingOfTheSetUp_IsShownOnce_WhetherOrNotTheRunEnds()
    {
        _folder.Write("leak.csv", "x,copy,label\n" + string.Concat(Enumerable.Range(0, 200).Select(row => $"0.{row},{row % 2},{row % 2}\n")));
        const string command = "run small.yaml --set 'data={ source: csv, path: leak.csv, clients: 4 }'";
        const string finding = "'copy' alone predicts";

        using var complete = Start(command);
        Assert.Single(complete.Finish().Split('\n'), line => line.Contains(finding));

        using var interrupted = Start($"{command} {Endless}");
        interrupted.WaitFor(finding);
        interrupted.PressCtrlC();
        Assert.Single(interrupted.Finish(ExitCode.Interrupted).Split('\n'), line => line.Contains(finding));

        // Ctrl-C can cut output at a line feed, so there must be none between saving the cursor and restoring it.
        Assert.DoesNotMatch("\e7((?!\e8).)*\n", interrupted.Output);
    }

    [Slow]
    [LinuxFact]
    public void Study_EndsWithItsTable()
    {
        using var terminal = Start("run small.yaml --seeds 2");

        Assert.Matches(StudyTable, terminal.Finish());
        Assert.DoesNotContain("finished", terminal.Screen);
        ScreenText.AssertFits(terminal.Screen);
    }

    [Slow]
    [LinuxFact]
    public void Study_EndsWithItsTableAndAllNotes()
    {
        _folder.Write("other.yaml", CompareTests.Experiment + "\nevaluation: { every: 2 }");

        using var study = Start("run small.yaml other.yaml --seeds 1 --measure rounds_to:0.99");

        Assert.Matches(@"(?s)\nother .*\n\nsmall and other: there is no result", study.Finish());
        Assert.Contains("there is no result", File.ReadAllText(_folder["runs/study/table.txt"]));
    }

    [LinuxFact]
    public void Study_ShowsItsProgress_AndWhatCtrlCKeeps()
    {
        _folder.Write("long.yaml", CompareTests.Experiment.Replace("rounds: 3", "rounds: 10000000").Replace("steps: 2", "steps: 200"));
        foreach (var reuse in (string[])["", @"  \(1 reused\)"])
        {
            using var terminal = Start("run small.yaml long.yaml --seeds 1");

            terminal.WaitFor($@"1/2 runs finished  .+ left{reuse}\n  round +[1-9]\d*/10000000  long, seed 0$");
            terminal.PressCtrlC();

            Assert.Matches(
                @"\nInterrupted.\nFinished runs \(1 of 2\) are kept in runs/study\n.*\nRun the same command again to resume the study.$",
                terminal.Finish(ExitCode.Interrupted));
        }
    }

    [Slow]
    [Fact]
    public void AJupyterCell_GetsNoEscapeSequences()
    {
        using var terminal = PseudoTerminal.Start(_folder.Path, "run small.yaml --seeds 2", 80, "JPY_PARENT_PID=1");

        Assert.Contains("table and figure", terminal.Finish());
        Assert.DoesNotMatch(@"\e", terminal.Output);
    }

    [Long]
    [Theory]
    [InlineData(80, "TERM=dumb", @"\e")]
    [InlineData(80, "NO_COLOR=1", @"\e\[[0-9;]*m")]
    [InlineData(40, "", null)]
    [InlineData(0, "", null)]
    public void RunsAndStudies_WorkInOtherTerminals(int columns, string environment, string? forbidden)
    {
        foreach (var command in (string[])["run 'a [red].yaml'", "run small.yaml 'a [red].yaml' --seeds 2"])
        {
            using var finished = PseudoTerminal.Start(_folder.Path, $"{command} --out '[red]'", columns, environment);
            Assert.Matches(@"(run directory|table and figure):\s+\[red\]", finished.Finish());
            using var running = PseudoTerminal.Start(_folder.Path, $"{command} {Endless}", columns, environment);
            running.WaitFor(@"round +[1-9]\d*/");
            var progress = running.Screen;
            running.PressCtrlC();
            running.Finish(ExitCode.Interrupted);

            ScreenText.AssertFits($"{finished.Screen}\n{progress}\n{running.Screen}", columns == 0 ? 80 : columns);
            if (forbidden is not null)
                Assert.DoesNotMatch(forbidden, finished.Output + running.Output);
        }
    }

    [Slow]
    [Theory]
    [InlineData("", "round 3/3: accuracy 22.8 %")]
    [InlineData("--seeds 2", StudyTable)]
    public void RedirectedOutput_HasTheFormatOfAPipe(string options, string expected)
    {
        using var terminal = Start($"run small.yaml {options} >log");

        Assert.Equal("", terminal.Finish());
        var log = File.ReadAllText(_folder["log"]);
        Assert.Matches(expected, log);
        Assert.Contains(_folder["runs"], log);
        Assert.DoesNotContain('\e', log);
    }

    [Slow]
    [Fact]
    public void TheNotesOfAStudy_AreNotWarnings()
    {
        using var terminal = Start(
            "run small.yaml --seeds 1 --set 'hierarchy={ edge_servers: 2, cloud_every: 1000 }'");

        Assert.StartsWith("note: small", terminal.Finish());
        Assert.Contains("\e[36mnote:", terminal.Output);
    }

    [Slow]
    [Fact]
    public void Json_IsNotWrapped()
    {
        using var terminal = Start("run small.yaml --json --out 'two words'");

        var events = terminal.Finish().Split('\n').Select(line => $"{JsonNode.Parse(line)!["event"]}");
        Assert.Equal(["started", "round", "round", "round", "finished"], events);
    }

    [Slow]
    [Fact]
    public void TheHintAfterCtrlC_CanBePasted()
    {
        using var first = PseudoTerminal.Start(_folder.Path, $"run small.yaml {Endless} --out \"it's [red]\"", columns: 40);
        first.WaitFor("round [1-9]");
        first.PressCtrlC();
        var hint = first.Finish(ExitCode.Interrupted).Split("Resume with:\n  starling ")[1];

        using var second = Start(hint);

        second.WaitFor(@"\d+\s+already\s+done");
    }

    [Slow]
    [Theory]
    [InlineData("")]
    [InlineData("--seeds 1")]
    public void AClosedTerminal_InterruptsTheRun(string options)
    {
        using var terminal = Start($"run small.yaml {Endless} {options}");
        terminal.WaitFor("round +[1-9]");

        terminal.HangUp();

        terminal.Finish(ExitCode.Interrupted);
        Assert.Equal("interrupted", Manifest.Read(FindFiles("manifest.json").Single()).Status);
    }

    [Slow]
    [Fact]
    public void UnderNohup_TheRunOutlivesItsTerminal()
    {
        using var terminal = PseudoTerminal.Start(_folder.Path, $"run small.yaml {Endless}", prefix: "nohup");
        WaitForMetrics(1000);

        terminal.HangUp();

        // That is several hundred further rounds.
        WaitForMetrics(new FileInfo(FindFiles("metrics.csv").Single()).Length + 50_000);
        Assert.Equal("running", Manifest.Read(FindFiles("manifest.json").Single()).Status);
    }

    private void WaitForMetrics(long bytes) => Assert.True(
        SpinWait.SpinUntil(() => FindFiles("metrics.csv") is [var file] && new FileInfo(file).Length > bytes, TimeSpan.FromMinutes(2)));

    private PseudoTerminal Start(string arguments) => PseudoTerminal.Start(_folder.Path, arguments);

    private string[] FindFiles(string name) => Directory.GetFiles(_folder.Path, name, SearchOption.AllDirectories);
}
