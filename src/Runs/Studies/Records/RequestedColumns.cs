namespace Starling.Runs.Studies.Records;

/// <summary>The values of <see cref="Configuration.ColumnKeys"/>, which add results to a run and do not change its training.</summary>
internal sealed record RequestedColumns(ValueList<string> Metrics, bool PerClient, bool PerNode)
{
    public static RequestedColumns None { get; } = new(new([]), PerClient: false, PerNode: false);

    public static RequestedColumns From(Experiment experiment) =>
        new(experiment.Evaluation.Metrics ?? new([]), experiment.Evaluation.PerClient, experiment.Evaluation.PerNode);

    public static RequestedColumns From(StoredRun run)
    {
        var keys = Configuration.ReadKeys(run.Text);
        return new(
            new(Configuration.ListMetrics(keys).Where(word => word is not ("" or Configuration.Unset))),
            keys.GetValueOrDefault("evaluation.per_client") == "true",
            keys.GetValueOrDefault("evaluation.per_node") == "true");
    }

    /// <summary>Returns these columns, followed by the further ones that an experiment would record.</summary>
    public RequestedColumns Add(Experiment experiment)
    {
        var wanted = From(experiment);
        var addsNodes = wanted.PerNode && experiment.Topology is not null;
        return new(new(Metrics.Union(wanted.Metrics)), PerClient || wanted.PerClient, PerNode || addsNodes);
    }

    public Experiment ApplyTo(Experiment experiment) => From(experiment) == this ? experiment : experiment with
    {
        Evaluation = experiment.Evaluation with { Metrics = Metrics.Count == 0 ? null : Metrics, PerClient = PerClient, PerNode = PerNode },
    };
}
