namespace Starling.Runs.Studies.Comparisons;

/// <summary>An arm with its row, and the setting in which its runs were scored.</summary>
internal sealed record ArmResult(Arm Arm, ArmRow Row, ScoredSetting Scores)
{
    /// <summary>The runs that count, by ascending seed.</summary>
    public IReadOnlyList<ScoredRun> Runs => Scores.RunsOf(Arm);
}

/// <summary>A budget, and the arm whose spending limits it, seed by seed.</summary>
internal sealed record CostLimit(Budget Budget, Arm Whose);

/// <summary>Scores the arms of one setting on the same evaluations and within the same budget. It compares nothing.</summary>
internal sealed class ScoredSetting
{
    private const double Slack = 0.05;

    private readonly ILookup<ulong, ScoredRun> _bySeed;
    private readonly Dictionary<CostLimit, double> _commonLimits = [];

    /// <param name="arms">At least one, whose runs have all ended. The first gives the default target.</param>
    /// <param name="cheapest">The arm whose spending is the budget, if it is not to be found among these.</param>
    /// <exception cref="InputException">An option does not fit them.</exception>
    public ScoredSetting(IReadOnlyList<Arm> arms, Measure measure, ComparisonOptions options, Arm? cheapest = null)
    {
        Arms = arms;
        Measure = measure;
        Seeds = Arm.ListCommonSeeds(arms);
        ScoredRun[] runs = [.. Arms.SelectMany(RunsOf)];
        HasEstimates = runs.Any(run => run.IsEstimated(Measure));
        if (HasEstimates && (Measure.Goal?.Target ?? options.Target) is not null)
            throw new InputException($"The round that reached a target is unknown, because {Estimates.Explain(Measure.Column)}");
        Options = HasEstimates ? options with { Result = RunResultKind.Last } : options;
        _bySeed = runs.Where(run => !HasDiverged(run)).ToLookup(run => run.Seed);
        HasEarlyStops = Arms.Append(cheapest).Any(arm => arm?.Runs[0].Stops == true);
        Cheapest = cheapest ?? CheapestAt(options.At);
        Most = HasEarlyStops ? FindCommonLimit(OwnLimit) : Spent(Cheapest, options.At) ?? 0;
        var stop = Measure.IsPlainAccuracy ? ScoredMeasure.CountRounds(runs)?.Goal : null;
        Target = Measure.Goal?.Target ?? options.Target ?? stop?.Target ?? DefaultTarget();
    }

    /// <summary>Whether the seconds of an arm were measured with external clients.</summary>
    public bool HasRealTime => Arms.Any(BudgetChecks.HasRealTime);

    /// <summary>Whether the metric of a run has estimates, so that only last rounds are scored.</summary>
    public bool HasEstimates { get; }

    /// <summary>How they are scored.</summary>
    public ComparisonOptions Options { get; }

    /// <summary>The arms, the baseline first.</summary>
    public IReadOnlyList<Arm> Arms { get; }

    /// <summary>The seeds that all arms have. If there are none, each arm is scored on its own.</summary>
    public IReadOnlyList<ulong> Seeds { get; }

    /// <summary>The metric that is scored.</summary>
    public Measure Measure { get; }

    /// <summary>The arm whose spending is the budget, seed by seed.</summary>
    public Arm Cheapest { get; }

    /// <summary>Whether arms stop at an accuracy. All seeds then get the budget of the shortest run.</summary>
    public bool HasEarlyStops { get; }

    /// <summary>Whether each run is scored at its own end, and not within a common budget.</summary>
    public bool ScoresWholeRuns => !Options.HasBudget && !HasEarlyStops;

    /// <summary>Whether one simulated time ends all arms.</summary>
    public bool HasTimeLimit =>
        Arms.Select(arm => Configuration.ValueOf("evaluation.stop_at_seconds", arm.Keys)).Distinct().ToArray() is [not Configuration.Unset]
        && Arms.SelectMany(RunsOf).All(run => $"{run.Rounds}" != run.Keys.GetValueOrDefault("rounds"));

    /// <summary>The budget, averaged over the seeds.</summary>
    public double Most { get; }

    /// <summary>The result to which rounds are counted; null if the baseline has none.</summary>
    public double? Target { get; }

    private CostLimit OwnLimit => new(Options.At, Cheapest);

    /// <summary>The runs of an arm that count.</summary>
    public IReadOnlyList<ScoredRun> RunsOf(Arm arm) =>
        Seeds.Count == 0 ? arm.Runs : [.. arm.Runs.Where(run => Seeds.Contains(run.Seed))];

