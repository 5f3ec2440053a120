namespace Starling.Runs.Views;

/// <summary>The clients with the lowest accuracies, in that order. Without accuracies, they are the first clients.</summary>
/// <param name="Labels">Rows × classes: the share of each class among the client's training samples. Null without classes.</param>
/// <param name="EstimatesNodes">Whether the nodes were evaluated on only some of the test samples.</param>
internal sealed record ClientTableView(IReadOnlyList<ClientTableRow> Rows, HeatMap? Labels, bool EstimatesNodes)
{
    private const int MaxRows = HeatMap.MostCells;

    /// <param name="serverColumns">The columns of clients.csv that only the server knows.</param>
    public static ClientTableView FromRun(RunSoFar run, MeasuredAccuracies[] measured, IReadOnlyList<ClientColumn> serverColumns)
    {
        var setup = run.Setup;
        int[] clients = [.. RankClients(run, measured).Union(Enumerable.Range(0, setup.Clients)).Take(MaxRows)];
        var names = ClientsCsv.AddNames(setup, serverColumns).FirstOrDefault(column => column.Name == "name");
        var isOver = run.Records is [.., var last] && RoundEvaluation.IsLast(setup.Experiment, last);
        var evaluation = ((isOver ? null : EvaluationEstimates.CreateEstimates(setup)) ?? setup).Experiment.Evaluation;
        var estimatesNodes = NodeSampling.Create(setup, evaluation.NodeSamples) is not null;
        return new(Array.ConvertAll(clients, CreateRow), ClientsView.MapLabels(setup, clients), estimatesNodes);

        ClientTableRow CreateRow(int client)
        {
            var (rounds, up, down) = run.Totals.Of(client);
            var participation = (double)rounds / run.Records.Count;
            var accuracies = Array.ConvertAll(measured, one => one.Find(client));
            var name = names?.ValueOf(client) as string;
            return new(client, name, setup.Samples(client), participation, setup.DeclaredShare(client), up, down, accuracies);
        }
    }

    private static IEnumerable<int> RankClients(RunSoFar run, MeasuredAccuracies[] measured)
    {
        if (run.Models.NodeAccuracies?.Values is { } ofNodes)
            return Enumerable.Range(0, ofNodes.Length).Where(node => ofNodes[node] is not null).OrderBy(node => ofNodes[node]);
        var main = Array.Find(measured, one => one.Model == "own") ?? measured.FirstOrDefault();
        return main is null ? [] : main.ByClient.Keys.OrderBy(main.Find);
    }
}

/// <summary>A client, with its values in clients.csv.</summary>
/// <param name="Accuracies">One for each entry of <see cref="RunViews.Accuracies"/>.</param>
internal sealed record ClientTableRow(
    int Client, string? Name, int? Samples, double Measured, double? Declared, long BytesUp, long BytesDown, double?[] Accuracies);
