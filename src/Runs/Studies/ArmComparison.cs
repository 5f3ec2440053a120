namespace Starling.Reports.Studies;

/// <summary>How arms are compared.</summary>
internal sealed record ComparisonOptions
{
    /// <summary>Name of the arm that the others are compared with; null: the first one.</summary>
    public string? Baseline { get; init; }

    /// <summary>What all arms may spend alike. The default is rounds.</summary>
    public Budget At { get; init; }

    /// <summary>What stands for a whole run. The default is the mean of the last quarter.</summary>
    public RunResultKind Result { get; init; }

    /// <summary>The accuracy, or loss, that rounds are counted to; null: what the baseline ends with.</summary>
    public double? Target { get; init; }

    /// <summary>Probability of any false claim: 0.05, or less where seeds were added after a look at the table.</summary>
    public double Level { get; init; } = 0.05;
}

/// <summary>Several arms beside a baseline: what each reached, what it took, and whether the difference would stand.</summary>
internal sealed class ArmComparison
{
    private readonly Arm _cheapest;

    /// <summary>Compares arms.</summary>
    /// <param name="arms">At least one, whose runs are all over.</param>
    /// <param name="options">How to compare them.</param>
    /// <exception cref="InputException">Nothing that all have says how good they are, or an option does not fit them.</exception>
    public ArmComparison(IReadOnlyList<Arm> arms, ComparisonOptions options)
    {
        Options = options;
        var baseline = options.Baseline is null ? arms[0] : arms.FirstOrDefault(arm => arm.Name == options.Baseline)
            ?? throw new InputException(
                $"--baseline: unknown arm {options.Baseline}; the arms are {string.Join(", ", arms.Select(arm => arm.Name))}.");
        Arms = [baseline, .. arms.Where(arm => arm != baseline)];
        Seeds = [.. Arms.Select(arm => arm.Runs.Select(run => run.Seed)).Aggregate((some, others) => some.Intersect(others)).Order()];
        Measure = Measure.All.FirstOrDefault(measure => Runs.All(run => run.IsDiverged || run.Has(measure)))
            ?? throw new InputException("These runs have no evaluation metric in common; evaluate them on test samples.");
        if (options.Target is { } wanted && !(wanted > 0 && (wanted <= 1 || !Measure.IsShare)))
        {
            var most = Measure.IsShare ? " and <= 1" : "";
            throw new InputException($"--target: {wanted} is not a valid {Measure.Title}; use a number > 0{most}.");
        }

        _cheapest = CheapestAt(options.At);
        Most = Spent(_cheapest, options.At) ?? 0;
        Target = options.Target ?? DefaultTarget();
        var differences = Differences(options.At, _cheapest);
        Rows = [.. Arms.Select((arm, i) => RowOf(arm, i == 0 ? null : differences[i - 1]))];
    }

    /// <summary>How they were compared.</summary>
    public ComparisonOptions Options { get; }

    /// <summary>The arms, the baseline first.</summary>
    public IReadOnlyList<Arm> Arms { get; }

    /// <summary>The seeds that all arms have; where there are none, each arm stands for itself.</summary>
    public IReadOnlyList<ulong> Seeds { get; }

    /// <summary>What says how good a run is.</summary>
    public Measure Measure { get; }

    /// <summary>The budget: what the arm with the least spent, as the mean over seeds.</summary>
    public double Most { get; }

    /// <summary>What rounds are counted to; null where nothing was measured.</summary>
    public double? Target { get; }

    /// <summary>A row for each arm, the baseline first.</summary>
    public IReadOnlyList<ArmRow> Rows { get; }

    private IEnumerable<StudyRun> Runs => Arms.SelectMany(RunsOf);

    /// <summary>The runs of an arm that count.</summary>
    public IReadOnlyList<StudyRun> RunsOf(Arm arm) =>
        Seeds.Count == 0 ? arm.Runs : [.. arm.Runs.Where(run => Seeds.Contains(run.Seed))];

    /// <summary>What an arm spent, the mean over its runs; null where nobody knows.</summary>
    public double? Spent(Arm arm, Budget budget)
    {
        var totals = RunsOf(arm).Where(run => !run.IsDiverged).Select(run => run.Total(budget)).ToArray();
        return totals.Length == 0 || totals.Contains(null) ? null : totals.Average();
    }

    /// <summary>Compares each arm with the baseline within the budget of an arm.</summary>
    /// <param name="budget">What is spent.</param>
    /// <param name="whose">The arm that spent it: of each seed, its run with that seed.</param>
    /// <returns>Of each arm behind the baseline; null where a run diverged or was not evaluated in the part that counts.</returns>
    public PairedDifference?[] Differences(Budget budget, Arm whose)
    {
        var results = Arms.Select(arm => Results(arm, budget, whose)).ToArray();
        var isPaired = Seeds.Count > 0 && results[0] is not null;
        var compared = Enumerable.Range(1, Arms.Count - 1).Where(i => isPaired && results[i] is not null).ToArray();
        var found = PairedDifference.Of(
            [.. compared.Select(i => results[i]!.Zip(results[0]!, (arm, baseline) => arm - baseline).ToArray())],
            Arms.Count - 1,
            Options.Level);
        return [.. Enumerable.Range(1, Arms.Count - 1).Select(i => Array.IndexOf(compared, i) is >= 0 and var place ? found[place] : null)];
    }

    /// <summary>What a run reached within the common budget, by any definition; null where it was not evaluated there.</summary>
    public double? ResultOf(StudyRun run, RunResultKind kind) =>
        run.Result(Measure, kind, Options.At, Limit(Options.At, _cheapest, run.Seed));

