namespace Starling.Runs.Scores;

/// <summary>The result of a run.</summary>
/// <param name="Run">The run.</param>
/// <param name="Value">The result, in the unit of the measure.</param>
/// <param name="Position">Where in training it was measured, in the unit of the budget.</param>
internal readonly record struct RunScore(ScoredRun Run, double Value, double Position)
{
    /// <summary>The rounds whose evaluations it depends on, in ascending order.</summary>
    public int[] Rounds { get; init; } = [];
}

/// <summary>
/// Turns the evaluations of a run into one result, using only the rounds that the runs it is compared with also evaluated.
/// </summary>
/// <param name="Measure">What is evaluated.</param>
/// <param name="Kind">Which evaluations make the result.</param>
/// <param name="Budget">What is spent.</param>
/// <param name="Limit">How much may be spent.</param>
internal sealed record Scoring(Measure Measure, RunResultKind Kind, Budget Budget, double Limit)
{
    // Rounding can put the sum of the rounds' costs just above the limit.
    private const double Tolerance = 1e-9;

    /// <summary>The result of a run, or null if it has no evaluation within the budget.</summary>
    /// <param name="run">The run.</param>
    /// <param name="others">The runs that it is compared with. If they have no evaluated round in common, it uses all of its own.</param>
    public RunScore? Score(ScoredRun run, params IEnumerable<ScoredRun> others)
    {
        if (Measure.Goal is { } goal)
            return ScoreCost(goal, run, others);
        if (Measure.IsFinalOnly)
            return run.ValuesOf(Measure.Column) is [.., { } last] ? new(run, last, run.Rounds) { Rounds = [run.Rounds] } : null;
        if (Kind != RunResultKind.Last && others.Append(run).Any(one => one.IsEstimated(Measure)))
            return (this with { Kind = RunResultKind.Last }).Score(run, others);
        var own = Scored(run);
        ScoredRun[] sparser = [.. others.Where(other => !run.HasScheduleOf(other) && Scored(other).Length > 0)];
        Evaluation[] common = [.. own.Where(point => !sparser.Any(other => other.Skips(point, Measure, Budget)))];
        var points = common.Length > 0 ? common : own;
        if (points.Length == 0)
            return null;

        var end = points[^1].Spent;
        if (Kind == RunResultKind.Last)
            points = points[^1..];
        else if (Kind == RunResultKind.Best)
            points = SiteCoverage.SelectComplete(run, Measure, points);
        var values = Array.ConvertAll(points, point => point.Value);
        RunScore score = Kind switch
        {
            RunResultKind.Quarter => new(run, Measure.Average(values), points.Average(point => point.Spent)),
            _ => new(run, Measure.Best(values), end),
        };
        return score with { Rounds = Array.ConvertAll(points, point => point.Round) };
    }

    /// <summary>Returns the mean of the last quarter minus that of the third, or null if one of them has no evaluation.</summary>
    public double? MeasureLateGain(ScoredRun run)
    {
        var quarters = ListExact(run)
            .ToLookup(point => Math.Ceiling(4 * point.Spent / (Limit * (1 + Tolerance))), point => (double?)point.Value);
        return quarters[4].Average() - quarters[3].Average();
    }

    // Runs are meant to reach the target at different points, so all have the same position.
    private static RunScore? ScoreCost(Goal goal, ScoredRun run, IEnumerable<ScoredRun> others)
    {
        var reached = run.FindTarget(goal.Metric, goal.Target, others);
        return reached?.FindSpent(goal.Cost) is { } cost ? new(run, cost, Position: 0) { Rounds = [reached.Round] } : null;
    }

    private IEnumerable<Evaluation> ListExact(ScoredRun run) =>
        run.IsEstimated(Measure) ? run.Curve(Measure, Budget).TakeLast(1) : run.Curve(Measure, Budget);

    // If the last quarter has no evaluation, the last one within the budget stands for it.
    private Evaluation[] Scored(ScoredRun run)
    {
        Evaluation[] within = [.. ListExact(run).Where(point => point.Spent <= Limit * (1 + Tolerance))];
        if (Kind != RunResultKind.Quarter)
            return within;
        var late = Array.FindAll(within, point => point.Spent > (1 - ScoredRun.Late) * Limit * (1 + Tolerance));
        return late.Length > 0 ? late : [.. within.TakeLast(1)];
    }
}
