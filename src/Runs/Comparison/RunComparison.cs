using Starling.Reports.Studies;

namespace Starling.Reports.Comparison;

/// <summary>Compares runs: a table with one row per run, and curves over rounds, bytes and simulated time.</summary>
public sealed class RunComparison
{
    private readonly IReadOnlyList<Chart> _charts;

    private RunComparison(IReadOnlyList<ComparedRun> runs, double? target)
    {
        var labels = RunLabels.Of(runs);
        Runs = runs;
        (Target, TargetLoss) = AreOfText(runs) ? (null, target ?? CommonLoss(runs)) : (target ?? CommonAccuracy(runs), (double?)null);
        Rows = [.. runs.Select((run, i) => ComparisonRow.Of(labels[i], run, Target, TargetLoss))];
        _charts = new ComparisonCharts([.. runs.Select((run, i) => (labels[i], run))]).All();
    }

    /// <summary>The runs, in the order given.</summary>
    public IReadOnlyList<ComparedRun> Runs { get; }

    /// <summary>The target test accuracy for counting rounds and bytes, 0 to 1; null if none was measured, and for text.</summary>
    public double? Target { get; }

    /// <summary>The target test loss, which replaces the accuracy if all runs train language models; otherwise null.</summary>
    internal double? TargetLoss { get; }

    /// <summary>One row per run.</summary>
    public IReadOnlyList<ComparisonRow> Rows { get; }

    /// <summary>Headings of <see cref="Table"/>.</summary>
    public IReadOnlyList<string> Columns
    {
        get
        {
            var target = Target is { } accuracy ? $"{SignificantDigits.Of(100 * accuracy, 12)} %"
                : TargetLoss is { } loss ? $"test loss {SignificantDigits.Of(loss, 12)}"
                : "target";
            return
            [
                "run", "rounds", "final accuracy", "best accuracy", "final training loss", "bytes",
                $"rounds to {target}", $"bytes to {target}", .. HasTimes ? [$"simulated time to {target}"] : (string[])[],
            ];
        }
    }

    private bool HasTimes => Runs.Any(run => run.Records[^1].SimulatedSeconds is not null);

    /// <summary>The formatted rows, with one cell for each of <see cref="Columns"/>.</summary>
    public IEnumerable<IReadOnlyList<string>> Table => Rows.Select(row => row.Cells(HasTimes));

    /// <summary><see cref="Table"/> as text, a line for each run.</summary>
    public override string ToString()
    {
        IReadOnlyList<string>[] lines = [Columns, .. Table];
        var widths = Columns.Select((_, column) => lines.Max(line => line[column].Length)).ToArray();
        var rows = lines.Select(line => string.Join("  ", line.Zip(widths, (cell, width) => cell.PadRight(width))).TrimEnd());
        return string.Join(Environment.NewLine, Note is null ? rows : rows.Append(Note));
    }

    /// <summary>A footnote for <see cref="Table"/>, or null.</summary>
    public string? Note => Rows.All(row => row.IsExact) ? null
        : "≤ marks an upper bound: the run was not evaluated in the preceding rounds and may have reached the target earlier.";

    /// <summary>Reads run directories; an incomplete run is compared by the rounds it has.</summary>
    /// <param name="directories">Run directories, at least one.</param>
    /// <param name="target">
    /// The target test accuracy for counting rounds and bytes, above 0 and at most 1; null uses the highest whole percentage that every run
    /// reached. If all runs use text data, a test loss above 0.
    /// </param>
    /// <param name="catalogue">The types that their experiment files may name; null uses the built-in catalogue.</param>
    /// <exception cref="InputException">A directory contains no run. There is one message per directory.</exception>
    public static RunComparison Load(IReadOnlyList<string> directories, double? target = null, Catalogue? catalogue = null) =>
        Load(directories, target, catalogue, "compare");

