namespace Starling.Client.Commands;

/// <summary><c>starling topology</c>: how well a graph mixes, and what it costs.</summary>
internal sealed class TopologyCommand(Terminal terminal, Catalogue catalogue)
{
    private readonly Argument<string> _kind = new("kind") { Description = "Type of graph, as in topology.kind of an experiment file." };
    private readonly Option<int> _nodes = new("--nodes") { Description = "Number of nodes.", HelpName = "N", Required = true };
    private readonly Option<ulong> _seed = new("--seed")
    {
        Description = "Seed for random graphs. Default: 0.",
        HelpName = "N",
    };
    private readonly Option<string[]> _sets = SharedOptions.Sets("an option of the graph, such as degree");
    private readonly Option<bool> _json = JsonLines.Option();

    public Command Create() => new ExampleCommand(
        "topology",
        "Show the spectral gap of a graph and the number of messages per mixing step.",
        "starling topology ring --nodes 16",
        "starling topology random-regular --nodes 100 --set degree=4 --seed 7")
    {
        _kind, _nodes, _seed, _sets, _json,
    }.Does((parsed, cancellation) => Task.Run(() =>
    {
        var section = ExperimentFile.ParseTopology(parsed.GetValue(_kind)!, parsed.GetValue(_sets)!, catalogue);
        var nodes = new Nodes(parsed.GetValue(_nodes), new RandomKey(parsed.GetValue(_seed)));
        var mixing = TopologyKeys.CreateGraph(section, catalogue, nodes);
        var report = TopologyReport.Of(mixing, cancellation);
        if (parsed.GetValue(_json))
            JsonLines.Write(terminal, report);
        else
            Tables.WriteNames(terminal, Rows(report).Concat(GraphFiles.ListNotes(mixing).Select(note => ("note", note))));
    }, cancellation));

    private static IEnumerable<(string Name, string Text)> Rows(TopologyReport report)
    {
        yield return ("nodes", $"{report.Nodes}");
        var mean = report.MinDegree == report.MaxDegree ? "" : $", {NumberFormat.Number(report.MeanDegree)} on average";
        yield return ("neighbours", report.DescribeDegrees() + mean);
        yield return ("messages", $"{report.Messages} per mixing step");
        if (report.IsDoublyStochastic)
        {
            yield return ("lambda", NumberFormat.Number(report.Lambda) + (report.Fixed ? "" : " for the first graph"));
            yield return ("spectral gap", NumberFormat.Number(report.SpectralGap));
        }

        if (report is { PeriodLength: > 1, IsDoublyStochastic: true })
            yield return ("over a cycle", $"lambda {NumberFormat.Number(report.PeriodLambda)} in {report.PeriodLength} mixing steps");
        if (!report.Fixed && report.PeriodLength == 1)
            yield return ("random", $"the graph is resampled during a run; the gap is that of the first {report.SampledSteps} steps");
        if (report.Note is { } note)
            yield return ("note", note);
    }
}
