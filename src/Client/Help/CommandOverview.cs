namespace Starling.Client.Help;

/// <summary>The text of <c>starling --help</c>: the commands by purpose, with one short line each.</summary>
internal static class CommandOverview
{
    private const int NameWidth = 12;

    private static readonly (string Title, (string Name, string Summary)[] Entries)[] _groups =
    [
        ("Run experiments",
        [
            ("new", "Create an experiment, a task or a plug-in from a template"),
            ("run", "Run experiments, or a study with --seeds"),
            ("resume", "Resume or extend a run"),
        ]),
        ("Plan an experiment",
        [
            ("algorithms", "List the algorithms, or describe one"),
            ("data", "Download datasets, and show a partition"),
            ("topology", "Show the spectral gap of a graph"),
            ("plan", "Estimate traffic, memory and duration"),
            ("time", "Compute the simulated time without training"),
            ("advise", "Recommend local steps for measured network links"),
            ("schema", "Print the JSON schema of experiment files"),
        ]),
        ("Look at results",
        [
            ("page", "Serve the dashboard for a directory of runs"),
            ("compare", "Compare runs or studies in a table"),
            ("report", "Write an HTML report"),
            ("predict", "Apply a trained model to new samples"),
        ]),
        ("Use a server",
        [
            ("serve", "Start a server"),
            ("token", "Manage authentication tokens"),
            ("submit", "Submit experiments"),
            ("join", "Join an experiment as an external client"),
            ("list", "List the experiments"),
            ("watch", "Follow an experiment until it ends"),
            ("fetch", "Download a run directory"),
            ("cancel", "Stop experiments"),
            ("delete", "Delete experiments and their results"),
        ]),
        ("Check correctness",
        [
            ("verify", "Repeat a run or study, and compare every round"),
            ("check", "Check that an algorithm is deterministic"),
            ("doctor", "Check this installation or a GPU"),
        ]),
        ("Options",
        [
            ("-h, --help", "Show help, also for a command"),
            ("--version", "Show version information"),
        ]),
    ];

    /// <summary>Whether a word names a command.</summary>
    public static bool IsCommand(string word)
    {
        foreach (var (_, entries) in _groups)
        {
            foreach (var (name, _) in entries)
            {
                if (name == word)
                    return !name.StartsWith('-');
            }
        }

        return false;
    }

    public static void Write(TerminalWriter output)
    {
        output.WriteLine("Description:");
        output.WriteProse("  Starling runs federated, decentralised and compressed distributed training.", indent: 0);
        output.WriteLine("\nUsage:\n  starling [command] [options]");
        foreach (var (title, entries) in _groups)
        {
            output.WriteLine($"\n{title}:");
            foreach (var (name, summary) in entries)
                output.WriteProse($"  {name,-NameWidth}{summary}", NameWidth);
        }

        output.WriteLine("\nGet started:\n  starling new experiment first\n  starling run first.yaml");
    }
}