    /// <summary>As <see cref="Load(IReadOnlyList{string}, double?, Catalogue?)"/>, for any command, which messages name.</summary>
    internal static RunComparison Load(IReadOnlyList<string> directories, double? target, Catalogue? catalogue, string command)
    {
        var (runs, faults) = (new List<ComparedRun>(), new List<string>());
        // `runs/*/*` names the experiments of MLflow's store, too.
        string[] named = [.. directories.Where(directory => !File.Exists(Path.Combine(directory, "meta.yaml")))];
        foreach (var directory in named.Length > 0 ? named : directories)
        {
            try
            {
                runs.Add(ComparedRun.Read(directory, command, catalogue));
            }
            catch (InputException e)
            {
                faults.AddRange(e.Faults);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                faults.Add($"{directory}: this run cannot be read: {e.Message}");
            }
        }

        faults.AddRange(runs.GroupBy(run => run.Directory).Where(same => same.Count() > 1)
            .Select(same => $"{same.Key}: this run is listed twice; list each run once."));
        if (AreOfText(runs) && target is <= 0 or double.PositiveInfinity or double.NaN)
            faults.Add($"target: {target} is not a valid test loss; use a number > 0.");
        if (!AreOfText(runs) && target is <= 0 or > 1 or double.NaN)
            faults.Add($"target: {target} is not a valid accuracy; use a number > 0 and <= 1.");
        return faults.Count == 0 ? new(runs, target) : throw new InputException([.. faults]);
    }

    /// <summary>Writes the table and curves as a self-contained HTML page.</summary>
    public void WriteHtml(string path) => WriteHtml(path, CompareArms());

    /// <summary>The same with a comparison of its experiments that has been made.</summary>
    internal void WriteHtml(string path, ComparedArms? comparison) => new ReportPage(
        "Comparison", string.Join(" · ", Rows.Select(row => row.Label)), [.. Runs.Select((run, i) => Reported(run, $"{i}"))])
    {
        Comparison = comparison,
        Static = Html.Charts(_charts),
        Below = Html.Section("Results", Html.Table(Columns, Table) + (Note is { } note ? Html.Paragraph(note) : ""))
            + Html.Section("Runs", Html.Facts(Rows.Zip(Runs, (row, run) => (row.Label, run.Directory)))),
    }.Write(path);

    /// <summary>Writes the curves as one SVG file.</summary>
    public void WriteSvg(string path) => Figure.Write(path, _charts);

    private static bool AreOfText(IReadOnlyList<ComparedRun> runs) =>
        runs.Count > 0 && runs.All(run => run.Experiment.Data.Source == Training.Data.Sources.TextSource.Name);

    // The lowest hundredth that every run reached.
    private static double? CommonLoss(IReadOnlyList<ComparedRun> runs) =>
        runs.Max(run => run.Records.Min(record => record.TestLoss)) is { } loss ? Math.Ceiling(100 * loss) / 100 : null;

    // Null where no run is over, or the runs have nothing in common that says how good they are.
    private ComparedArms? CompareArms()
    {
        try
        {
            return ComparedArms.Of([.. Runs.Select(run => StudyRun.Read(run.Directory))]);
        }
        catch (InputException)
        {
            return null;
        }
    }

    // The more runs, the fewer points of each: the file is to be mailed.
    private ReportedRun Reported(ComparedRun run, string id)
    {
        var (text, curves) = (File.ReadAllText(new RunFolder(run.Directory).Experiment), RunCurves.Of(run.Records, run.IsDecentralised));
        var state = Manifest.Read(new RunFolder(run.Directory).Manifest).Status;
        return new(ListedRun.Of(id, run.Id, state, text, curves), curves.Thin(Math.Clamp(600 / Runs.Count, 30, RunCurves.Stretches)), null);
    }

    private static double? CommonAccuracy(IReadOnlyList<ComparedRun> runs) =>
        runs.Min(run => run.Records.Max(r => r.TestAccuracy)) is { } common ? Math.Floor((100 * common) + 1e-9) / 100 : null;
}

/// <summary>Training loss and test accuracy of several runs against rounds, bytes and simulated time.</summary>
/// <param name="runs">Each run with its label.</param>
internal sealed class ComparisonCharts(IReadOnlyList<(string Label, ComparedRun Run)> runs)
{
    /// <summary>The charts that have something to show.</summary>
    public IReadOnlyList<Chart> All()
    {
        Chart[] charts =
        [
            .. Pair("rounds", Quantity.Rounds, Rounds),
            .. Pair("bytes", new("all messages", Unit.Bytes), Bytes),
            .. Pair("simulated time", new("", Unit.Seconds), Times),
            new("Consensus distance", Quantity.Rounds, Quantity.Loss, Curves(Rounds, r => r.ConsensusDistance)),
        ];
        return [.. charts.Where(chart => !chart.IsEmpty)];
    }

    private static IEnumerable<double> Rounds(ComparedRun run) => run.Records.Select(r => (double)r.Round);

