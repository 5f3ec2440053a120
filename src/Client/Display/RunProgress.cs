using System.Diagnostics;
using Starling.Runs.Observations;

namespace Starling.Client.Display;

/// <summary>Totals over the rounds of one run.</summary>
internal sealed class RunProgress(PlanView plan)
{
    // A shorter run ends before anybody could stop it, and its summary has the finding if it still holds.
    private const double SecondsWorthSaving = 60;

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly ChanceLevel _chance = new(plan.ChanceAccuracy, plan.Rounds, plan.Remedy);

    public PlanView Plan => plan;

    public int Round { get; private set; } = plan.DoneRounds;

    public RoundCost Cost { get; private set; } = RoundCost.Zero;

    /// <summary>The measure and the latest metrics.</summary>
    public RunStanding Standing { get; } = new(plan.Measure, plan.HasPersonalPart);

    /// <summary>A warning that arose in the last round, or null.</summary>
    public string? Warning { get; private set; }

    /// <summary>The time of rounds that a server had finished before they were watched, and that therefore arrived at once.</summary>
    public double ReplayedSeconds { get; set; }

    /// <summary>Rounds per second.</summary>
    public double Rate => (Round - plan.DoneRounds) / Math.Max(_clock.Elapsed.TotalSeconds + ReplayedSeconds, 1e-3);

    /// <summary>Seconds left at this rate; null before the first round.</summary>
    public double? Left => Rate > 0 ? Math.Min((plan.Rounds - Round) / Rate, 1e9) : null;

    public string Speed =>
        Rate >= 1 ? $"{NumberFormat.Fixed(Rate, 1)} rounds/s" : $"{NumberFormat.Fixed(1 / Math.Max(Rate, 1e-9), 1)} s/round";

    /// <summary>How the run stands, in one line.</summary>
    public override string ToString() => $"{string.Join(", ", DescribeMetrics())}, {Speed}, {NumberFormat.Duration(Left)} left";

    /// <summary>Returns the latest metrics and the traffic so far, such as "accuracy 95.5 %".</summary>
    public IEnumerable<string> DescribeMetrics()
    {
        if (Standing.Measure is { } measure)
            yield return Describe(measure.Title, measure, Standing.FindLast(measure));
        foreach (var (other, value) in Standing.ListOfOwnModels().Take(1))
            yield return Describe(other.Title, other, value);
        foreach (var text in Standing.OmitsGlobalModel ? [] : DescribeGlobalModel())
            yield return text;
        yield return NumberFormat.Bytes((long)Cost.SumBytes(plan.IsDecentralised));
    }

    /// <summary>Adds a finished round; values that were not evaluated keep their last value.</summary>
    public void Add(RoundRecord round)
    {
        Round = round.Round;
        Cost += round.Cost;
        Standing.Add(round);
        var warning = round.Round > plan.DoneRounds ? _chance.CheckRound(round) : null;
        Warning = Left >= SecondsWorthSaving ? warning : null;
    }

    private IEnumerable<string> DescribeGlobalModel()
    {
        var measure = Standing.Measure;
        if (Standing.ScoresOwnModels)
        {
            var global = measure!.OfAverage ?? Standing.ListGlobalAccuracy().FirstOrDefault().Measure;
            if (global is not null)
                yield return Describe(Standing.GlobalModelName, global, Standing.FindLast(global));
        }
        else
        {
            foreach (var (other, value) in Standing.ListGlobalAccuracy().Concat(Standing.ListRequested().Take(1)))
                yield return Describe(other.Title, other, value);
            foreach (var (name, value) in Standing.ListTaskMetrics().Take(1))
                yield return $"{name} {NumberFormat.Number(value)}";
        }

        var loss = Standing.FindLast(Measure.TrainLoss) is null ? Measure.TestLoss : Measure.TrainLoss;
        if (loss != measure)
            yield return Describe(measure is { IsLoss: true } ? loss.Title : "loss", loss, Standing.FindLast(loss));
    }

    private string Describe(string title, Measure metric, double? value)
    {
        if (value is not { } known)
            return $"{title} {NumberFormat.Missing}";
        var isEstimate = Round < plan.Rounds && Estimates.Cover(plan.EstimatedColumns, metric.Column);
        return $"{title} {(isEstimate ? "≈ " : "")}{metric.FormatValue(known)}";
    }
}
