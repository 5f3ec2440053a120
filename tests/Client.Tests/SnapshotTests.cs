using System.Text.RegularExpressions;

namespace Starling.Client.Tests;

/// <summary>Help texts and tables, word for word.</summary>
public sealed partial class SnapshotTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Help_OfEveryCommand()
    {
        var open = new Queue<string[]>([[]]);
        while (open.TryDequeue(out var command))
        {
            var help = await PrintAsync([.. command, "--help"]);
            Snapshot.Matches(string.Join('-', ["help", .. command]), help);
            var commands = command is [] ? help : help.Split("\nCommands:\n").ElementAtOrDefault(1)?.Split("\n\n")[0];
            foreach (Match word in Word().Matches(commands ?? ""))
                open.Enqueue([.. command, word.Value]);
        }
    }

    [Slow]
    [Fact]
    public async Task Tables_OfCommands()
    {
        var file = _folder.Write("small.yaml", CompareTests.Experiment);
        var runs = _folder["runs"];

        Snapshot.Matches("algorithms", await PrintAsync("algorithms"));
        Snapshot.Matches("algorithms-econtrol", await PrintAsync("algorithms", "econtrol"));
        Snapshot.Matches("topology", await PrintAsync("topology", "ring", "--nodes", "16"));
        Snapshot.Matches("plan", await PrintAsync("plan", file, "--set", "parallelism=1"));
        Snapshot.Matches("data-show", await PrintAsync("data", "show", file));
        Snapshot.Matches("run", await PrintAsync("run", file, "--out", runs));
        await PrintAsync("run", file, "--out", _folder["others"], "--set", "algorithm.name=scaffold");
        string[] both = [.. new[] { runs, _folder["others"] }.SelectMany(folder => Directory.GetDirectories(Path.Combine(folder, "small")))];
        Snapshot.Matches("compare", await PrintAsync(["compare", .. both, "--out", _folder["figures"]]));
    }

    private async Task<string> PrintAsync(params string[] command)
    {
        var (code, output, error) = await Captured.RunAsync(command);
        Assert.Equal((ExitCode.Done, ""), (code, error));
        return output.Replace(_folder.Path, "FOLDER").Replace("testhost", "starling");
    }

    [GeneratedRegex(@"(?<=^  )(?!starling)[a-z]+", RegexOptions.Multiline)]
    private static partial Regex Word();
}
