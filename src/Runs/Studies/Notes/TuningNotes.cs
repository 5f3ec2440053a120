namespace Starling.Runs.Studies.Notes;

/// <summary>Says what limits the choice of hyperparameters. A table's intervals do not cover that choice.</summary>
internal static class TuningNotes
{
    private const double Rounding = 1e-12;

    /// <param name="arms">The arms of one setting.</param>
    public static IEnumerable<ArmNote> Collect(IReadOnlyList<Arm> arms) =>
        from arm in arms
        where arm.Origin?.Tuning is not null
        from text in Describe(arm.Origin!.Tuning!, arm.Runs)
        select new ArmNote(arm, text);

    private static IEnumerable<string> Describe(TuningResult tuning, IReadOnlyList<ScoredRun> runs)
    {
        foreach (var key in tuning.Chosen.Keys.Where(key => key != tuning.Edge))
        {
            var tried = tuning.Tried.Select(trial => trial.Values);
            if (Search.FindFault(key, tried) is { } fault)
                yield return fault;
            else if (GridEdges.FindEdge(tuning, key, runs[0].Keys) is not null)
                yield return $"the best {key} is at an end of its list; try values beyond it.";
        }

        if (tuning.Unranked is { } unit)
            yield return $"{unit} changes what the loss measures, so its values cannot be ranked, and only one was considered.";
        if (runs.Any(run => run.Manifest.Privacy is not null))
            yield return "ε covers a single run and does not include the hyperparameter search.";
        if (tuning.Unranked is null && HasTie(tuning))
        {
            var distance = tuning.TieMargin > 0 ? "within two validation samples of" : "the same as";
            yield return $"in tuning, another candidate scored {distance} the chosen one (see tuning.csv); raise --tune-seeds.";
        }
    }

    private static bool HasTie(TuningResult tuning)
    {
        var best = tuning.Tried.FirstOrDefault(tuning.IsChosen)?.Result ?? double.NaN;
        return tuning.Tried.Except(tuning.ListTwinsOfChosen())
            .Any(trial => trial.Result is { } result && Math.Abs(result - best) <= tuning.TieMargin + (Rounding * Math.Abs(best)));
    }
}
