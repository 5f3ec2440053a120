namespace Starling.Runs.Scores;

/// <summary>The value of a measure after a round.</summary>
/// <param name="Round">The round, 1-based.</param>
/// <param name="Spent">The budget that was spent until then.</param>
/// <param name="Value">The value.</param>
internal readonly record struct Evaluation(int Round, double Spent, double Value);

/// <summary>When a run has reached a target.</summary>
/// <param name="Round">The first evaluated round that reached it, 1-based.</param>
/// <param name="LastRoundBelow">The evaluated round before that, or 0 if there is none.</param>
internal sealed record TargetCost(ScoredRun Run, int Round, int LastRoundBelow)
{
    /// <summary>Whether the target cannot have been reached earlier.</summary>
    public bool IsExact => Round == LastRoundBelow + 1;

    /// <summary>Returns what was spent until then, or null if that is unknown.</summary>
    public double? FindSpent(Budget budget) => Run.Spent(budget)[Round - 1];
}

/// <summary>A run as every result sees it: its keys as names and values, and its rounds as columns. It needs no plug-in.</summary>
internal sealed class ScoredRun
{
    /// <summary>Share of the budget whose evaluations make the result of a run.</summary>
    public const double Late = 0.25;

    /// <summary>The topic of the finding that a run has ended at chance level.</summary>
    public const string ChanceTopic = "no_better_than_one_class";

    private readonly Dictionary<string, double?[]> _values;
    private readonly Dictionary<Budget, double?[]> _spent;

    private ScoredRun(
        string folder, Manifest manifest, string experiment, Dictionary<string, double?[]> values,
        Dictionary<Budget, double?[]>? spent = null)
    {
        (Folder, Manifest, ExperimentText, _values) = (folder, manifest, experiment, values);
        IsScoredOnSiteModels = manifest.Sites is not null && SiteColumns.UsePersonalColumns(values);
        Keys = Configuration.ReadKeys(experiment);
        _spent = spent ?? Budgets.Accumulate(ValuesOf, Configuration.IsDecentralised(experiment));
    }

    /// <summary>Full path of the run directory.</summary>
    public string Folder { get; }

    /// <summary>What ran.</summary>
    public Manifest Manifest { get; }

    /// <summary>The text of the resolved experiment file.</summary>
    public string ExperimentText { get; }

    /// <summary>The keys of the resolved experiment file.</summary>
    public IReadOnlyDictionary<string, string> Keys { get; }

    /// <summary>Whether its test metrics are those of the sites' own models, because the global model has an untrained part.</summary>
    public bool IsScoredOnSiteModels { get; }

    /// <summary>The experiment's seed.</summary>
    public ulong Seed => Manifest.Seed;

    /// <summary>Rounds finished.</summary>
    public int Rounds => _values.Values.First().Length;

    /// <summary>Whether a loss or parameter became infinite.</summary>
    public bool IsDiverged => Manifest.Status == "diverged";

    /// <summary>Whether the training or test loss is finite but has exploded.</summary>
    public bool HasExploded => Exploded("train_loss") || Exploded("test_loss");

    /// <summary>Whether the run may end early, at a target accuracy.</summary>
    public bool Stops => Configuration.ValueOf("evaluation.stop_at_accuracy", Keys) != Configuration.Unset;

    /// <summary>What it has recorded.</summary>
    public RunMetrics Metrics => field ??= new([.. _values.Keys.Where(column => MetricColumns.IsEvaluation(column) && IsEvaluated(column))])
    {
        IsText = Keys.GetValueOrDefault("data.source") == Training.Data.Sources.TextSource.Name,
        HasDominantClass = Manifest.HasDominantClass,
        IsDiverged = IsDiverged,
        HasAveragedMetrics = StoredExperiments.HasAveragedMetrics(Manifest.Version),
    };

    /// <summary>All its columns.</summary>
    public IReadOnlyDictionary<string, double?[]> Columns => _values;

    /// <summary>Whether clients keep a part of the model to themselves. A stored manifest may not say.</summary>
    public bool HasPersonalPart => Manifest.HasPersonalPart || Keys.ContainsKey("model.parts.personal")
        || (Manifest.Hashes.Test is null && Configuration.HasPersonalPart(Configuration.Of(ExperimentText)));

    /// <summary>Whether its test metrics are those of a global model whose personal part nobody has trained.</summary>
    public bool HasUntrainedModel => HasPersonalPart && !IsScoredOnSiteModels;