    /// <summary>Whether a run has no result in this comparison.</summary>
    public bool HasDiverged(ScoredRun run) => run.DivergesIn(Measure);

    /// <summary>What an arm spent, averaged over its runs; null if unknown.</summary>
    public double? Spent(Arm arm, Budget budget)
    {
        var totals = RunsOf(arm).Where(run => !run.IsDiverged).Select(run => run.Total(budget)).ToArray();
        return totals.Length == 0 || totals.Contains(null) ? null : totals.Average();
    }

    /// <summary>Whether an arm spent clearly more than the budget, so that the end of its training is not scored.</summary>
    public bool OutlastsBudget(Arm arm) => Measure.UsesBudget && !ScoresWholeRuns && AreUnequal(Spent(arm, Options.At), Most);

    /// <summary>Whether the last quarter of the budget has no evaluation of a run, so that an earlier one is its result.</summary>
    public bool IsScoredEarly(ScoredRun run) => Measure.UsesBudget && Options.Result == RunResultKind.Quarter
        && FindLimit(run) is > 0 and var limit && FindScore(run)?.Position <= (1 - ScoredRun.Late) * limit;

    /// <summary>Whether two known costs differ by more than 5 %.</summary>
    public static bool AreUnequal(double? cost, double? other) => cost > (1 + Slack) * other || other > (1 + Slack) * cost;

    /// <summary>The result of a run within the common budget, by any definition; null if it was not evaluated there.</summary>
    public RunScore? ScoreOf(ScoredRun run, RunResultKind kind) => ScoreOf(run, kind, OwnLimit);

    /// <summary>The score that counts for a run; null if it has diverged or was not evaluated.</summary>
    /// <param name="limit">Another budget than the common one, or null.</param>
    public RunScore? FindScore(ScoredRun run, CostLimit? limit = null) =>
        HasDiverged(run) ? null : ScoreOf(run, Options.Result, limit ?? OwnLimit);

    /// <summary>The result of a run as its arm's row counts it; null if it has diverged or was not evaluated.</summary>
    public double? FindResult(ScoredRun run) => FindScore(run)?.Value;

    /// <summary>
    /// The results of a decentralised arm with the models that are not compared: the nodes' own, or their average. Null for other arms and
    /// metrics, and if a result is missing.
    /// </summary>
    public double[]? ScoreOtherModels(Arm arm)
    {
        var other = Measure.OfNodes ?? Measure.OfAverage;
        var isRecorded = other is not null && arm.Runs[0].Has(other) && arm.Runs[0].Has(Measure);
        return Measure.Goal is null && isRecorded ? ResultsOf(arm, OwnLimit, other) : null;
    }

    /// <summary>Returns the results of an arm in another metric, scored like the compared one, or null if one is missing.</summary>
    public double[]? ScoreOther(Arm arm, Measure measure)
    {
        var defined = arm with { Runs = [.. RunsOf(arm).ExceptBy(UndefinedAuc.ListSeeds(Arms, measure), run => run.Seed)] };
        return defined.Runs.Count == 0 ? null : ResultsOf(defined, OwnLimit, measure);
    }

    /// <summary>Returns by how much a run's metric rose from the third quarter of the budget to the fourth, or null.</summary>
    public double? MeasureLateGain(ScoredRun run) =>
        new Scoring(Measure, RunResultKind.Quarter, Options.At, FindLimit(run)).MeasureLateGain(run);

    /// <summary>Returns an arm's results by ascending seed, or null if one is missing.</summary>
    public double[]? ResultsOf(Arm arm, CostLimit limit, Measure? measure = null)
    {
        double?[] results = [.. RunsOf(arm).Select(run => HasDiverged(run) ? null : ScoreOf(run, Options.Result, limit, measure)?.Value)];
        return results.All(result => result is { } value && (measure ?? Measure).IsOnScale(value)) ? [.. results.OfType<double>()] : null;
    }

    /// <summary>Returns how much a run may spend until it is scored.</summary>
    /// <param name="limit">Another budget than the common one, or null.</param>
    public double FindLimit(ScoredRun scored, CostLimit? limit = null)
    {
        var (budget, whose) = limit ??= OwnLimit;
        if (ScoresWholeRuns && budget == Budget.Rounds)
            return scored.Rounds;
        var seed = scored.Seed;
        if (HasEarlyStops)
            return FindCommonLimit(limit);
        if (Seeds.Count == 0)
            return Spent(whose, budget) ?? 0;

        // With a time limit, the arm that is shortest on average need not be the shortest with every seed.
        var rounds = budget == Budget.Rounds ? _bySeed[seed].Min(run => run.Total(budget)) : null;
        return rounds ?? whose.Runs.FirstOrDefault(run => run.Seed == seed && !run.IsDiverged)?.Total(budget) ?? Spent(whose, budget) ?? 0;
    }