    // By ascending seed; null where one is missing.
    private double[]? Results(Arm arm, Budget budget, Arm whose)
    {
        var results = RunsOf(arm).Select(run => run.IsDiverged ? null
            : run.Result(Measure, Options.Result, budget, Limit(budget, whose, run.Seed))).ToArray();
        return results.Contains(null) ? null : [.. results.OfType<double>()];
    }

    private double Limit(Budget budget, Arm whose, ulong seed) =>
        (Seeds.Count > 0 ? whose.Runs.FirstOrDefault(run => run.Seed == seed && !run.IsDiverged)?.Total(budget) : null)
        ?? Spent(whose, budget) ?? 0;

    private Arm CheapestAt(Budget budget)
    {
        var arms = Arms.Where(arm => RunsOf(arm).Any(run => !run.IsDiverged)).ToArray();
        return arms.Length == 0 ? Arms[0]
            : arms.All(arm => Spent(arm, budget) is not null) ? arms.MinBy(arm => Spent(arm, budget))!
            : throw new InputException(Unknown(budget));
    }

    private string Unknown(Budget budget)
    {
        var arm = Arms.First(arm => RunsOf(arm).Any(run => !run.IsDiverged) && Spent(arm, budget) is null);
        return budget == Budget.Seconds
            ? $"--at seconds: {arm.Name} has no simulated time; add a devices section to every experiment."
            : $"--at {budget.ToString().ToLowerInvariant()}: the metrics.csv of {arm.Name} does not record this quantity.";
    }

    // The whole per cent that the baseline ends with; of a loss, two digits.
    private double? DefaultTarget()
    {
        if (Results(Arms[0], Options.At, _cheapest) is not { } results)
            return null;
        var mean = results.Average();
        if (Measure.IsShare)
            return Math.Floor((100 * mean) + 1e-9) / 100;
        var unit = mean > 0 ? PortableMath.Pow(10, Math.Floor(PortableMath.Log10(mean)) - 1) : 1;
        return Math.Round(Math.Ceiling((mean / unit) - 1e-9) * unit, 12);
    }

    // Clients' own models may differ where the common one is the same.
    private bool IsSameAsBaseline(IReadOnlyList<StudyRun> runs) => runs.Zip(RunsOf(Arms[0])).All(pair =>
        pair.First.Manifest.Hashes.Final is { } hash && hash == pair.Second.Manifest.Hashes.Final
        && pair.First.Curve(Measure, Budget.Rounds).SequenceEqual(pair.Second.Curve(Measure, Budget.Rounds)));

    private ArmRow RowOf(Arm arm, PairedDifference? difference)
    {
        var runs = RunsOf(arm);
        var reached = runs.Select(run => Target is { } target ? run.RoundsTo(Measure, target) : double.PositiveInfinity).Order().ToArray();
        return new(arm.Name, runs.Count, runs.Count(run => run.IsDiverged), Results(arm, Options.At, _cheapest), difference)
        {
            IsBaseline = arm == Arms[0],
            IsSame = arm != Arms[0] && Seeds.Count > 0 && IsSameAsBaseline(runs),
            IsLoss = !Measure.IsShare,
            Reached = reached.Count(double.IsFinite),
            RoundsToTarget = (reached[(reached.Length - 1) / 2] + reached[reached.Length / 2]) / 2,
            Bytes = Spent(arm, Budget.Bytes),
            Gradients = Spent(arm, Budget.Gradients),
        };
    }
}

/// <summary>What an arm reached, and what it took.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Seeds">Its runs.</param>
/// <param name="Diverged">How many of them diverged.</param>
/// <param name="Results">The result of each run, by ascending seed; null where one is missing.</param>
/// <param name="Difference">How much more it reached than the baseline; null for the baseline, or where nobody can say.</param>
internal sealed record ArmRow(string Name, int Seeds, int Diverged, double[]? Results, PairedDifference? Difference)
{
    /// <summary>Whether the others are compared with it.</summary>
    public required bool IsBaseline { get; init; }

    /// <summary>Whether it ended in the same bits as the baseline with every seed.</summary>
    public required bool IsSame { get; init; }

    /// <summary>Whether less is better.</summary>
    public required bool IsLoss { get; init; }

    /// <summary>How many runs reached the target.</summary>
    public required int Reached { get; init; }

    /// <summary>Median of the first evaluated round that reached it, a miss being infinite.</summary>
    public required double RoundsToTarget { get; init; }

    /// <summary>Encoded bytes of a run, the mean over seeds; null where nobody knows.</summary>
    public required double? Bytes { get; init; }

    /// <summary>Gradients of single samples, the mean over seeds; null where nobody knows.</summary>
    public required double? Gradients { get; init; }

    /// <summary>Mean result over the seeds.</summary>
    public double? Mean => Results?.Average();

    /// <summary>Standard deviation over the seeds.</summary>
    public double Deviation => Results is null ? 0 : PairedDifference.DeviationOf(Results);

    /// <summary>baseline, same, better, worse or open; empty where one seed, or equal differences, say nothing.</summary>
    public string Verdict => IsBaseline ? "baseline" : IsSame ? "same" : VerdictOn(Difference);

    /// <summary>What a difference says.</summary>
    public string VerdictOn(PairedDifference? difference) => difference switch
    {
        null or { HalfWidth: null } => "",
        { Low: > 0 } => IsLoss ? "worse" : "better",
        { High: < 0 } => IsLoss ? "better" : "worse",
        _ => "open",
    };
}