    /// <summary>The entry of its algorithm, or null for a plug-in.</summary>
    public AlgorithmEntry? BuiltInAlgorithm =>
        AlgorithmCatalogue.All.FirstOrDefault(entry => entry.Name == Keys.GetValueOrDefault("algorithm.name"));

    /// <summary>The model that clients use. For an algorithm of a plug-in, only the manifest can tell.</summary>
    public UsedModel UsedModel
    {
        get
        {
            if (Manifest.HasPersonalModels)
                return UsedModel.Personal;
            return BuiltInAlgorithm?.FindUsedModel(ReadCount) ?? UsedModel.Global;

            int ReadCount(string option) => (int)(Configuration.ParseNumber(Configuration.ValueOf($"algorithm.{option}", Keys)) ?? 1);
        }
    }

    /// <summary>Whether the run ended at chance level.</summary>
    public bool HasLearnedNothing =>
        !HasPersonalPart && RunFinding.Classify(Manifest.Observations, Manifest.Findings).Any(IsChanceLevel);

    /// <summary>What the run depended on.</summary>
    public RunInputs Inputs => field ??= RunInputs.Read(new(Folder), Manifest, ExperimentText);

    /// <summary>The evaluation columns that have a value.</summary>
    public IReadOnlyCollection<string> Evaluated => Metrics.Columns;

    /// <summary>Whether the run has come to its end, good or bad.</summary>
    public bool HasEnded => IsDiverged || Manifest.Hashes.Final is not null;

    /// <summary>Whether it trains a Python task, which is both its model and its data source.</summary>
    public bool IsTask => Manifest.Program is not null && Keys.GetValueOrDefault("data.source") == Keys.GetValueOrDefault("model.kind");

    /// <summary>Whether its resolved file lists a correction.</summary>
    public bool Lists(string correction) =>
        Keys.GetValueOrDefault("corrections", "").Split('[', ']', ',', ' ', '"').Contains(correction);

