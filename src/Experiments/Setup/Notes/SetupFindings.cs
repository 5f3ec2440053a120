namespace Starling.Experiments.Setup.Notes;

/// <summary>
/// Selects the notes of the set-up that still matter when the result is read. The others say how files were read, concern only
/// what is evaluated and saved, or predict a failure that the result itself will show.
/// </summary>
internal static class SetupFindings
{
    public static RunFinding[] Collect(RunSetup setup) => RunFinding.Sort(
    [
        .. setup.Data.Findings,
        .. RunFinding.CreateAll(Severities.Misleading, "design", DesignNotes.Collect(setup)),
        .. RunFinding.CreateAll(Severities.Misleading, Topics.UnusedModel, KeyNotes.DescribeEvaluatedModel(setup)),
        .. RunFinding.CreateAll(Severities.Misleading, GradientNormNotes.Topic, GradientNormNotes.Collect(setup)),
        .. RunFinding.CreateAll(Severities.Misleading, Topics.PlugIn, setup.Architecture.Findings),
        .. RunFinding.CreateAll(Severities.Warning, OrderNotes.Topic, OrderNotes.Collect(setup)),
        .. RunFinding.CreateAll(Severities.Warning, Topics.Overrides, setup.Experiment.OverrideEffects.Notes),
        .. setup.Resumed?.ListFindings().Where(finding => finding.Topic == Topics.Overrides) ?? [],
        .. RunFinding.CreateAll(Severities.Warning, Topics.PlugIn, PlugInChecks.ListNotes(setup.Experiment)),
        .. RunFinding.CreateAll(Severities.Warning, Topics.PlugIn, setup.Architecture.Module?.Findings ?? []),
        .. RunFinding.CreateAll(Severities.Warning, "warm_up", KeyNotes.DescribeWarmUp(setup.Experiment)),
        .. RunFinding.CreateAll(Severities.Warning, "aggregation", AggregationNotes.Collect(setup)),
        .. IdleKeys.ListFindings(setup),
        .. RunFinding.CreateAll(Severities.Warning, "bias", ConvergenceNotes.ListBiases(setup).Concat(BookkeepingNotes.ListBiases(setup))),
    ]);
}
