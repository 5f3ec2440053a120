using Starling.Experiments.Setup.Algorithm;

namespace Starling.Runs.Studies.Execution;

/// <summary>Finds out before training that a study would compare losses that measure different things.</summary>
internal static class PlannedLosses
{
    /// <summary>Returns an error for each arm that could get no verdict for that reason.</summary>
    /// <param name="selected">The value of <c>--measure</c>, or null for the default.</param>
    /// <param name="load">Loads an experiment of the study.</param>
    public static IEnumerable<string> ListFaults(IReadOnlyList<PlannedArm> arms, Measure? selected, Func<Experiment, RunSetup> load)
    {
        // External clients have not said how many samples they have.
        PlannedArm[] known = [.. arms.Where(arm => arm.Experiment.Data.ExternalClients == 0)];
        var hasOneArm = arms.All(arm => arm.Name == arms[0].Name);
        var measure = new Lazy<Measure?>(() => selected?.Metric ?? ScoredMeasure.Choose(load(known[0].Experiment)));
        return
            from arm in known
            let baseline = known.First(other => hasOneArm || other.Setting == arm.Setting)
            let fault = FindFault(arm, baseline, measure, load)
            where fault is not null
            select $"{Name(arm)} cannot be compared with {Name(baseline)} by {measure.Value!.Column}: {fault}, or use another --measure.";

        static string Name(PlannedArm arm) => arm.Setting.Qualify(arm.Name);
    }

    // Loading an experiment reads its data, so the keys are compared first.
    private static string? FindFault(PlannedArm arm, PlannedArm baseline, Lazy<Measure?> lazyMeasure, Func<Experiment, RunSetup> load)
    {
        var (own, other) = (Search.KeysOf(arm.Experiment), Search.KeysOf(baseline.Experiment));
        var (objective, baselineObjective) = (TrainedObjective.Find(arm.Experiment), TrainedObjective.Find(baseline.Experiment));
        var hasOtherObjective = objective is not null && baselineObjective is not null && objective != baselineObjective;
        if (!hasOtherObjective && Comparability.OtherUnit(Measure.TrainLoss, own, other) is null)
            return null;
        if (lazyMeasure.Value is not { IsLoss: true } measure)
            return null;
        var weighted = objective == GlobalObjectives.Samples ? arm : baseline;
        var setup = load(weighted.Experiment);
        double?[] sizes = [.. Enumerable.Range(0, setup.ClientsWithData).Select(client => (double?)setup.Samples(client))];
        var areUnequal = TrainedObjective.AreUnequal(sizes);
        if (hasOtherObjective && areUnequal && measure.IsOnTrainingData)
            return ArmObjectives.Describe(objective!, baselineObjective!, weighted == arm ? own : other);
        var unit = Comparability.OtherUnit(measure, own, other, areUnequal);
        var isTuned = arm.Candidates[0].Values.Keys.Concat(baseline.Candidates[0].Values.Keys)
            .Any(key => unit is not null && (Configuration.IsIn(key, unit) || Configuration.IsIn(unit, key)));
        return unit is null || isTuned ? null : Comparability.DescribeOtherUnit(unit);
    }
}