    private static IEnumerable<double> Bytes(ComparedRun run) =>
        RunCharts.Running(run.Records, r => r.BytesOfAll(run.IsDecentralised)).Select(point => point.Y!.Value);

    // Points without a time are left out.
    private static IEnumerable<double> Times(ComparedRun run) => run.Records.Select(r => (double?)r.SimulatedSeconds ?? double.NaN);

    private Chart[] Pair(string over, Quantity x, Func<ComparedRun, IEnumerable<double>> abscissae) =>
    [
        new($"Training loss over {over}", x, Quantity.Loss, Curves(abscissae, r => r.TrainLoss)),
        new($"Test accuracy over {over}", x, Quantity.Accuracy, Curves(abscissae, r => r.TestAccuracy)),
    ];

    // A run without values keeps its place, so that a colour means the same run in every chart.
    private Series[] Curves(Func<ComparedRun, IEnumerable<double>> abscissae, Func<RoundRecord, double?> value) =>
        [.. runs.Select(one => Series.Of(one.Label, abscissae(one.Run).Zip(one.Run.Records.Select(value))))];
}

/// <summary>The shortest labels that tell runs apart.</summary>
internal static class RunLabels
{
    // From short to long; the directory is always different.
    private static readonly Func<ComparedRun, string>[] _forms =
    [
        run => run.Experiment.Name,
        run => $"{run.Experiment.Name} {run.Experiment.Algorithm.Name}",
        run => $"{run.Experiment.Name} seed {run.Experiment.Seed}",
        run => $"{run.Experiment.Name} {run.Experiment.Algorithm.Name} seed {run.Experiment.Seed}",
    ];

    // More of them make no label.
    private const int MostKeys = 3;

    /// <summary>
    /// A label for each run: its name, and behind it, where several runs have the name, algorithm, seed, what else differs, or the id.
    /// </summary>
    public static IReadOnlyList<string> Of(IReadOnlyList<ComparedRun> runs)
    {
        var labels = runs.GroupBy(run => run.Experiment.Name).Select(group => group.ToArray())
            .SelectMany(group => group.Zip(Labels(group).First(labels => labels.Distinct().Count() == group.Length)))
            .ToDictionary(pair => pair.First.Directory, pair => pair.Second);
        return [.. runs.Select(run => labels[run.Directory])];
    }

    private static IEnumerable<string[]> Labels(ComparedRun[] group)
    {
        foreach (var form in _forms)
            yield return Array.ConvertAll(group, run => form(run));
        yield return Differences(group);
        yield return Array.ConvertAll(group, run => $"{run.Experiment.Name} {run.Id}");
        yield return Array.ConvertAll(group, run => run.Directory);
    }

    // Name, and the keys whose values differ, as in "study fedprox mu 0.1 seed 1"; where files are written to makes no difference.
    private static string[] Differences(ComparedRun[] group)
    {
        var files = Array.ConvertAll(group, run =>
            Configuration.Of(File.ReadAllText(new RunFolder(run.Directory).Experiment)).ToDictionary(key => key.Name, key => key.Value));
        string[] keys =
        [
            .. Configuration.Contrasting(files).Except(["algorithm.name", "seed", "parallelism", "data.sha256"])
                .Where(key => !key.StartsWith("output.", StringComparison.Ordinal)),
        ];
        var (algorithms, seeds) = (Differ(run => run.Experiment.Algorithm.Name), Differ(run => run.Experiment.Seed));
        return keys.Length > MostKeys ? new string[group.Length] : [.. group.Zip(files, (run, file) => string.Join(' ',
        [
            run.Experiment.Name,
            .. algorithms ? [run.Experiment.Algorithm.Name] : (string[])[],
            .. keys.Where(file.ContainsKey).Select(key => $"{key.Split('.')[^1]} {file[key]}"),
            .. seeds ? [$"seed {run.Experiment.Seed}"] : (string[])[],
        ]))];

        bool Differ<T>(Func<ComparedRun, T> of) => group.Select(of).Distinct().Count() > 1;
    }
}

