using System.Diagnostics;
using Starling.Runs.Observations;

namespace Starling.Client.Display;

/// <summary>Totals over the rounds of one run.</summary>
internal sealed class RunProgress(PlanView plan)
{
    private const string TaskPrefix = "test_";

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly List<double> _accuracies = [], _losses = [];
    private readonly ChanceLevel _chance = new(plan.ChanceAccuracy, plan.Rounds, plan.Remedy);
    private RoundRecord? _evaluated, _best;

    public PlanView Plan => plan;

    public int Round { get; private set; } = plan.DoneRounds;

    public RoundCost Cost { get; private set; } = RoundCost.Zero;

    public double? TrainLoss { get; private set; }

    public double? TestLoss { get; private set; }

    public double? Accuracy { get; private set; }

    public double? BestAccuracy => _best?.TestAccuracy;

    /// <summary>The last personal accuracy and mean node accuracy, if they are measured.</summary>
    public IReadOnlyList<ClientAccuracy> ClientAccuracies { get; private set; } = [];

    /// <summary>Whether the global model has an untrained part, so that only the clients' own models are shown.</summary>
    public bool OmitsGlobalModel => plan.HasPersonalPart && ClientAccuracies.Any(one => one.Measure == Measure.PersonalAccuracy);

    /// <summary>The last values of a Python task's own metrics, such as <c>dice</c>, sorted by name.</summary>
    public IReadOnlyList<(string Name, double Value)> TaskMetrics { get; private set; } = [];

    /// <summary>The last values of <c>evaluation.metrics</c> and of the balanced accuracy, as text.</summary>
    public IEnumerable<(string Title, string Value)> RequestedMetrics => _evaluated?.Extra is { } values
        ? Measure.SelectRequested(values.Keys).Select(measure => (measure.Title, measure.FormatValue(values[measure.Column])))
        : [];

    /// <summary>The last metrics of the external clients' own models, as text.</summary>
    public IEnumerable<(string Title, string Value)> SiteModelMetrics => SiteColumns.ListPersonalMetrics(_evaluated);

    /// <summary>A warning that arose in the last round, or null.</summary>
    public string? Warning { get; private set; }

    /// <summary>Test accuracy after each evaluated round; where there is none, the training loss.</summary>
    public IReadOnlyList<double> Curve => _accuracies.Count > 0 ? _accuracies : _losses;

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
    public IEnumerable<string> DescribeMetrics() =>
    [
        .. ClientAccuracies.Select(one => $"{one.Measure.Title} {MarkEstimate(one.Measure)}{NumberFormat.Percent(one.Value)}"),
        .. OmitsGlobalModel ? [] : DescribeGlobalModel(),
        NumberFormat.Bytes((long)Cost.SumBytes(plan.IsDecentralised)),
    ];

    /// <summary>Adds a finished round; values that were not evaluated keep their last value.</summary>
    public void Add(RoundRecord round)
    {
        Round = round.Round;
        Cost += round.Cost;
        if (round.TestAccuracy is { } accuracy)
            _accuracies.Add(accuracy);
        if (round.TrainLoss is { } loss)
            _losses.Add(loss);
        if (ClientAccuracy.ReadAll(round).ToArray() is [_, ..] measured)
            ClientAccuracies = measured;
        if (ReadTaskMetrics(round) is [_, ..] metrics)
            TaskMetrics = metrics;
        if ((round.TestLoss ?? round.TestAccuracy) is not null)
            _evaluated = round;
        Warning = round.Round > plan.DoneRounds ? _chance.CheckRound(round) : null;
        TrainLoss = round.TrainLoss ?? TrainLoss;
        TestLoss = round.TestLoss ?? TestLoss;
        Accuracy = round.TestAccuracy ?? Accuracy;
        if (round.TestAccuracy is not null)
            _best = SiteRounds.SelectComplete([_best ?? round, round]).MaxBy(record => record.TestAccuracy);
    }

    private IEnumerable<string> DescribeGlobalModel() =>
    [
        $"accuracy {NumberFormat.Percent(Accuracy)}",
        .. RequestedMetrics.Take(1).Select(metric => $"{metric.Title} {metric.Value}"),
        .. TaskMetrics.Take(1).Select(metric => $"{metric.Name} {NumberFormat.Number(metric.Value)}"),
        $"loss {(TrainLoss is null ? "" : MarkEstimate(Measure.TrainLoss))}{NumberFormat.Number(TrainLoss ?? TestLoss)}",
    ];

    private string MarkEstimate(Measure measure) => Round < plan.Rounds && plan.EstimatedColumns.Contains(measure.Column) ? "≈ " : "";

    // No other extra column has this prefix.
    private static (string Name, double Value)[] ReadTaskMetrics(RoundRecord round)
    {
        var columns = round.Extra?.Where(column => column.Key.StartsWith(TaskPrefix, StringComparison.Ordinal)) ?? [];
        var sorted = columns.OrderBy(column => column.Key, StringComparer.Ordinal);
        return [.. sorted.Select(column => (column.Key[TaskPrefix.Length..], column.Value))];
    }
}
