namespace Starling.Rounds.Models;

/// <summary>One round of an array of state.npz.</summary>
/// <param name="Name">The array's name.</param>
/// <param name="Shape">Shape of a round: empty for a number, else of clients, steps or parameters.</param>
/// <param name="Values">Its numbers in row-major order; NaN where a client did not take part.</param>
internal sealed record StateArray(string Name, int[] Shape, double[] Values);

/// <summary>Collects the values that an algorithm reports for the server, for every client and for every local step.</summary>
internal sealed class StateReport(RunSetup setup, Workers workers, FederatedServer server, Func<int, object?> stateOf)
{
    /// <summary>Estimates the numbers per round from the initial states, without the values that local steps report.</summary>
    public static long EstimateNumbers(RunSetup setup)
    {
        var server = FederatedServer.Create(setup);
        var f = setup.ObjectiveOf(new Workers(1, setup.Architecture, setup.Data.Train).Objective, client: 0);
        return server.Report(round: 1).Sum(value => (long)value.Numbers.Length)
            + server.Report(null, client: 0, f, round: 1).Sum(value => value.IsMean ? 1 : (long)value.Numbers.Length * setup.Clients);
    }

    /// <summary>The arrays of a round that is committed.</summary>
    public IReadOnlyList<StateArray> Collect(int round, RoundOutcome outcome) =>
    [
        .. server.Report(round)
            .Select(value => new StateArray(value.Name, value.Shape ?? (value.IsRow ? [value.Numbers.Length] : []), value.Numbers)),
        .. setup.Privacy?.After(round) is { } loss ? (StateArray[])[new("epsilon", [], [loss.Epsilon])] : [],
        .. OfClients(round),
        .. OfSteps(outcome),
    ];

    private IEnumerable<StateArray> OfClients(int round)
    {
        var values = new IReadOnlyList<StateValue>[setup.Clients];
        int[] clients = [.. Enumerable.Range(0, setup.Clients)];
        workers.ForEach(clients, setup.Data.Partition.Count, (client, objective) =>
            values[client] = server.Report(stateOf(client), client, setup.At(round).ObjectiveOf(objective, client), round));
        for (var i = 0; i < values[0].Count; i++)
        {
            var first = values[0][i];
            var numbers = values.SelectMany(client => client[i].Numbers).ToArray();
            yield return first.IsMean
                ? new(first.Name, [], [numbers.Average()])
                : new(first.Name, first.IsRow ? [values.Length, first.Numbers.Length] : [values.Length], numbers);
        }
    }

    private IEnumerable<StateArray> OfSteps(RoundOutcome outcome)
    {
        foreach (var name in outcome.Reports?.SelectMany(reports => reports?.Keys ?? []).Distinct() ?? [])
        {
            var steps = outcome.Reports!.Max(reports => reports?.GetValueOrDefault(name)?.Numbers.Count ?? 0);
            var isRow = outcome.Reports!.Any(reports => reports?.GetValueOrDefault(name)?.IsRow == true);
            var values = new double[setup.Clients * steps];
            Array.Fill(values, double.NaN);
            foreach (var (place, client) in outcome.Participants.Index())
                outcome.Reports![place]?.GetValueOrDefault(name)?.Numbers.CopyTo(values, client * steps);
            yield return new(name, isRow ? [setup.Clients, steps] : [setup.Clients], values);
        }
    }
}
