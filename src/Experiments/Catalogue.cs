using System.Diagnostics;

namespace Starling.Experiments;

/// <summary>
/// Everything that an experiment file may name by a word. Immutable; a program with kinds of its own makes another:
/// <c>Catalogue.BuiltIn with { Compressors = [.. Catalogue.BuiltIn.Compressors, Half.Kind] }</c>.
/// </summary>
public sealed record Catalogue
{
    /// <summary>What comes with Starling.</summary>
    public static Catalogue BuiltIn { get; } = new();

    /// <summary>The user's program that has added to it; null: none has.</summary>
    public ProgramSource? Program { get; init; }

    /// <summary>Section <c>algorithm</c>.</summary>
    public IReadOnlyList<AlgorithmEntry> Algorithms { get; init; } = AlgorithmCatalogue.All;

    /// <summary>Sections <c>compression.up</c> and <c>compression.down</c>; made for a model.</summary>
    public IReadOnlyList<Kind<ICompressor, ParameterLayout>> Compressors { get; init; } =
        [Identity.Kind, TopK.Kind, RandK.Kind, ScaledSign.Kind, Qsgd.Kind, NaturalRounding.Kind];

    /// <summary>Section <c>participation</c>.</summary>
    public IReadOnlyList<Kind<IParticipation, Population>> Participation { get; init; } =
    [
        FullParticipation.Kind, UniformParticipation.Kind, BernoulliParticipation.Kind, MarkovParticipation.Kind, CyclicParticipation.Kind,
        TraceFile.Kind, DifficultyParticipation.Kind, WalkParticipation.Kind,
    ];

    /// <summary>Section <c>aggregation</c>.</summary>
    public IReadOnlyList<Kind<IAggregator, Problem>> Aggregators { get; init; } =
        [Mean.Kind, Median.Kind, TrimmedMean.Kind, Krum.Kind, Krum.Multi, GeometricMedian.Kind, CentredClipping.Kind];

    /// <summary>Section <c>attack</c>.</summary>
    public IReadOnlyList<Kind<AttackRule, Problem>> Attacks { get; init; } = AttackRule.Kinds;

    /// <summary>Section <c>topology</c>.</summary>
    public IReadOnlyList<Kind<MixingSchedule, Nodes>> Topologies { get; init; } =
    [
        FixedGraphs.Ring, FixedGraphs.Grid, FixedGraphs.Torus, FixedGraphs.Exponential, FixedGraphs.OnePeerExponential, Pairs.Kind,
        FixedGraphs.Complete, FixedGraphs.Star, RandomGraphs.RandomRegular, RandomGraphs.ErdosRenyi, RandomGraphs.SmallWorld,
        GraphFiles.Edges, GraphFiles.Matrix,
    ];

    /// <summary>Section <c>data</c>.</summary>
    public IReadOnlyList<Kind<SourceData, DataTask>> Sources { get; init; } =
    [
        DigitsSource.Kind, IdxSource.FashionMnist, IdxSource.Mnist, CifarSource.Ten, CifarSource.Hundred, CsvSource.Kind, NpzSource.Kind,
        FederatedNpzSource.Kind, LibsvmSource.Kind, ParquetSource.Kind, ImagesSource.Kind, LeafSource.Kind,
        TextSource.Kind, SvhnSource.Kind, EmnistSource.Kind, SyntheticSource.Kind, ExternalSource.Kind,
    ];

    /// <summary>Section <c>data.partition</c>.</summary>
    public IReadOnlyList<Kind<ClientPartition, Pool>> Partitions { get; init; } =
    [
        IidPartition.Kind, DirichletPartition.Kind, DirichletPerClientPartition.Kind, PathologicalPartition.Kind, ShardPartition.Kind,
        QuantityDirichletPartition.Kind, QuantitySkewPartition.Kind, FeatureNoisePartition.Kind, DrawnPartition.Kind, FilePartition.Kind,
        ColumnPartition.Kind, ContiguousPartition.Kind,
    ];

    /// <summary>Section <c>model</c>.</summary>
    public IReadOnlyList<ModelKind> Models { get; init; } =
    [
        DenseModel.Linear, DenseModel.Mlp, CnnModel.Kind, CnnModel.LeNet5, ResNetModel.Kind, CharLstmModel.Kind, GptModel.Kind,
        TorchScriptModel.Kind, GameModel.Kind, SubspaceModel.Kind, ExternalModel.Kind,
    ];

    /// <summary>Key <c>model.regulariser</c>.</summary>
    public IReadOnlyList<Kind<Regulariser?, ParameterLayout>> Regularisers { get; init; } = Regulariser.Kinds;

    /// <summary>Section <c>devices</c>.</summary>
    public IReadOnlyList<Kind<DeviceTimes, Population>> Devices { get; init; } = DeviceTimes.Kinds;

    /// <summary>Section <c>network</c>.</summary>
    public IReadOnlyList<Kind<NetworkTimes, NetworkTask>> Networks { get; init; } = NetworkTimes.Kinds;

    /// <summary>Section <c>availability</c>.</summary>
    public IReadOnlyList<Kind<Availability, Population>> Availabilities { get; init; } = Availability.Kinds;

    /// <summary>Section <c>schedule</c>.</summary>
    public IReadOnlyList<Kind<ISchedule, ScheduleTask>> Schedules { get; init; } = ScheduleKinds.All;

    /// <summary>Key <c>schedule.staleness</c>.</summary>
    public IReadOnlyList<Kind<Damping, Population>> Staleness { get; init; } = Timing.Schedules.Staleness.Kinds;

    /// <summary>Key <c>evaluation.metrics</c>; their columns stand in this order.</summary>
    public IReadOnlyList<Metric> Metrics { get; init; } =
    [
        TestMetrics.Precision, TestMetrics.Recall, TestMetrics.F1, TestMetrics.Auc, TestMetrics.Rmse, TestMetrics.Mae, TestMetrics.R2,
        TestMetrics.Perplexity,
    ];
}

/// <summary>A user's program that calls the command line.</summary>
/// <param name="Name">Name of its file.</param>
/// <param name="Path">Full path of the file.</param>
/// <param name="Sha256">What the file hashes to, lower-case hexadecimal.</param>
public sealed record ProgramSource(string Name, string Path, string Sha256)
{
    /// <summary>Files that it reads code from, relative to its folder. The default is none.</summary>
    internal IReadOnlyList<string> Imports { get; init; } = [];

    /// <summary>Says what went wrong in the program, and in which line.</summary>
    /// <param name="failure">An exception that is no fault of an experiment.</param>
    /// <returns>Null where the program had no part in it.</returns>
    public string? Explain(Exception failure)
    {
        var frame = failure is StarlingException ? null
            : new StackTrace(failure, fNeedFileInfo: true).GetFrames().FirstOrDefault(frame => frame.GetFileName() == Path);
        return frame is null ? null : $"{Path}:{frame.GetFileLineNumber()}: {failure.GetType().Name}: {failure.Message}";
    }
}
