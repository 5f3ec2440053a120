using System.Text.Json;
using static Starling.Algorithms.Compatibility.Rule;

namespace Starling.Experiments.Compatibility;

/// <summary>Maps where an experiment comes from to its <see cref="RunRules"/>. A new experiment has all of them.</summary>
internal static class RunOrigins
{
    /// <summary>The worker version of submissions that record none, and of studies of format 1 to 3.</summary>
    public const int UncheckedWorkers = 2;

    /// <summary>The rules that a resolved file records, with their names in its <c>corrections</c> key.</summary>
    public static IReadOnlyDictionary<Rule, string> CorrectionNames { get; } = Enum.GetValues<Rule>()
        .Where(rule => rule >= DownlinkFeedback)
        .ToDictionary(rule => rule, rule => JsonNamingPolicy.KebabCaseLower.ConvertName(rule.ToString()));

    /// <summary>The corrections that change the metrics of very many runs, but no training. Stored studies must keep their runs.</summary>
    public static Rule[] MetricCorrections { get; } = [LossScores, LossSampling];

    private static RunRules Uncorrected { get; } =
        RunRules.Current.Without([.. CorrectionNames.Keys, Rule.TaskMethods, CompressorChecks, Float32Metrics]);

    public static RunRules ForStoredRun() => KeepStoredChoices(Uncorrected);

    /// <summary>A server must run the text as it is, because it stores only that text.</summary>
    public static RunRules ForSubmission(RunRules rules) => rules.Without(AlignsInputs, ChoosesBackend, CreatesGraphs, TranslatesModules);

    /// <summary>A resolved file may belong to an earlier study, so it gets the corrections of metrics only if it lists them.</summary>
    public static RunRules ForResolvedSubmission(RunRules rules) => rules.Without(MetricCorrections);

    public static RunRules ForStudyBeforeFormat4() => Uncorrected.Without(LaterChecks, CycleGap, Rule.WindowGap, CurrentWorkers);

    /// <summary>Applies what study.json records. The flags are null for a new study.</summary>
    public static RunRules ForStudy(RunRules rules, bool? translatesModules, bool? translatesAllModules, bool? correctsMetrics)
    {
        if (correctsMetrics == false)
            rules = rules.Without(MetricCorrections);
        if (translatesModules == false)
            rules = WithoutGraphs(rules);
        return translatesAllModules == false ? WithFirstGraphs(rules) : rules;
    }

    /// <summary>For a study before format 11, whose runs must all record the spectral gap by one definition.</summary>
    public static RunRules WithPeriodGap(RunRules rules) => rules.Without(Rule.WindowGap);

    /// <summary>For a study or server from before modules were translated, and for a module that is submitted without a graph.</summary>
    public static RunRules WithoutGraphs(RunRules rules) => rules.Without(TranslatesModules);

    /// <summary>For a study or server from before graph format 2.</summary>
    public static RunRules WithFirstGraphs(RunRules rules) => rules.Without(TranslatesAllModules);

    /// <summary>
    /// The server has applied its corrections to a site's configuration. The site cannot tell which version started the experiment, so
    /// its workers report notes and not errors.
    /// </summary>
    public static RunRules ForSite() => Uncorrected.Without(CycleGap, RejectsHiddenState, RepeatsCalls).With(LentModule);

    /// <summary>For a stored run, and for the model of a site, whose server has made these choices.</summary>
    public static RunRules KeepStoredChoices(RunRules rules) => rules
        .Without([LaterChecks, RecordsKeys, AlignsInputs, NotesUnknownInputs, KnownReading, .. RunRules.Reading])
        .Without(NativeResNet, TranslatesModules, ChoosesBackend, PyTorchSemantics);

    public static RunRules WithCurrentReading(RunRules rules) => rules.With([LaterChecks, .. RunRules.Reading]);

    public static RunRules WithPreviousReading(RunRules rules) =>
        WithCurrentReading(rules).Without(Rule.ParquetTimes, ExactFeatures, PortableScalars);

    public static RunRules WithTestFilesInTraining(RunRules rules) => rules.Without(Rule.HeldOutFiles);

    /// <summary>Applies the precision of the metrics that a run's manifest, or the version of its submission, records.</summary>
    public static RunRules WithMetrics(RunRules rules, bool areFloat32) =>
        areFloat32 ? rules.With(Float32Metrics) : rules.Without(Float32Metrics);

    /// <summary>Completes the rules of an origin with what the run has recorded.</summary>
    /// <param name="workerVersion">The version of its Python workers, or null if it has none.</param>
    public static RunRules Complete(RunRules origin, IReadOnlyList<string> corrections, int? workerVersion, bool hasSites)
    {
        var rules = origin.With([.. CorrectionNames.Keys.Where(rule => corrections.Contains(CorrectionNames[rule]))]);

        // Sites create the module themselves, and cannot follow this correction.
        if (hasSites)
            rules = rules.Without(ModuleConstruction);
        (Rule Rule, int Since)[] ofWorkers =
        [
            (SeededWorkers, 2), (RejectsHiddenState, 3), (GpuChecksums, 4), (RepeatsCalls, 5),
            (DistinctBatches, 6), (ReportsServerState, 6),
        ];
        return rules.Without([.. ofWorkers.Where(one => workerVersion < one.Since).Select(one => one.Rule)]);
    }
}