    /// <summary>Returns the evaluations of a run that the other arms have too.</summary>
    public IEnumerable<Evaluation> ListCommonEvaluations(ScoredRun run) => run.ListCommonEvaluations(Measure, _bySeed[run.Seed]);

    /// <summary>Returns an arm's result and costs, without any relation to a baseline.</summary>
    public ArmResult Score(Arm arm)
    {
        var runs = RunsOf(arm);
        TargetCost?[] reached = [.. runs.Select(run => run.FindTarget(Measure.Metric, Target, _bySeed[run.Seed]))];
        var median = FindMedian(reached, Budget.Rounds);
        var row = new ArmRow(arm.Name, runs.Count, runs.Count(HasDiverged), ResultsOf(arm, OwnLimit))
        {
            Measure = Measure,
            Unusable = UnusableRuns.Find(Measure, runs.Count(HasDiverged), [.. runs.Select(run => ScoreOf(run, Options.Result)?.Value)]),
            Reached = reached.Count(cost => cost is not null),
            RoundsToTarget = median,
            ReachedEarlier = FindMedian(runs.Select(run => run.FindTarget(Measure.Metric, Target)), Budget.Rounds) < median,
            SecondsToTarget = FindMedian(reached, Budget.Seconds),
            Seconds = Spent(arm, Budget.Seconds),
            Bytes = Spent(arm, Budget.Bytes),
            BytesUp = Spent(arm, Budget.BytesUp),
            Gradients = Spent(arm, Budget.Gradients),
        };
        return new(arm, row, this);
    }

    // A miss counts as infinite.
    private static double FindMedian(IEnumerable<TargetCost?> costs, Budget budget) =>
        Training.Data.ColumnStatistics.ComputeMedian(costs.Select(cost => cost?.FindSpent(budget) ?? double.PositiveInfinity));

    private RunScore? ScoreOf(ScoredRun run, RunResultKind kind, CostLimit limit, Measure? measure = null)
    {
        var scoring = new Scoring(measure ?? Measure, kind, limit.Budget, FindLimit(run, limit));
        if (run.Total(limit.Budget) != 0)
            return scoring.Score(run, _bySeed[run.Seed]);

        // A run that spends nothing is scored at its own end.
        var score = (scoring with { Budget = Budget.Rounds, Limit = run.Rounds }).Score(run);
        return score is { } own ? own with { Position = own.Position / run.Rounds * scoring.Limit } : null;
    }

    // A budget that followed each seed's stop would make the interval measure the choice of round.
    private double FindCommonLimit(CostLimit limit)
    {
        if (_commonLimits.TryGetValue(limit, out var most))
            return most;
        most = Arms.Where(arm => arm.Runs[0].Stops && Spent(arm, limit.Budget) != 0).Append(limit.Whose)
            .Min(arm => FindLeastSpent(arm, limit.Budget)) ?? 0;
        _commonLimits.Add(limit, most);
        return most;
    }

    private double? FindLeastSpent(Arm arm, Budget budget) => RunsOf(arm).Where(run => !run.IsDiverged).Min(run => run.Total(budget));

    private Arm CheapestAt(Budget budget)
    {
        var arms = Arms.Where(arm => RunsOf(arm).Any(run => !run.IsDiverged)).ToArray();
        BudgetChecks.RequireComparable(arms, budget, Array.Find(arms, arm => Spent(arm, budget) is null));
        var spending = Array.FindAll(arms, arm => Spent(arm, budget) > 0);
        return spending.MinBy(arm => HasEarlyStops ? FindLeastSpent(arm, budget) : Spent(arm, budget)) ?? Arms[0];
    }

    // The baseline's accuracy rounded down to a whole percentage, or its loss rounded up to two digits.
    private double? DefaultTarget()
    {
        if (Measure.IsFinalOnly || HasEstimates || ResultsOf(Arms[0], OwnLimit) is not { } results)
            return null;
        var mean = Measure.Average(results);
        if (Measure.IsShare)
            return Math.Floor((100 * mean) + 1e-9) / 100;
        var unit = mean > 0 ? PortableMath.Pow(10, Math.Floor(PortableMath.Log10(mean)) - 1) : 1;
        var target = (Measure.IsMaximised ? Math.Floor((mean / unit) + 1e-9) : Math.Ceiling((mean / unit) - 1e-9)) * unit;
        return unit < 1e-12 ? target : Math.Round(target, 12);
    }
}
