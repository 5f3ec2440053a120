using Experiment = Starling.Protos.V1.Experiment;

namespace Starling.Client.Commands.Remote;

/// <summary><c>starling list</c>: the experiments of a server.</summary>
internal static class ListCommand
{
    private static readonly string[] _states = ["queued", "running", "complete", "cancelled", "diverged", "failed"];

    public static Command Create(Terminal terminal)
    {
        var json = JsonLines.Option();
        var server = new ServerOption();
        var states = new Option<string[]>("--state")
        {
            Description = $"List only experiments in this state: {string.Join(", ", _states)}. Can be repeated.",
            HelpName = "STATE",
            Arity = ArgumentArity.OneOrMore,
        };
        var limit = new Option<int?>("--limit") { Description = "List only the N newest matching experiments.", HelpName = "N" };
        return new ExampleCommand(
            "list", "List the experiments on a server.", "starling list", "starling list --state failed --state cancelled --limit 10",
            "starling list --server https://starling.example:5080 --json")
        {
            states, limit, json, server.All,
        }.Does(async (parsed, cancellation) =>
        {
            var wanted = parsed.GetValue(states) ?? [];
            var count = parsed.GetValue(limit) ?? int.MaxValue;
            CheckFilter(wanted, count);
            using var connection = server.Connect(parsed);

            var listed = connection.List(newest: wanted.Length == 0 ? count : 0, cancellation);
            var matching = listed.Where(experiment => wanted.Length == 0 || wanted.Contains(Word(experiment)));
            var experiments = await ReadAsync(matching.TakeLast(count), cancellation);
            if (parsed.GetValue(json))
                JsonLines.Write(terminal, experiments.Select(Json));
            else if (experiments.Length == 0 && terminal.IsInteractive)
                terminal.Out.WriteLine(wanted.Length == 0 ? "The server has no experiments." : "No experiment is in that state.");
            else
                WriteTable(terminal, experiments);
        });
    }

    private static async Task<Experiment[]> ReadAsync(IAsyncEnumerable<Experiment> experiments, CancellationToken cancellation)
    {
        try
        {
            return await experiments.ToArrayAsync(cancellation);
        }
        catch (ServerException e) when (e.IsAway)
        {
            throw new ServerException($"{e.Message} To see local runs, use `starling page` or `starling compare runs/NAME`.", e.Code);
        }
    }

    private static void CheckFilter(string[] states, int limit)
    {
        if (states.Except(_states).FirstOrDefault() is { } unknown)
            throw new InputException($"--state: '{unknown}' is not a state; use one of {string.Join(", ", _states)}.");
        if (limit < 1)
            throw new InputException($"--limit: expected an integer >= 1, got {limit}.");
    }

    private static void WriteTable(Terminal terminal, Experiment[] experiments)
    {
        List<(string Heading, Func<Experiment, string> Cell)> columns =
        [
            ("experiment", experiment => experiment.Id),
            ("state", Word),
            ("rounds", experiment => $"{experiment.RoundsDone}/{experiment.Rounds}"),
            ("submitted", Time),
        ];
        if (experiments.Any(experiment => experiment.Submitter != ""))
            columns.Add(("submitter", experiment => experiment.Submitter));
        columns.Add(("message", experiment => experiment.Message));
        if (experiments.Any(experiment => experiment.Silos.Count > 0))
            columns.Add(("silo", SiloNames.Format));
        var rows = experiments.Select(experiment => columns.Select(column => column.Cell(experiment)));
        Tables.Write(terminal, columns.Select(column => column.Heading), rows, overflow: new()
        {
            ["submitted"] = Overflow.Drop,
            ["submitter"] = Overflow.Below,
            ["message"] = Overflow.Below,
            ["silo"] = Overflow.Below,
        });
    }

    private static object Json(Experiment experiment) => new
    {
        experiment.Id,
        experiment.Name,
        State = Word(experiment),
        experiment.RoundsDone,
        experiment.Rounds,
        experiment.Message,
        FinalHash = experiment.FinalHash == "" ? null : experiment.FinalHash,
        SubmittedAt = Time(experiment),
        Submitter = experiment.Submitter == "" ? null : experiment.Submitter,
        experiment.Silos,
    };

    private static string Word(Experiment experiment) => $"{experiment.State}".ToLowerInvariant();

    private static string Time(Experiment experiment) =>
        $"{DateTimeOffset.FromUnixTimeMilliseconds(experiment.SubmittedAtMs):yyyy-MM-dd HH:mm:ss'Z'}";
}
