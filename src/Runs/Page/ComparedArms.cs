namespace Starling.Runs.Page;

/// <summary>Which of several experiments is better: the table of <c>starling compare</c>, with its numbers for a drawing.</summary>
/// <param name="Headings">Names of its columns.</param>
/// <param name="Arms">Its rows, the baseline first; none where no run is over.</param>
/// <param name="Notes">What else to know, a sentence each.</param>
/// <param name="Caption">What the numbers are.</param>
internal sealed record ComparedArms(
    IReadOnlyList<string> Headings, IReadOnlyList<ComparedArm> Arms, IReadOnlyList<string> Notes, string Caption)
{
    /// <summary>The keys and recorded values that the experiments can be plotted against.</summary>
    public IReadOnlyList<string> Axes { get; init; } = [];

    /// <summary>The metrics by which they can be compared.</summary>
    public IReadOnlyList<string> Measures { get; init; } = [];

    /// <summary>The costs to the table's target by which they can also be compared, such as rounds_to:0.9.</summary>
    public IReadOnlyList<string> Costs { get; init; } = [];

    /// <summary>The metric by which they were compared; empty if there are no arms.</summary>
    public string Measure { get; init; } = "";

    /// <summary>The seeds on which the arms are compared; empty if they have none in common.</summary>
    public IReadOnlyList<string> Seeds { get; init; } = [];

    /// <summary>The table and figure of a sweep, which take the place of the rows; null if the experiments are not shown as one.</summary>
    public ShownSweep? Sweep { get; init; }

    /// <summary>The figure of a study that is not a sweep, as an SVG file, or null.</summary>
    public string? Figure { get; init; }

    /// <summary>The arm and setting of each run.</summary>
    internal IReadOnlyDictionary<string, string> NamesByFolder { get; private init; } = new Dictionary<string, string>();

    /// <summary>Compares runs, those that differ by their seed alone as one arm.</summary>
    /// <param name="runs">The runs, those of the baseline first.</param>
    /// <param name="view">The choices of the dashboard's menus. If one does not fit the runs, a note says so.</param>
    /// <exception cref="InputException">Nothing that all have says how good they are.</exception>
    public static ComparedArms From(IReadOnlyList<ScoredRun> runs, ComparisonView? view = null)
    {
        var arms = Arm.GroupRuns(runs, out var notes);
        if (arms.Count == 0)
            return new([], [], notes, "");
        ComparedArms compared;
        try
        {
            compared = FromTable((view ?? new()).Compare(arms, notes));
        }
        catch (InputException e) when (view is not null)
        {
            compared = FromTable(new ComparisonView { Names = view.Names }.Compare(arms, [.. e.Faults, .. notes]));
        }

        return compared.AddMenus(arms);
    }

    /// <summary>Shows a study with its own table and figure.</summary>
    public static ComparedArms FromStudy(StudyTable table)
    {
        var compared = FromTable(table).AddMenus([.. table.Results.Select(result => result.Arm)]);
        return table.Comparison.IsSweep ? compared : compared with { Figure = SvgDrawing.ForScreen(table.Figure(), keepsFont: true) };
    }

    public static ComparedArms FromTable(StudyTable table)
    {
        return (table.Comparison.IsSweep ? FromSweep(table) : FromArms(table)) with
        {
            Measure = table.Results[0].Row.Measure.Name,
            Costs = [.. ListCosts(table.Results)],
            Seeds = [.. table.Comparison.Seeds.Select(seed => $"{seed}")],
            NamesByFolder = table.NameRuns(),
        };
    }

    private static IEnumerable<string> ListCosts(IReadOnlyList<ArmResult> results)
    {
        var metric = results[0].Row.Measure.Metric;
        if (results[0].Scores.Target is not { } target || metric.TargetError(target) is not null)
            return [];
        return from cost in Enum.GetValues<Budget>()
               where results.SelectMany(result => result.Arm.Runs).All(run => run.IsDiverged || run.Total(cost) is not null)
               select new Goal(cost, metric, target).Name;
    }

    private ComparedArms AddMenus(IReadOnlyList<Arm> arms)
    {
        var finished = arms.SelectMany(arm => arm.Runs).Where(run => !run.IsDiverged).ToArray();
        var recorded = Scores.Measure.BuiltIn
            .Where(measure => finished.Any(run => run.Evaluated.Contains(measure.Column)))
            .Where(measure => ScoredMeasure.Choose(finished, measure) == measure)
            .Where(measure => finished.All(run => measure.IsScoredBy(run.Evaluated) || UndefinedAuc.Affects(run, measure)))
            .Select(measure => measure.Column);
        return this with { Axes = [.. SweepGrouping.AxesOf(arms)], Measures = [.. recorded] };
    }

    private static ComparedArms FromSweep(StudyTable table)
    {
        var baseline = table.Comparison.Baseline;
        var figure = SvgDrawing.ForScreen(table.Figure(), keepsFont: true);
        return new([], [], table.Notes, table.Caption)
        {
            Sweep = new(new SweepLayout(table.Comparison).ShownBlocks, baseline.Choices, baseline.Name, figure),
        };
    }

    private static ComparedArms FromArms(StudyTable table)
    {
        var layout = new ArmLayout(table.Comparison, table.DescribesTuning);
        return new([.. layout.Headings], [.. table.Results.Select(result => DescribeArm(layout, result))], table.Notes, table.Caption);
    }

    private static ComparedArm DescribeArm(ArmLayout layout, ArmResult result)
    {
        var row = result.Row;
        var arm = new ComparedArm(Arm.GroupOf(result.Arm.Runs[0]), layout.ListShownCells(row), row.Verdict, null, null, null);
        return row.Ratio is { } ratio
            ? arm with { Ratio = new(ratio.Mean, row.DrawnInterval?.Low, row.DrawnInterval?.High) }
            : arm with { Difference = row.Difference?.Mean, Low = row.ShownInterval?.Low, High = row.ShownInterval?.High };
    }
}

