using Experiment = Starling.Protos.V1.Experiment;

namespace Starling.Client.Commands.Remote;

/// <summary><c>starling list</c>: the experiments of a server.</summary>
internal static class ListCommand
{
    public static Command Create(Terminal terminal)
    {
        var json = JsonLines.Option();
        var server = new ServerOption();
        return new ExampleCommand(
            "list", "List the experiments on a server.", "starling list", "starling list --server https://starling.example:5080 --json")
        {
            json, server.All,
        }.Does(async (parsed, cancellation) =>
        {
            using var connection = server.Connect(parsed);
            var experiments = await connection.List(cancellation).ToArrayAsync(cancellation);
            if (parsed.GetValue(json))
                JsonLines.Write(terminal, experiments.Select(Json));
            else
                Tables.Write(terminal, ["experiment", "state", "rounds", "submitted", "message"], experiments.Select(Row));
        });
    }

    private static string[] Row(Experiment experiment) =>
        [experiment.Id, Word(experiment), $"{experiment.RoundsDone}/{experiment.Rounds}", Time(experiment), experiment.Message];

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
    };

    private static string Word(Experiment experiment) => $"{experiment.State}".ToLowerInvariant();

    private static string Time(Experiment experiment) =>
        $"{DateTimeOffset.FromUnixTimeMilliseconds(experiment.SubmittedAtMs):yyyy-MM-dd HH:mm:ss'Z'}";
}
