using System.Numerics;

namespace Starling.Runs.Page;

/// <summary>What the page draws of a run: a value for each round, null where there is none.</summary>
internal sealed record RunCurves
{
    private readonly Dictionary<Budget, double?[]> _spent;

    private RunCurves(Dictionary<Budget, double?[]> spent, double?[] wallSeconds, MetricCurve[] measured)
    {
        _spent = spent;
        Round = spent[Budget.Rounds];
        WallSeconds = wallSeconds;
        Measured = measured;
        Metrics = [.. measured.Where(curve => !_members.Contains(curve.Name))];
    }

    /// <summary>Number of the round, from 1.</summary>
    public double?[] Round { get; }

    /// <summary>Encoded bytes of all messages until then.</summary>
    public double?[] Bytes => _spent[Budget.Bytes];

    /// <summary>Encoded bytes of the uploads until then.</summary>
    public double?[] BytesUp => _spent[Budget.BytesUp];

    /// <summary>Per-sample gradients until then.</summary>
    public double?[] Gradients => _spent[Budget.Gradients];

    /// <summary>Wall time until then, with evaluations.</summary>
    public double?[] WallSeconds { get; }

    /// <summary>Simulated or real time at the end of the round.</summary>
    public double?[] SimulatedSeconds => _spent[Budget.Seconds];

    public double?[] TestAccuracy => ValuesOf("test_accuracy");

    public double?[] TestLoss => ValuesOf("test_loss");

    public double?[] TrainLoss => ValuesOf("train_loss");

    public double?[] ConsensusDistance => ValuesOf("consensus_distance");

    /// <summary>Rounds in a stretch of <see cref="Thin"/>, a power of two; 1 where no round was left out.</summary>
    public int Step { get; private init; } = 1;

    /// <summary>Stretches of a curve that is alone: of most charts, each is two pixels wide.</summary>
    public const int Stretches = 250;

    private const int BytesOfNumber = 16;

    // The curves that are members of the JSON; all others are among its metrics.
    private static readonly string[] _members = ["test_accuracy", "test_loss", "train_loss", "consensus_distance"];

    /// <summary>What the experiment asked for beside these, and ε.</summary>
    public IReadOnlyList<MetricCurve> Metrics { get; }

    /// <summary>All curves, with those that are members first.</summary>
    internal MetricCurve[] Measured { get; }

    /// <summary>Memory that the curves take.</summary>
    internal long MemoryBytes => Round.LongLength * BytesOfNumber * (1 + _spent.Count + Measured.Length);

    /// <summary>The curves of a run without rounds.</summary>
    public static RunCurves None { get; } = From([], isDecentralised: false);

    /// <summary>Reads a metrics.csv.</summary>
    /// <param name="path">The file.</param>
    /// <param name="isDecentralised">Whether there is no server.</param>
    /// <exception cref="InputException">It is none.</exception>
    public static RunCurves Read(string path, bool isDecentralised) =>
        OfColumns(RunColumns.Read(path, MetricCurve.IsDrawn), isDecentralised);

    public static RunCurves From(ScoredRun run) => OfColumns(run.Columns, Configuration.IsDecentralised(run.ExperimentText));

    /// <summary>The curves of some rounds, the first of a run.</summary>
    /// <param name="records">The rounds.</param>
    /// <param name="isDecentralised">Whether there is no server.</param>
    public static RunCurves From(IReadOnlyList<RoundRecord> records, bool isDecentralised) =>
        OfColumns(RunColumns.From(records, MetricCurve.IsDrawn), isDecentralised);

    /// <summary>The rounds from a given one on.</summary>
    /// <param name="round">Its number, from 1.</param>
    public RunCurves From(int round)
    {
        var first = Array.FindIndex(Round, number => number >= round);
        return first < 0 ? None : first == 0 ? this : Select([.. Enumerable.Range(first, Round.Length - first)]);
    }

    /// <summary>
    /// Of each stretch of rounds the lowest, the highest and the last value of each curve. The others are null, and rounds without any are
    /// left out, but for the first and the last.
    /// </summary>
    /// <param name="stretches">Most of them; each has a power of two of rounds.</param>
    public RunCurves Thin(int stretches = Stretches)
    {
        if (Round.Length <= 2 * stretches)
            return this;
        var step = (int)BitOperations.RoundUpToPowerOf2((uint)((Round.Length + stretches - 1) / stretches));
        var isKept = new bool[Round.Length];
        (isKept[0], isKept[^1]) = (true, true);
        var extremes = Array.ConvertAll(Measured, curve => Extremes(curve.Values, step, isKept));
        int[] rounds = [.. Enumerable.Range(0, isKept.Length).Where(i => isKept[i])];
        return Select(rounds, extremes) with { Step = step };
    }

    /// <summary>These rounds and the next ones, whose sums began anew.</summary>
    public RunCurves With(RunCurves next)
    {
        var spent = _spent.Keys.ToDictionary(
            budget => budget, budget => Join(_spent[budget], next._spent[budget], isSum: budget is not (Budget.Rounds or Budget.Seconds)));
        var measured = Measured.Concat(next.Measured).DistinctBy(curve => curve.Name)
            .Select(curve => curve with { Values = Join(ValuesOf(curve.Name), next.ValuesOf(curve.Name), isSum: false) });
        return new(spent, Join(WallSeconds, next.WallSeconds, isSum: true), [.. measured]);

        static double?[] Join(double?[] first, double?[] second, bool isSum) =>
            isSum && first is [.., var total] ? [.. first, .. second.Select(sum => total + sum)] : [.. first, .. second];
    }

