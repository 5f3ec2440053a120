namespace Starling.Runs.Studies.Comparisons;

/// <summary>An arm and its baseline, whose runs have the same seeds.</summary>
internal sealed record ArmPair(ArmResult Own, ArmResult Baseline)
{
    /// <summary>Whether both were scored on the same evaluations.</summary>
    public bool IsInOneSetting => Own.Scores == Baseline.Scores;

    /// <summary>Whether the arm is bit-identical to the baseline with every seed.</summary>
    public bool IsSame => Own.Runs.Zip(Baseline.Runs).All(runs => runs.First.Manifest.Hashes.Final == runs.Second.Manifest.Hashes.Final)
        && (IsInOneSetting ? Own.Runs.Zip(Baseline.Runs).All(HaveOneCurve) : Own.Row.Results?.SequenceEqual(Baseline.Row.Results) == true);

    /// <summary>The difference of each seed's results, or null if one is missing.</summary>
    public double[]? Differences => Subtract(Own.Row.Results, Baseline.Row.Results);

    /// <summary>It is equal for pairs of the same runs, which several settings have if a varied key applies to neither arm.</summary>
    public (ScoredRuns Own, ScoredRuns Baseline) Identity => (new(Own), new(Baseline));

    private Measure Measure => Own.Row.Measure;

    /// <summary>Returns what prevents a verdict, or null.</summary>
    /// <param name="limit">Another budget than the common one, or null.</param>
    public Obstacle? FindObstacle(CostLimit? limit = null)
    {
        var found = Own.Runs.Zip(Baseline.Runs, (run, other) => FindInRuns(run, other) ?? FindInScores(run, other, limit))
            .FirstOrDefault(obstacle => obstacle is not null);
        return SiteTraining.AddObstacle(found, Own.Runs, Baseline.Runs)
            ?? Comparability.FindGridEdge(Own.Arm, Baseline.Arm)
            ?? ConstantModels.FindObstacle(Measure, [.. Own.Runs, .. Baseline.Runs])
            ?? ConstantModels.FindUntunedArm(Measure, Own.Arm, Baseline.Arm);
    }

    /// <summary>Returns the untested difference within another budget, or null if a result is missing or not comparable.</summary>
    public PairedDifference? SubtractWithin(CostLimit limit)
    {
        var differences = Subtract(Own.Scores.ResultsOf(Own.Arm, limit), Baseline.Scores.ResultsOf(Baseline.Arm, limit));
        return differences is null || FindObstacle(limit) is not null ? null : PairedDifference.SkipTest(differences);
    }

    private double[]? Subtract(double[]? own, double[]? baseline) =>
        own is null || baseline is null ? null : Measure.Subtract(own, baseline);

    // Personal models may differ although the global model is the same.
    private bool HaveOneCurve((ScoredRun Own, ScoredRun Baseline) runs) => runs.Own.Manifest.Hashes.Final is not null
        && Own.Scores.ListCommonEvaluations(runs.Own).SequenceEqual(Own.Scores.ListCommonEvaluations(runs.Baseline));

    private Obstacle? FindInRuns(ScoredRun run, ScoredRun other)
    {
        string[] tuned = [.. Own.Arm.Origin?.TunedKeys ?? [], .. Baseline.Arm.Origin?.TunedKeys ?? []];
        return Comparability.Between(Measure.Metric, run, other, tuned)
            ?? ArmObjectives.FindObstacle(Measure.Metric, run, other)
            ?? Comparability.FindUnusedModel(Measure.Metric, Own.Scores.Options, run, other)
            ?? (IsInOneSetting ? null : Comparability.FindOtherSchedule(Measure, run, other));
    }

    // Settings are scored separately, so no offset between their evaluations is tolerated.
    private Obstacle? FindInScores(ScoredRun run, ScoredRun other, CostLimit? limit)
    {
        if (Own.Scores.FindScore(run, limit) is not { } own || Baseline.Scores.FindScore(other, limit) is not { } baseline)
            return null;
        var offset = IsInOneSetting
            ? Comparability.Between(Locate(own), Locate(baseline), budget: 1)
            : Comparability.Between(own, baseline, budget: 0);
        return offset ?? SiteScores.FindObstacle(Measure.Metric, own, baseline);

        RunScore Locate(RunScore score) => score with { Position = score.Position / Own.Scores.FindLimit(score.Run, limit) };
    }
}

/// <summary>Identifies the runs of an arm, and their result.</summary>
internal sealed record ScoredRuns(string Arm, Setting Setting, double? Result)
{
    public ScoredRuns(ArmResult result)
        : this(result.Arm.Name, result.Arm.Setting.Without(result.Arm.UnusedKeys), result.Row.Mean)
    {
    }
}
