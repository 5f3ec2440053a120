using System.CommandLine;
using System.Text.RegularExpressions;

namespace Starling.Client.Tests.Terminals;

/// <summary>Every command runs in a terminal of 80 columns. Add a case for a new command to one of the lists.</summary>
public sealed class CommandsInTerminalTests : IDisposable
{
    private const string LongName = "an-experiment-with-a-rather-long-name";
    private const string Id = LongName + @"-\d{8}-\d{6}-[0-9a-f]{8}";

    // The cases of a list run in order, in one directory.
    private static readonly TerminalCase[] _local =
    [
        new("--help", @"starling run first.yaml\z"),
        new("", "^Run experiments:", ExitCode.BadInput),
        new("run --help", @"--seeds 5 \\\n    --vary"),
        new("run missing.yaml", "^error: missing.yaml", ExitCode.BadInput),
        new("new experiment first", "starling run first.yaml"),
        .. from kind in (string[])["algorithm", "task", "gossip", "topology", "compressor", "participation"]
           select new TerminalCase($"new {kind} my_{kind}", $"starling run my_{kind}"),
        new("algorithms", "^dfedsam +DFedSAM"),
        new("algorithms econtrol", "^Options"),
        new("data list", "^cifar10 +60,000"),
        new("data fetch digits", "ships with Starling"),
        new("data show small.yaml", "^client +samples"),
        new("topology ring --nodes 16", "spectral gap"),
        new("plan small.yaml", "^parameters +650"),
        new("time examples/asynchrony/fedbuff.yaml", "idle"),
        new("advise examples/diloco/diloco.yaml --links examples/diloco/links.csv", "^Advice:"),
        new("schema", "^}") { IsJson = true },
        new("check small.yaml", "passed"),
        new("run small.yaml", "^final hash"),
        new("resume runs/an-*/* --rounds 5", @"3\s+already\s+done"),
        new("verify runs/an-*/*", "^identical"),
        new("predict runs/an-*/* deploy/client/samples.csv | cut -d, -f1-3", "^label,probability_0"),
        new("report runs/an-*/*", @"^report:\s+runs/"),
        new("run small.yaml --set algorithm.name=dfedsam --set topology.kind=ring", "node"),
        new("compare runs/an-*/*", "^dfedsam +[0-9]"),
        new("run small.yaml first.yaml --seeds 2 --set rounds=3 --vary local.learning_rate=0.01,0.02,0.05,0.1,0.2,0.3 --out sweep", "vs small"),
        new("run small.yaml first.yaml --seeds 2 --set rounds=2 --set 'evaluation.metrics=[auc]' --out metrics", @"For\s+other\s+metrics"),
        new("compare metrics", "^other metrics +auc"),
        new("page --port 0", "Press Ctrl-C") { NeedsCtrlC = true },
        new("token create --role admin --expires 30 --name the-team-with-a-long-name", @"\A\S+\z"),
        new("token list", "the-team-with-a-long-name"),
        new("token revoke $(\"$starling\" token list | awk '/admin/ { print $1 }')", "revoked"),
        new("bench", "^error: ", ExitCode.BadInput),
        new("doctor", " 0 failed"),
    ];

    private static readonly TerminalCase _serve = new("serve --urls http://127.0.0.1:0,http://127.0.0.1:0", @"^gRPC: (\S+)\n");

