namespace Starling.Simulation.Tests.Generated;

/// <summary>Compares every report of a run's costs with sums over its metrics.csv that do not use the ledger.</summary>
internal sealed class CostAgreement(Recorder run)
{
    private readonly RunSetup _setup = run.Setup!;

    private double CloudBytes => SumColumn("cloud_bytes_up") + SumColumn("cloud_bytes_down");

    private double AllBytes =>
        SumColumn("bytes_up") + (_setup.Experiment.IsDecentralised ? 0 : SumColumn("wasted_up") + SumColumn("bytes_down") + CloudBytes);

    /// <summary>Returns one sentence for each disagreement.</summary>
    public IEnumerable<string> Check() => ListFiles().Concat(ListPlan())
        .Where(cost => !(Math.Abs(cost.Reported - cost.Expected) <= 1e-6))
        .Select(cost => $"costs: {cost.Name} is {cost.Reported}, not {cost.Expected},");

    private IEnumerable<(string Name, double Reported, double Expected)> ListFiles()
    {
        yield return ("up in clients.csv", SumClients("bytes_up"), SumColumn("bytes_up"));
        yield return ("down in clients.csv", SumClients("bytes_down"), SumColumn("bytes_down"));
        yield return ("participation in clients.csv", SumClients("measured_participation") * run.Records.Count, SumColumn("participants"));

        var view = RunViews.Read(new(run.Directory))!.Traffic;
        yield return ("up in views.json", view.Up + view.WastedUp, SumColumn("bytes_up") + SumColumn("wasted_up"));
        yield return ("down in views.json", view.Down, SumColumn("bytes_down"));
        yield return ("cloud in views.json", view.Cloud ?? 0, CloudBytes);
        yield return ("updates in views.json", view.Updates, SumColumn("participants"));

        var study = ScoredRun.Read(run.Directory);
        yield return ("the budget of bytes", study.Total(Budget.Bytes)!.Value, AllBytes);
        yield return ("the budget of gradients", study.Total(Budget.Gradients) ?? 0, SumColumn("gradients") + SumColumn("wasted_gradients"));
        yield return ("the dashboard's total", RunCurves.From(run.Records, _setup.Experiment.IsDecentralised).Bytes[^1]!.Value, AllBytes);
    }

    private IEnumerable<(string Name, double Reported, double Expected)> ListPlan()
    {
        var plan = RunPlan.Of(_setup);
        var rows = PlanRows.Create(_setup, plan).Select(row => row.Text).Append($"{plan.Participants}").ToArray();
        yield return ("the number of NaNs in the plan", rows.Count(text => text.Contains("NaN", StringComparison.Ordinal)), 0);
        if (plan.Prediction.Uncertainty is not null || run.Records.Count < _setup.Experiment.Rounds)
        {
            var marked = rows.Where(text => text.Split(' ') is ["about", ..] or ["at", "most", ..]);
            yield return ("the number of estimated totals", marked.Count(text => text.Contains("all rounds", StringComparison.Ordinal)), 1);
            yield break;
        }

        yield return ("planned up", plan.TotalUp, SumColumn("bytes_up"));
        yield return ("planned down", plan.TotalDown, SumColumn("bytes_down"));
        yield return ("the planned total", plan.Prediction.Total.SumBytes(_setup.Experiment.IsDecentralised), AllBytes);
        yield return ("planned participation", plan.Prediction.MeanParticipants * run.Records.Count, SumColumn("participants"));
        if (plan.Time is { AssumesUniformSelection: false, Seconds: { } seconds })
            yield return ("the planned time", (double)seconds, (double)run.Records[^1].SimulatedSeconds!);
    }

    private double SumColumn(string name) => MetricsCsv.ReadNumbers(Outcomes.In(run, "metrics.csv"), name)[0].Sum() ?? 0;

    private double SumClients(string name) => Outcomes.Column(run, name).Sum(double.Parse);
}