    /// <summary>Reads a run directory.</summary>
    /// <exception cref="InputException">It holds no run, or a damaged one.</exception>
    public static ScoredRun Read(string directory)
    {
        var folder = new RunFolder(Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory)));
        var manifest = Manifest.Read(folder.Manifest);
        if (RunFolder.Lacks(folder.Experiment))
            throw RunFolder.Lacking(folder.Experiment);
        var values = RunColumns.Read(folder.Metrics, isWanted: _ => true);
        RunColumns.AddFairness(values, folder);
        return new(folder.Path, manifest, File.ReadAllText(folder.Experiment), values);
    }

    /// <summary>Makes a run from rounds that are in memory.</summary>
    /// <param name="id">Its directory, or its id on a server.</param>
    /// <param name="experiment">The text of its resolved experiment file.</param>
    public static ScoredRun From(string id, Manifest manifest, string experiment, IReadOnlyList<RoundRecord> records) =>
        new(id, manifest, experiment, RunColumns.From(records, isWanted: _ => true));

    /// <summary>Makes a run from its evaluations and from what it had spent until each round.</summary>
    public static ScoredRun From(
        Manifest manifest, string experiment, Dictionary<string, double?[]> evaluations, Dictionary<Budget, double?[]> spent) =>
        new(manifest.Name, manifest, experiment, evaluations, spent);

    /// <summary>A run that diverged on a server, which writes no manifest for it.</summary>
    public static ScoredRun Diverged(string id, string experiment, IReadOnlyList<RoundRecord> records) =>
        From(id, CreateManifest(id, "diverged", experiment, records.Count), experiment, records);

    /// <summary>Returns a manifest without hashes, for a run on a server that is not complete.</summary>
    public static Manifest CreateManifest(string id, string state, string experiment, int rounds)
    {
        var seed = Configuration.Of(experiment).Where(key => key.Name == "seed").Select(key => key.Value).FirstOrDefault("0");
        return new()
        {
            Name = id,
            Seed = ulong.Parse(seed, CultureInfo.InvariantCulture),
            Status = state,
            Version = "",
            KernelSignature = new("", null),
            Hashes = new("", "", "", "", Final: null),
            Packages = new Dictionary<string, string>(),
            Rounds = rounds,
            WallSeconds = 0,
        };
    }

    /// <summary>Whether something was evaluated, and says how good this run is.</summary>
    public bool Has(Measure measure) => Metrics.Has(measure);

    /// <summary>What the whole run took; null where nobody knows.</summary>
    public double? Total(Budget budget) => _spent[budget].LastOrDefault();

    /// <summary>What was spent until each round; null where it is unknown.</summary>
    public IReadOnlyList<double?> Spent(Budget budget) => _spent[budget];

    /// <summary>The evaluations, and what was spent until each; none where nobody knows that.</summary>
    public IEnumerable<Evaluation> Curve(Measure measure, Budget budget) =>
        from point in _spent[budget].Zip(ReadScores(measure)).Index()
        where point.Item is (not null, not null)
        select new Evaluation(point.Index + 1, point.Item.First!.Value, point.Item.Second!.Value);

    /// <summary>Whether a metric is exact only in the last round.</summary>
    public bool IsEstimated(Measure measure) => Estimates.Cover(EstimatedColumns, measure.ChooseColumn(IsEvaluated));

    /// <summary>Returns the evaluations that none of the other runs skipped, and the last one.</summary>
    public IEnumerable<Evaluation> ListCommonEvaluations(Measure measure, IEnumerable<ScoredRun> others)
    {
        ScoredRun[] sparser = [.. others.Where(other => !HasScheduleOf(other))];
        return Curve(measure, Budget.Rounds)
            .Where(point => point.Round == Rounds || !sparser.Any(other => other.Skips(point, measure, Budget.Rounds)));
    }

    /// <summary>Returns the last value of a metric, or null.</summary>
    public double? FindLast(Measure metric) => Array.FindLast(ReadScores(metric), value => value is not null);

    /// <summary>Returns the best exact value. If external clients measure it, rounds that lack one of them do not count.</summary>
    public double? FindBest(Measure metric) =>
        !IsEstimated(metric) && SiteCoverage.SelectComplete(this, metric, Curve(metric, Budget.Rounds)) is [_, ..] curve
            ? metric.Best(curve.Select(point => point.Value))
            : null;

    /// <summary>Returns when a metric first reached a target, among the <see cref="ListCommonEvaluations"/>, or null.</summary>
    public TargetCost? FindTarget(Measure metric, double? target, params IEnumerable<ScoredRun> others)
    {
        var curve = SiteCoverage.SelectComplete(this, metric, ListCommonEvaluations(metric, others));
        var index = Array.FindIndex(curve, point => target is { } value && metric.Reaches(point.Value, value));
        if (index < 0)
            return null;
        var previousRound = index == 0 ? 0 : curve[index - 1].Round;
        return new(this, curve[index].Round, previousRound);
    }

    /// <summary>Whether <c>evaluation.metrics</c> lists a metric. It may still have no value.</summary>
    public bool Requests(string metric) => Configuration.ListMetrics(Keys).Contains(metric);

    /// <summary>Whether the run has no result: a value was not finite, or the measure is a loss and its loss exploded.</summary>
    public bool DivergesIn(Measure measure) => IsDiverged || (!measure.Metric.IsShare && HasExploded)
        || (!Measure.All.Contains(measure.Metric) && ValuesOf(measure.Column).Any(value => !double.IsFinite(value ?? 0)));

    /// <summary>Whether this run had the round of another run's evaluation at the same cost, but did not evaluate it.</summary>
    public bool Skips(Evaluation other, Measure measure, Budget budget) =>
        other.Round <= Rounds && _spent[budget][other.Round - 1] == other.Spent && ReadScores(measure)[other.Round - 1] is null;

    /// <summary>Whether two runs are evaluated after the same rounds.</summary>
    public bool HasScheduleOf(ScoredRun other) =>
        Rounds == other.Rounds && Configuration.ValueOf("evaluation.every", Keys) == Configuration.ValueOf("evaluation.every", other.Keys);

    // Findings that were stored without a topic have these words.
    private static bool IsChanceLevel(RunFinding finding) => finding.Topic == Topics.Unknown
        ? finding.Text.Contains("no better than always predicting the most frequent class", StringComparison.Ordinal)
        : finding.Topic == ChanceTopic;

    /// <summary>Returns the value of an evaluation column in each round.</summary>
    public double?[] ValuesOf(string column) => _values.GetValueOrDefault(column) ?? new double?[Rounds];

    private string[] EstimatedColumns => field ??= Estimates.ListColumns(ExperimentText);

    private HashSet<string> FilledColumns =>
        field ??= [.. _values.Where(column => column.Value.Any(value => value is not null)).Select(column => column.Key)];

    /// <summary>Returns the value of a metric in each round.</summary>
    public double?[] ReadScores(Measure measure) => ValuesOf(measure.ChooseColumn(IsEvaluated));

    private bool IsEvaluated(string column) => FilledColumns.Contains(column);

    private bool Exploded(string column) =>
        Explosion.Between(Array.Find(_values[column], loss => loss is not null), Array.FindLast(_values[column], loss => loss is not null));
}
