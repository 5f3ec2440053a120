using Starling.Algorithms.Distributed;
using Starling.Algorithms.Federated;
using Starling.Algorithms.Gossip;

namespace Starling.Experiments.Compatibility.Submissions;

/// <summary>
/// Finds the lowest submission version whose silos run an experiment correctly. It cannot always be the newest, because an earlier silo
/// rejects the external clients of a newer submission, and they would exit during a rolling upgrade.
/// </summary>
/// <param name="hasCode">Whether the submission includes the code of a plug-in.</param>
/// <param name="hasGpuWorkers">Whether Python workers compute its model on GPUs.</param>
internal sealed class SubmissionVersions(RunSetup setup, bool hasCode = false, bool hasGpuWorkers = false)
{
    /// <summary>The newest version that this build reads. Raise it, and add a row, if an earlier silo could misread a feature.</summary>
    public const int Newest = 32;

    /// <summary>The first version that has <see cref="Rule.Float32Metrics"/>.</summary>
    public const int Float32Metrics = 23;

    private readonly Experiment _experiment = setup.Experiment;
    private readonly AlgorithmEntry _algorithm = AlgorithmFacts.EntryOf(setup.Experiment);
    private readonly Kind[] _kinds = PlugInUse.SelectKinds(setup.Experiment, setup.Experiment.Catalogue);

    /// <summary>Returns whether a submission of this version has <see cref="Rule.Float32Metrics"/>. Null is version 1.</summary>
    public static bool HasFloat32Metrics(int? version) => version >= Float32Metrics;

    /// <summary>Returns the version, or null for version 1, which is not written.</summary>
    public int? Choose() => ListRows().Where(row => row.Applies).Max(row => (int?)row.Version);

