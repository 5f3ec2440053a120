using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Starling.Client.Tests.Routes;

/// <summary>Runs one experiment on each route, in a directory of its own.</summary>
/// <param name="server">The options with which a command uses the server.</param>
internal sealed partial class RouteRunner(RouteExperiment experiment, string[] server) : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>Returns a line for each route that fails, or whose result differs from that of the run alone.</summary>
    public async Task<List<string>> CompareAsync()
    {
        RouteResult alone;
        try
        {
            await RunAsync(["run", .. experiment.Arguments, "--out", _folder["alone"]]);
            alone = RouteResult.Read(FindRun(_folder["alone"]));
        }
        catch (RouteException failure)
        {
            return [$"alone: {failure.Message}"];
        }

        (string Name, Func<string, Task> Run)[] routes =
        [
            ("study", folder => RunStudyAsync(folder, [])),
            ("resumed", folder => ResumeAsync(folder, alone.Rounds)),
            ("submitted", SubmitAsync),
            ("study-on-server", folder => RunStudyAsync(folder, server)),
        ];
        List<string> findings = [];
        foreach (var (name, run) in routes)
        {
            // A server has nothing to fetch of a run that diverges in round 1.
            if (name == "submitted" && alone.Rounds == 0)
                continue;
            try
            {
                await run(_folder[name]);
                if (RouteResult.Read(FindRun(_folder[name])).DescribeDifferences(alone) is { } differences)
                    findings.Add($"{name}: {differences}");
            }
            catch (RouteException failure)
            {
                findings.Add($"{name}: {failure.Message}");
            }
        }

        return findings;
    }

    private static string FindRun(string folder)
    {
        var manifests = Directory.GetFiles(folder, "manifest.json", SearchOption.AllDirectories);
        Require(manifests.Length == 1, $"there are {manifests.Length} runs instead of one");
        return Path.GetDirectoryName(manifests[0])!;
    }

    private static void Require(bool condition, string finding)
    {
        if (!condition)
            throw new RouteException(finding);
    }

    private static IEnumerable<JsonNode> ListEvents(string output, string name) =>
        output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonNode.Parse(line)!)
            .Where(line => (string?)line["event"] == name);

    // Any other warning fails, so that the test does not depend on the wording of those about changed inputs.
    [GeneratedRegex("^warning: (?!.*(chance level|diverged|not finite)).*", RegexOptions.Multiline)]
    private static partial Regex UnexpectedWarning();

    private async Task RunStudyAsync(string folder, string[] options)
    {
        string[] command = ["run", .. experiment.Arguments, "--seeds", "1", "--out", folder, "--json", .. options];
        var first = await RunAsync(command);
        var metrics = Path.Combine(FindRun(folder), "metrics.csv");
        var written = File.GetLastWriteTimeUtc(metrics);

        var second = await RunAsync(command);

        var plan = ListEvents(second.Out, "planned").Single();
        Require((int)plan["kept"]! == 1, $"the repeated study plans {plan["message"]}");
        Require((bool)ListEvents(second.Out, "finished").Single()["is_reused"]!, "the repeated study trains again");
        Require(File.GetLastWriteTimeUtc(metrics) == written, "the repeated study writes the run again");
        var warning = UnexpectedWarning().Match(first.Error + second.Error);
        Require(!warning.Success, $"the study prints {warning.Value}");
    }

    private async Task ResumeAsync(string folder, int rounds)
    {
        // The last round is left out, because an asynchronous run may complete its current aggregation before it stops.
        var finished = rounds > 2 ? 1 + (experiment.Seed % (rounds - 2)) : 0;
        var code = await experiment.InterruptAsync(folder, finished);
        Require(code == ExitCode.Interrupted || rounds < 2, $"the interruption after round {finished} ends with code {code}");
        await RunAsync("resume", FindRun(folder));
    }

    private async Task SubmitAsync(string folder)
    {
        var (output, _) = await RunAsync(["submit", .. experiment.Arguments, "--watch", "--json", .. server]);
        var id = (string)ListEvents(output, "submitted").Single()["id"]!;
        await RunAsync(["fetch", id, "--out", folder, .. server], usesPlugIn: false);
    }

    private Task<(string Out, string Error)> RunAsync(params string[] args) => RunAsync(args, usesPlugIn: true);

    // A run that diverges must do so on every route, which its status and metrics show.
    private async Task<(string Out, string Error)> RunAsync(string[] args, bool usesPlugIn)
    {
        var (code, output, error) = usesPlugIn ? await experiment.RunAsync(args) : await Captured.RunAsync(args);
        Require(code is ExitCode.Done or ExitCode.Diverged, $"`{args[0]}` ends with code {code}: {error}");
        return (output, error);
    }

    private sealed class RouteException(string message) : Exception(message);
}