/// <summary>The choices of the dashboard's menus. Null selects the default.</summary>
/// <param name="Against">The key or recorded value to plot against, as in <c>compare --vary</c>.</param>
/// <param name="Measure">The metric, as in <c>--measure</c>.</param>
/// <param name="Baseline">The baseline of a sweep or study.</param>
internal sealed record ComparisonView(string? Against = null, string? Measure = null, string? Baseline = null)
{
    /// <summary>The names that the list gives the runs, by their directories. They replace those that depend on the selection.</summary>
    public IReadOnlyDictionary<string, string>? Names { get; init; }

    /// <summary>Compares experiments in this way.</summary>
    /// <exception cref="InputException">A choice does not fit them.</exception>
    public StudyTable Compare(IReadOnlyList<Arm> arms, IReadOnlyList<string> notes)
    {
        var options = new ComparisonOptions { Measure = ParseMeasure() };
        Arm[] named = [.. arms.Select(arm => arm with { Name = Names?.GetValueOrDefault(arm.Runs[0].Folder) ?? arm.Name })];
        return Against is null
            ? new StudyTable(new(named.DistinctBy(arm => arm.Name).Count() == arms.Count ? named : arms, options), notes)
            : new StudyTable(SweepGrouping.Compare(arms, [Against], options with { Baseline = Baseline }), notes);
    }

    /// <summary>Returns the choices as options for the table of a study.</summary>
    /// <exception cref="InputException">They include a key to plot against, or an unknown metric.</exception>
    public ComparisonOptions ToStudyOptions() => Against is null
        ? new() { Measure = ParseMeasure(), Baseline = Baseline }
        : throw new InputException("against: a study is plotted against its own keys; select its runs with run=ID instead.");

    private Measure? ParseMeasure() => Measure is null ? null : Scores.Measure.Parse(Measure);
}

/// <summary>A sweep as the dashboard shows it.</summary>
/// <param name="Blocks">The cells of its table.</param>
/// <param name="Baselines">Everything that can be its baseline.</param>
/// <param name="Baseline">Its baseline.</param>
/// <param name="Figure">Its figure, as an SVG file.</param>
internal sealed record ShownSweep(IReadOnlyList<SweepBlock> Blocks, IReadOnlyList<string> Baselines, string Baseline, string Figure);

/// <summary>A row of the comparison.</summary>
/// <param name="Group">What its runs have as their group.</param>
/// <param name="Cells">Its texts, one for each column.</param>
/// <param name="Verdict">baseline, incomparable, same, better, worse or open; empty where nothing can be said.</param>
/// <param name="Difference">How much more it reached than the baseline, or null.</param>
/// <param name="Low">Lower end of the interval of the difference, or null.</param>
/// <param name="High">Its upper end.</param>
internal sealed record ComparedArm(
    string Group, IReadOnlyList<string> Cells, string Verdict, double? Difference, double? Low, double? High)
{
    /// <summary>Takes the place of the difference if the measure is geometric; otherwise null.</summary>
    public Ratio? Ratio { get; init; }
}