/// <summary>The results and costs of a run. A value is null if it was not measured or the target was not reached.</summary>
/// <param name="Label">The run's label.</param>
/// <param name="Rounds">Rounds finished.</param>
/// <param name="FinalAccuracy">Last test accuracy, 0 to 1.</param>
/// <param name="BestAccuracy">Highest test accuracy, 0 to 1.</param>
/// <param name="FinalTrainLoss">Last training loss.</param>
/// <param name="Bytes">Encoded bytes of all rounds, up and down.</param>
/// <param name="RoundsToTarget">First evaluated round at which the target was reached.</param>
/// <param name="BytesToTarget">Bytes up and down until then.</param>
/// <param name="SecondsToTarget">Simulated seconds until then.</param>
public sealed record ComparisonRow(
    string Label,
    int Rounds,
    double? FinalAccuracy,
    double? BestAccuracy,
    double? FinalTrainLoss,
    long Bytes,
    int? RoundsToTarget,
    long? BytesToTarget,
    double? SecondsToTarget)
{
    /// <summary>
    /// The last evaluated round before <see cref="RoundsToTarget"/>, 0 where there is none: the target was reached after it. Null where it
    /// was not reached.
    /// </summary>
    public int? LastRoundBelow { get; init; }

    /// <summary>Whether the target was reached in the round in which it was first seen, and not before.</summary>
    internal bool IsExact => RoundsToTarget is null || RoundsToTarget == LastRoundBelow + 1;

    /// <summary>The row as texts, in the order of <see cref="RunComparison.Columns"/>.</summary>
    /// <param name="withTimes">Whether there is a column of simulated time.</param>
    internal IReadOnlyList<string> Cells(bool withTimes) =>
    [
        Label,
        Rounds.ToString(CultureInfo.InvariantCulture),
        PageNumbers.Percent(FinalAccuracy),
        PageNumbers.Percent(BestAccuracy),
        PageNumbers.Number(FinalTrainLoss),
        PageNumbers.Bytes(Bytes),
        AtMost(PageNumbers.Count(RoundsToTarget)),
        AtMost(PageNumbers.Bytes(BytesToTarget)),
        .. withTimes ? [SecondsToTarget is null ? PageNumbers.Seconds(null) : AtMost(PageNumbers.Seconds(SecondsToTarget))] : (string[])[],
    ];

    /// <param name="label">Its label.</param>
    /// <param name="run">The run.</param>
    /// <param name="target">Test accuracy to reach, or null for none.</param>
    /// <param name="loss">Test loss to reach, or null for none.</param>
    internal static ComparisonRow Of(string label, ComparedRun run, double? target, double? loss = null)
    {
        var records = run.Records;
        var reached = records.FirstOrDefault(r => r.TestAccuracy >= target || r.TestLoss <= loss);
        return new(
            label,
            records[^1].Round,
            records.LastOrDefault(r => r.TestAccuracy is not null)?.TestAccuracy,
            records.Max(r => r.TestAccuracy),
            records.LastOrDefault(r => r.TrainLoss is not null)?.TrainLoss,
            BytesUntil(run, records[^1].Round),
            reached?.Round,
            reached is null ? null : BytesUntil(run, reached.Round),
            (double?)reached?.SimulatedSeconds)
        {
            LastRoundBelow = reached is null ? null
                : records.LastOrDefault(r => r.Round < reached.Round && r.TestAccuracy is not null)?.Round ?? 0,
        };
    }

    private static long BytesUntil(ComparedRun run, int round) =>
        run.Records.TakeWhile(r => r.Round <= round).Sum(r => r.BytesOfAll(run.IsDecentralised));

    private string AtMost(string text) => IsExact ? text : $"≤ {text}";
}

/// <summary>A run that is compared with others.</summary>
/// <param name="Directory">Full path of the run directory.</param>
/// <param name="Experiment">The experiment as resolved.</param>
/// <param name="Records">Its rounds, at least one.</param>
public sealed record ComparedRun(string Directory, Experiment Experiment, IReadOnlyList<RoundRecord> Records)
{
    /// <summary>Name of the run directory.</summary>
    public string Id => Path.GetFileName(Directory);

    /// <summary>Whether there is no server.</summary>
    internal bool IsDecentralised => Experiment.IsDecentralised;

    /// <summary>Reads a run directory, complete or not.</summary>
    /// <exception cref="InputException">It holds no run, or a run without rounds.</exception>
    internal static ComparedRun Read(string directory, string command, Catalogue? catalogue)
    {
        var folder = new RunFolder(Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory)));
        _ = Manifest.Read(folder.Manifest);
        var experiment = RunProgram.Read(folder, command, catalogue);
        var run = new ComparedRun(folder.Path, experiment, MetricsCsv.Read(folder.Metrics));
        return run.Records.Count > 0
            ? run
            : throw new InputException($"{directory}: this run has no completed round; resume it with `starling resume {directory}`.");
    }
}