    private (int Version, bool Applies)[] ListRows() =>
    [
        (2, SetsAny("secure_aggregation")),
        (3, SetsAny("output.trajectory", "output.state") || _algorithm.IsAsynchronous || setup.SelectsByReports),
        (3, _experiment.Evaluation.Personalised && (_algorithm.HasPersonalModels || setup is { HasPersonalPart: true, IsGossip: false })),
        (4, SetsAny("model.buffers") || setup.Architecture.HasBatchNorm),
        (5, SetsAny("data.groups") || UsesAny(HeteroFl.Entry, HeteroFl.Rolex, Ifca.Entry, Oort.Kind, PowerOfChoice.Kind)),
        (6, SetsAny("hierarchy", "topology.directed") || UsesAny(Sgp.Entry, GraphFiles.Sequence)),
        (6, setup.IsGossip && _experiment.Availability is not null),
        (6, _experiment.Topology is { Kind: "matrix" } && setup.Mixing is { IsFixed: false }),
        (7, SetsAny("model.targets", "local.privacy.kind=spider") || UsesAny(Zero.Entry, OptEx.Entry)),
        (7, SetsAny("algorithm.alpha") && UsesAny(FedVarp.Entry)),
        (8, SetsAny("model.cpu_backend") || UsesAny(ResNetModel.WithBatchNorm)),
        (9, hasCode),
        (10, SetsAny("corrections") || _experiment.Model.Init.Word == ResNetModel.TorchvisionInit),
        (10, _experiment.Local is not { Groups: null, DropLast: false, Shuffle: true }),
        (10, _experiment.Local.Optimizer is not null && setup.Problem.Parts is { HasPersonal: true }),
        (10, TaskMethods.GetListed(_experiment) is not null || setup.Data.Train.Task is { IsLater: true }),
        (10, _experiment.Task is { HasLoss: false } or { HasState: true }),
        (10, setup.Architecture.HasOwnTraining && OwnTraining.LaterAlgorithms.Contains(_algorithm.Name)),
        (10, _algorithm.AllReduce is not null && _experiment.UsesCollectives),
        (10, setup.Attack is not null && (!_algorithm.TakesAggregation || _experiment.Bilevel is not null)),
        (10, setup.Attack is not null && _experiment.Algorithm.Options["fragments"] is > 1),
        (10, UsesAny(DFedSam.Entry) && setup.Runtime.Settings is not { Attack: null, Aggregation: null }),
        (10, UsesAny(DFedSam.Entry) && setup.Local is not { Optimizer: null, CountsSteps: false }),
        (11, BackendSetup.FindModuleBackend(_experiment) is not null),
        (12, hasGpuWorkers && _kinds.OfType<ModelKind>().Any(model => model.IsBuiltInGraph)),
        (13, SetsAny("precision")),
        (14, SetsAny("federation.share_model", "data.class_names") || (SetsAny("data.columns") && UsesAny(ExternalSource.Kind))),
        (15, PlugInChecks.ListPythonNames(_kinds).Any() || UsesInPython("extended signature")),
        (15, _experiment.Model.Parts is not null && PlugInChecks.HasPythonAlgorithm(_experiment)),
        (16, setup.Conversions.Count > 0 || (_experiment.Participation.Kind == "oort" && setup.Time is { TakesAll: false })),
        (17, SetsAny("data.header", "data.ignore_columns", "data.categories", "data.missing", "data.relabel", "fitted")),
        (17, SetsAny("model.class_weights", "federation.sites") || (SetsAny("data.label") && UsesAny(ExternalSource.Kind))),
        (17, UsesInPython("f.log", "t.log", "t.samples", "t.model", "init(clients)", "compressor keywords")),
        (17, ListsCorrectionFrom(Rule.HeldOutFiles) || setup.Data.NeedsLaterReader || setup.HasClientWithoutFullBatch),
        (17, SiteStatistics.FindAwaited(_experiment) is not null || setup.SiteMetrics is not null),
        (17, setup is { HasExternalClients: true, Problem.Parts.Layout.Shared.Dim: 0 }),
        (17, _experiment.Metrics.Any(one => one.Name == "balanced_accuracy" || (one.Name == "auc" && setup.Data.Train.Classes > 2))),
        (17, setup.Architecture.Graph is { } file && (file.ReadGraph().Loss is not null || PlugInChecks.HasPythonAlgorithm(_experiment))),
        (18, ListsCorrectionFrom(Rule.ProbabilityOutputs)),
        (19, UsesInPython("message", "sends", "model(copy)", "graphs(label_counts)", "f.label_counts", "f.data")),
        (19, UsesInPython("f.momentum", "f.weight_decay", "f.clip_norm") || (UsesInPython("default client") && !setup.Local.IsPlainSgd)),
        (19, UsesInPython("no means") && _experiment.Algorithm.Options["weighting"] is "samples"),
        (19, UsesInPython("server state") && SetsAny("output.state")),
        (19, UsesInPython("f.model") && UsesInPython("f.batches") && _experiment.Lists(Rule.CountedGradients)),
        (19, ListsCorrectionFrom(Rule.PersonalData) || setup.Mixing is { PreservesAverage: false }),
        (20, SetsAny("evaluation.node_samples")),
        (21, setup.TestBed is not null),
        (22, SetsAny("data.missing_values") || setup.Data.HasLaterLayout),
        (22, setup.Data.ConvertsGrey),
        (22, setup.File.Text.Contains(ProjectPath.Prefix, StringComparison.Ordinal)),
        (Float32Metrics, setup.HasFloat32Metrics),
        (23, UsesInPython("train(terms)")),
        (24, hasGpuWorkers && UsesInPython("device_tensors")),
        (24, _experiment.Compression.Up.ErrorFeedback && UsesInPython("feeds_error_back")),
        (25, _experiment.Local.PartialWork is not null || ListsCorrectionFrom(Rule.LossScores) || setup.Mixing is { HadPlainLoops: true }),
        (25, _experiment.Data.Partition is { Kind: "pathological" or "dirichlet-per-client" } skew && skew.Options["sigma"] is > 0.0),
        (26, _experiment.ListUploadMetrics().Length > 0),
        (27, _experiment.ListLandscapeMetrics().Length > 0),
        (28, SetsAny("output.best") || _experiment.Topology?.Options[NodeMatching.Option.Name] is NodeMatching.ByNames),
        (29, ClientOrder.FindDataOrder(_experiment) is not null),
        (29, NodeMatching.MatchesLoosely(_experiment.Topology?.Options, setup.NodeNames, setup.Data.ClientNames)),
        (30, setup.IsGossip && !_algorithm.KeepsOptimizer && setup.Local.Optimizer?["keep_state"] is true),
        (30, UsesAny(DPsgd.Entry, ChocoSgd.Entry) && setup.Local is not { Optimizer: null, CountsSteps: false }),
        (31, SetsAny(NodePlacement.Key, "evaluation.per_node") || UsesAny(FixedGraphs.Isolated)),
        (31, _experiment.Lists(Rule.ShuffledNodes) || _experiment.ListLandscapeMetrics().Contains(LandscapeMetrics.Dissimilarity)),
        (32, _experiment.Lists(Rule.CompleteRounds)),
    ];

    private bool SetsAny(params string[] keys) => ExperimentFacts.Collect(_experiment).Keys.Overlaps(keys);

    private bool UsesAny(params Kind[] kinds) => kinds.Any(_kinds.Contains);

    private bool UsesInPython(params string[] features) => PlugInChecks.UsesInPython(_experiment, features);

    private bool ListsCorrectionFrom(Rule first) => RunOrigins.CorrectionNames.Keys.Any(rule => rule >= first && _experiment.Lists(rule));
}