    private static readonly TerminalCase[] _remote =
    [
        new("list", "no experiments"),
        new("submit small.yaml --set data.external_clients=1 --set federation.min_clients=5 --set rounds=10000000", $"starling watch {Id}$"),
        new("watch ID", @"round 0/.*\nRound 1 is waiting for client 4", ExitCode.Interrupted) { NeedsCtrlC = true },
        new("list", $@"^{Id}\s+running"),
        new("join --client-id 4 --data deploy/client/samples.csv --state state", @"round \d\d+/10000000", ExitCode.Interrupted) { NeedsCtrlC = true },
        new("cancel ID", @"was\s+cancelled"),
        new("fetch ID", $"^runs/{LongName}/{Id}"),
        new("delete ID", "deleted"),
        new("submit small.yaml --watch", "^final hash"),
    ];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void EveryCommand_HasACase()
    {
        TerminalCase[] cases = [.. _local, _serve, .. _remote];

        var commands = ListCommands(CreateRoot(), "").ToArray();

        Assert.Contains("data show ", commands);
        Assert.All(commands, name => Assert.Contains(cases, one => $"{one.Arguments} ".StartsWith(name, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task TheOverview_ListsEveryCommandOnce()
    {
        var (_, help, _) = await Captured.RunAsync("--help");

        var listed = Regex.Matches(help, "(?m)(?<=^  )[a-z]+(?=  )").Select(match => match.Value);
        Assert.Equal(CreateRoot().Subcommands.Where(command => !command.Hidden).Select(command => command.Name).Order(), listed.Order());
        ScreenText.AssertFits(help);
    }

    [Long]
    [Fact]
    public void LocalCommands_FitTheScreen()
    {
        WriteInputs();

        // Python's checks of doctor have their own tests, and take longer than all other cases.
        Assert.All(_local, one => Run(one, "STARLING_PYTHON=/missing"));
    }

    [Long]
    [Fact]
    public async Task AServerAndItsCommands_FitTheScreen()
    {
        WriteInputs();
        using var server = PseudoTerminal.Start(_folder.Path, _serve.Arguments);
        var address = server.WaitFor(_serve.Expected).Groups[1].Value;
        var id = "";

        foreach (var one in _remote)
        {
            var running = Task.Run(() => Run(one with { Arguments = one.Arguments.Replace("ID", id) }, $"STARLING_SERVER={address}"));

            // The server would block if its terminal filled up.
            while (await Task.WhenAny(running, Wait.Pause(200)) != running)
                server.ReadPending();
            var screen = await running;
            if (one.Arguments.StartsWith("submit", StringComparison.Ordinal))
                id = Regex.Match(screen, Id).Value;
            if (one.Arguments.StartsWith("join", StringComparison.Ordinal))
                server.WaitFor($@"^dashboard http.*\n{Id}\s+running\s+round\s+[1-9]");
            server.ReadPending();
        }

        server.WaitFor($@"{id}:\s+complete,\s+round\s+3/3\n\ndashboard http");
        server.PressCtrlC();
        ScreenText.AssertFits(server.Finish());
        Assert.DoesNotContain("participants", server.Screen);
    }

    private static RootCommand CreateRoot() => CommandLine.Create(new(TextWriter.Null, TextWriter.Null, IsInteractive: false), Catalogue.BuiltIn);

    private static IEnumerable<string> ListCommands(Command parent, string prefix) => parent.Subcommands.Count == 0
        ? [prefix]
        : parent.Subcommands.SelectMany(command => ListCommands(command, $"{prefix}{command.Name} "));

    private void WriteInputs()
    {
        _folder.Write("small.yaml", CompareTests.Experiment.Replace("small", LongName));
        foreach (var name in (string[])["examples", "deploy"])
            Directory.CreateSymbolicLink(_folder[name], SourceTree.Path(name));
    }

    private string Run(TerminalCase one, string environment)
    {
        using var terminal = PseudoTerminal.Start(_folder.Path, one.Arguments, prefix: environment);
        terminal.WaitFor(one.Expected);
        var meanwhile = terminal.Screen;
        if (one.NeedsCtrlC)
            terminal.PressCtrlC();
        var screen = terminal.Finish(one.Code);
        if (!one.IsJson)
            ScreenText.AssertFits($"{meanwhile}\n{screen}");
        return screen;
    }

    private sealed record TerminalCase(string Arguments, string Expected, int Code = ExitCode.Done)
    {
        public bool NeedsCtrlC { get; init; }

        public bool IsJson { get; init; }
    }
}
