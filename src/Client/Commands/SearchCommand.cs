using System.Text.Json;

namespace Starling.Client.Commands;

/// <summary>
/// What <c>starling run --tune -</c> does: a program of the user's searches, and each line of it tries values. Results are those of
/// validation samples, on a seed that no study reports.
/// </summary>
internal sealed class SearchCommand(Terminal terminal, Catalogue catalogue, RunOne? elsewhere)
{
    /// <summary>Answers each line, such as <c>{ "local.learning_rate": 0.07 }</c>, until there are no more.</summary>
    /// <param name="path">The experiment file.</param>
    /// <param name="sets">Assignments, the same for all lines.</param>
    /// <param name="folder">Keeps the runs, so that nothing runs twice.</param>
    /// <exception cref="InputException">A line is something else, or the experiment cannot have its values.</exception>
    public async Task ExecuteAsync(string path, string[] sets, string folder, CancellationToken cancellation)
    {
        var (recent, runs) = (new RecentSource(), new KnownRuns(folder));
        for (var number = 1; await terminal.In.ReadLineAsync(cancellation) is { } line; number++)
        {
            if (string.IsNullOrWhiteSpace(line))
                continue;
            var file = CheckedFile.Load("run", [path], [.. sets, SearchedKey.Ignored, .. Read(line, number)], catalogue, recent).Single();
            var trial = new PlannedRun(file.Experiment.Name, Search.Trial(file.Experiment, file.Experiment.Seed));
            var run = StudyRun.Read((await new StudyRunner(folder, [trial], elsewhere, runs).RunAsync(_ => { }, cancellation)).Single());
            runs.Add(run.Folder);
            JsonLines.Write(terminal, AnswerOf(run, runs.Count));
        }
    }

    // JSON is YAML, so that a value is set as it stands.
    private static IEnumerable<string> Read(string line, int number)
    {
        try
        {
            if (JsonNode.Parse(line) is JsonObject { Count: > 0 } values)
                return [.. values.Select(value => $"{value.Key}={value.Value?.ToJsonString() ?? "null"}")];
        }
        catch (Exception e) when (e is JsonException or ArgumentException)
        {
        }

        throw new InputException(
            $"--tune -, line {number}: expected a JSON object of values to try, such as {{ \"local.learning_rate\": 0.07 }}.");
    }

    private static object AnswerOf(StudyRun run, int tried) => Search.ResultsOf([run]) switch
    {
        (_, [null]) => new { Diverged = true, Tried = tried },
        ({ IsShare: true }, [{ } accuracy]) => new { Accuracy = accuracy, Tried = tried },
        (_, var loss) => new { Loss = loss[0], Tried = tried },
    };
}