    /// <summary>Returns the run as <c>starling compare</c> scores it. The curves must have all of its rounds.</summary>
    public ScoredRun ToScoredRun(Manifest manifest, string experiment) =>
        ScoredRun.From(manifest, experiment, Measured.ToDictionary(curve => curve.Name, curve => curve.Values), _spent);

    /// <summary>The values of a column; null in each round where there are none.</summary>
    /// <param name="column">Its name in metrics.csv.</param>
    public double?[] ValuesOf(string column) =>
        Measured.FirstOrDefault(curve => curve.Name == column)?.Values ?? new double?[Round.Length];

    // Which values of a curve are kept, whose rounds then are, too. So is the first value: a line begins there.
    private bool[] Extremes(double?[] curve, int step, bool[] ofAll)
    {
        var extremes = new bool[curve.Length];
        for (var (i, isFirst) = (0, true); i < curve.Length;)
        {
            var (end, first, low, high, last) = (((((int)Round[i]!.Value - 1) / step) + 1.0) * step, -1, -1, -1, -1);
            do
            {
                if (curve[i] is not { } value)
                    continue;
                first = first < 0 ? i : first;
                low = low < 0 || value < curve[low] ? i : low;
                high = high < 0 || value > curve[high] ? i : high;
                last = i;
            }
            while (++i < curve.Length && Round[i] <= end);

            if (last < 0)
                continue;
            foreach (var kept in (ReadOnlySpan<int>)[isFirst ? first : low, low, high, last])
                extremes[kept] = ofAll[kept] = true;
            isFirst = false;
        }

        return extremes;
    }

    private static RunCurves OfColumns(IReadOnlyDictionary<string, double?[]> columns, bool isDecentralised)
    {
        string[] measured = [.. _members, .. columns.Keys.Where(MetricCurve.IsDrawn)];

        // Every run has this column, but only nodes fill it.
        if (!isDecentralised)
            measured = [.. measured.Where(name => name != Measure.NodeAccuracy.Column)];

        // Microseconds: more digits would only take longer to send.
        var elapsed = 0.0;
        var wallSeconds = columns["wall_seconds"].Zip(columns["evaluation_seconds"], (work, test) => elapsed += (work ?? 0) + (test ?? 0));
        return new(
            Budgets.Accumulate(name => columns[name], isDecentralised), [.. wallSeconds.Select(sum => Math.Round(sum, 6))],
            [.. measured.Select(name => new MetricCurve(name, MetricCurve.IsShareOf(name), Finite(columns[name])))]);

        // What is infinite or no number has no place in a chart.
        static double?[] Finite(double?[] values) =>
            Array.ConvertAll(values, value => value is { } known && double.IsFinite(known) ? value : null);
    }

    // Of each measured curve all values, or those that are kept of it.
    private RunCurves Select(int[] rounds, bool[][]? kept = null)
    {
        MetricCurve[] curves = [.. Measured.Select((curve, i) => curve with { Values = Of(curve.Values, kept?[i]) })];
        return new(_spent.ToDictionary(axis => axis.Key, axis => Of(axis.Value)), Of(WallSeconds), curves) { Step = Step };

        double?[] Of(double?[] column, bool[]? isKept = null)
        {
            var values = new double?[rounds.Length];
            for (var i = 0; i < values.Length; i++)
                values[i] = isKept?[rounds[i]] == false ? null : column[rounds[i]];
            return values;
        }
    }
}

/// <summary>A column of metrics.csv that is drawn.</summary>
/// <param name="Name">Its name there.</param>
/// <param name="IsShare">Whether its values are shares, shown in per cent.</param>
/// <param name="Values">A value for each round, null where there is none.</param>
internal sealed record MetricCurve(string Name, bool IsShare, double?[] Values)
{
    // ε, staleness, those of secure sums, and what was asked for; what else rounds have of their own is told elsewhere.
    private static readonly HashSet<string> _others =
    [
        .. RoundRecord.Columns.Concat(ExtraColumns.OfEveryRound).Select(column => column.Name)
            .Except([TrainingColumns.Epsilon.Name, "staleness_mean", NetworkColumns.Cut.Name, NetworkColumns.Silent.Name])
            .Except([NetworkColumns.MinPushWeight.Name, Measure.NodeAccuracy.Column, TrainingColumns.ErrorNorm.Name, "alpha"]),
    ];

    /// <summary>Whether a column has a curve besides the members of <see cref="RunCurves"/>.</summary>
    public static bool IsDrawn(string column) => !_others.Contains(column);

    /// <summary>Whether a column's values are shares. Those of a metric of one's own are shown as numbers.</summary>
    public static bool IsShareOf(string name) =>
        name == NetworkColumns.Cut.Name || name == "site_accuracy" || MetricColumns.Find(name).Unit == Unit.Share;
}
