namespace Starling.Experiments.Compatibility.Corrections;

/// <summary>The experiments that a correction affects.</summary>
/// <param name="Fault">What is wrong with a run that lacks it, beginning with the key concerned and without a final full stop.</param>
/// <param name="Affects">Whether the two rules differ for an experiment. The answer must not depend on which of them is used.</param>
internal sealed record CorrectionScope(Rule Correction, string Fault, Func<RunSetup, bool> Affects)
{
    /// <summary>In the order in which resolved files list them, so add new ones at the end.</summary>
    public static IReadOnlyList<CorrectionScope> All { get; } =
    [
        new(Rule.DownlinkFeedback,
            "compression.down.error_feedback: the compression error is fed back twice, which can make training diverge",
            setup => setup.Experiment.Compression.Down.ErrorFeedback && setup.Runtime.Settings.Down.Compressor is not null),
        new(Rule.UplinkFeedback,
            "compression.up.error_feedback: the compression error is fed back twice, which can make training diverge",
            setup => BookkeepingSetup.HasRedundantFeedback(setup.Experiment) && setup.Runtime.Settings.Up.Compressor is not null),
        new(Rule.StaleStates,
            "schedule.staleness: the weights also scale the server's mean of the client states, so training misses the optimum",
            setup => BookkeepingSetup.WeighsTrackedChanges(setup.Experiment)),
        new(Rule.TrackerShares,
            "topology: with absent nodes on this asymmetric graph, the trackers lose the mean gradient, so training misses the optimum",
            setup => BookkeepingCheck.TracksOnAsymmetricGraph(setup) && RoundSizes.FindCauseOfAbsence(setup) is not null),
        new(Rule.HonestNodes,
            "attack: the mean model, mean_node_accuracy and consensus_distance include the attackers' models",
            setup => setup is { IsGossip: true, Attack: not null }),
        new(Rule.ShuffledWidths,
            "algorithm.widths: a client's width and its data both follow from its index, so they can coincide with every seed",
            setup => ClientOrder.AreWidthsConfounded(setup.Experiment, setup.Clients)),
        new(Rule.ShuffledGroups,
            "data.groups: a client's group and its share of the data both follow from its index, so they can coincide with every seed",
            setup => ClientOrder.AreGroupsConfounded(setup.Experiment)),
        new(Rule.EdgeProbability,
            "topology.p: disconnected graphs are discarded, so the edges of a sparse graph are more likely than p",
            setup => setup.Experiment.Topology is { Kind: "erdos-renyi" } graph && graph.Options["redraw_every"] is not null),
        new(Rule.GraphHeader,
            "topology.path: the columns are read by position, although the header of the file describes another graph",
            setup => setup.Experiment.Topology is var (kind, options)
                && GraphFiles.HasContradictingHeader(setup.Experiment.Catalogue.Topologies.Named(kind), options)),
        new(Rule.TaskEvaluation,
            "model.kind: the task's test metrics are missing, or are computed with other inputs or buffers than its model should get",
            setup => setup.Architecture.Task is { NeedsCorrection: true }),
        new(Rule.PythonOptions,
            "plug-in: the __init__ of the task or algorithm sees the defaults of its options, and not the experiment's values",
            setup => PlugInChecks.ChangesOptionsOfInit(setup.Experiment)),
        new(Rule.CountedGradients,
            "devices: simulated time relies on the plug-in's declared passes without checking them, so it is wrong if they are",
            setup => setup.Time?.Times is { Devices.AreDurations: false } && new LocalWork(setup.Experiment).IsCounted),
        new(Rule.CudnnConvolutions,
            "device: libtorch computes convolutions on the GPU as matrix multiplications, which need more memory than cuDNN",
            setup => OperatingSystem.IsLinux() && setup.UsesTensors && setup.Experiment.Device != "cpu"
                && GpuRoutes.IsBuiltInCnn(setup.Experiment)),
        new(Rule.HeldOutFiles,
            "data.test_path: the test file is also in data.path, so the model trains on it and the test metrics are too good",
            setup => setup.Data.HasTestFilesInPath),
        new(Rule.TaskDropout,
            "model.kind: two gradients of one batch, as in SAM, see different dropout masks on the native kernels",
            setup => setup.Architecture.Graph is { Origin.IsTask: true } file && file.ReadGraph().IsRandom),
        new(Rule.AdapterStart,
            "model.parts.adapters: on the native kernels, the adapters start at other values than in Python",
            setup => setup is { Architecture.Graph: not null, Problem.Parts.Layout.Adapters.Count: > 0 }),
        new(Rule.ModuleConstruction,
            "model.kind: the module's shared weights, derived buffers or initialisation from the first batch differ from PyTorch's",
            setup => setup is { Architecture.Module.NeedsConstructionFix: true, HasExternalClients: false }),
        new(Rule.LentModule,
            "algorithm.name: f.gradient, f.train and f.loss can overwrite the parameters or gradients of the module from f.model",
            setup => PlugInChecks.FindAlgorithm(setup.Experiment) is { MixesModelAndRequests: true }),
        new(Rule.AbsentNodes,
            "federation.min_clients: the mean model includes the outdated parameters of external nodes that were dropped",
            setup => setup is { IsGossip: true, HasExternalClients: true, NeedsFullParticipation: false }
                && setup.Experiment.Federation.MinClients < setup.Clients),
        new(Rule.ProbabilityOutputs,
            "model.kind: the model returns probabilities, but the metrics take them for logits, so every sample counts as class 1",
            setup => setup.Architecture.Module is { ReturnsProbabilities: true }),
        new(Rule.PersonalData,
            "algorithm.name: the method personal is ignored because it takes f, and an inherited client takes plain SGD steps",
            setup => AlgorithmFacts.EntryOf(setup.Experiment).AdaptsPersonalModels
                && (setup.Experiment.Evaluation.Personalised || setup.Architecture.HasOwnTraining || !setup.Local.IsPlainSgd)),
        new(Rule.LossScores,
            "model.kind: the task has no test_accuracy, although its loss is that of a classifier",
            setup => setup.Architecture.Task is { HasScoresOnlyInLoss: true }),
        new(Rule.LossSampling,
            "data.loss_samples: the samples are taken at a fixed stride, so train_loss is biased if the data is sorted by class",
            setup => setup.Architecture.Task is not { HasLoss: false } && setup.Data.OmitsLossSamples),
        new(Rule.ShuffledNodes,
            "topology: a client's place in the graph and its data both follow from its index, so they coincide with every seed",
            setup => ClientOrder.AreNodesConfounded(setup.Experiment)),
        new(Rule.CompleteRounds,
            "data.external_clients: a round that one of them has not evaluated can be chosen by output.best, or reach stop_at_accuracy",
            RanksRoundsBySites),
    ];

    public static CorrectionScope Find(Rule correction) => All.First(scope => scope.Correction == correction);

    private static bool RanksRoundsBySites(RunSetup setup)
    {
        var experiment = setup.Experiment;
        if (experiment.Data.ExternalClients < 2)
            return false;
        if (setup.Data.Test is { Count: > 0 })
            return experiment.Output.Best?.StartsWith("site_", StringComparison.Ordinal) == true;
        return experiment.Output.Best is not null || experiment.Evaluation.StopAtAccuracy is not null;
    }
}
