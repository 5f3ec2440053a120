namespace Starling.Experiments.Setup;

/// <summary>A fault that a stored run can have. It only labels runs: no code computes anything else because of it.</summary>
/// <param name="Name">Its name under <c>corrections</c>, which gives a corrected run another hash than a faulty one.</param>
/// <param name="Fault">What is wrong with a run that lacks it, beginning with the key concerned and without a final full stop.</param>
/// <param name="Affects">Whether it matters to an experiment.</param>
internal sealed record Correction(string Name, string Fault, Func<RunSetup, bool> Affects)
{
    public const string ContinuedBatches = "continued-batches", ContractiveQsgd = "contractive-qsgd", NodeStop = "node-stop";

    // The key model.python_semantics marks this correction, so no resolved file lists its name.
    private static readonly Correction _moduleSemantics = new(
        "python-semantics",
        "model.kind: batches are split, or a mean loss is taken for a sum, so the module is not trained as PyTorch trains it",
        setup => setup.Architecture.Module is { LacksSemantics: true });

    /// <summary>In the order in which resolved files list them, so add new ones at the end.</summary>
    public static IReadOnlyList<Correction> All { get; } =
    [
        new("downlink-feedback",
            "compression.down.error_feedback: the compression error is fed back twice, which can make training diverge",
            setup => setup.Experiment.Compression.Down.ErrorFeedback && setup.Runtime.Settings.Down.Compressor is not null),
        new("uplink-feedback",
            "compression.up.error_feedback: the compression error is fed back twice, which can make training diverge",
            setup => BookkeepingSetup.HasRedundantFeedback(setup.Experiment) && setup.Runtime.Settings.Up.Compressor is not null),
        new("stale-states",
            "schedule.staleness: the weights also scale the server's mean of the client states, so training misses the optimum",
            setup => BookkeepingSetup.WeighsTrackedChanges(setup.Experiment)),
        new("tracker-shares",
            "topology: with absent nodes on this asymmetric graph, the trackers lose the mean gradient, so training misses the optimum",
            setup => setup.KeepsTrackerShares),
        new("honest-nodes",
            "attack: the mean model, mean_node_accuracy and consensus_distance include the attackers' models",
            setup => setup is { IsGossip: true, Attack: not null }),
        new("shuffled-widths",
            "algorithm.widths: a client's width and its data both follow from its index, so they can coincide with every seed",
            setup => ClientOrder.AreWidthsConfounded(setup.Experiment, setup.Clients)),
        new("shuffled-groups",
            "data.groups: a client's group and its share of the data both follow from its index, so they can coincide with every seed",
            setup => ClientOrder.AreGroupsConfounded(setup.Experiment)) { KeptAs = EarlierReading.GroupsByIndex },
        new("edge-probability",
            "topology.p: disconnected graphs are discarded, so the edges of a sparse graph are more likely than p",
            setup => setup.Experiment.BuiltIn.Topology == "erdos-renyi" && setup.Experiment.Topology!.Options["redraw_every"] is not null),
        new("graph-header",
            "topology.path: the columns are read by position, although the header of the file describes another graph",
            setup => HoldsForGraph(setup, GraphFiles.HasContradictingHeader)),
        new("task-evaluation",
            "model.kind: the task's test metrics are missing, or are computed with other inputs or buffers than its model should get",
            setup => setup.Architecture.Task is { NeedsCorrection: true }),
        new("python-options",
            "plug-in: the __init__ of the task or algorithm sees the defaults of its options, and not the experiment's values",
            setup => PlugInChecks.ChangesOptionsOfInit(setup.Experiment)),
        new("counted-gradients",
            "devices: simulated time relies on the plug-in's declared passes without checking them, so it is wrong if they are",
            setup => setup.TimesCountedGradients),
        new("cudnn-convolutions",
            "device: libtorch computes convolutions on the GPU as matrix multiplications, which need more memory than cuDNN",
            setup => OperatingSystem.IsLinux() && setup.UsesTensors && setup.Experiment.Device != "cpu"
                && GpuRoutes.IsBuiltInCnn(setup.Experiment)),
        new("held-out-files",
            "data.test_path: the test file is also in data.path, so the model trains on it and the test metrics are too good",
            setup => setup.Data.HasTestFilesInPath) { KeptAs = EarlierReading.WithTestFiles },
        new("task-dropout",
            "model.kind: two gradients of one batch, as in SAM, see different dropout masks on the native kernels",
            setup => setup.Architecture.Graph is { Origin.IsTask: true } file && file.ReadGraph().IsRandom),
        new("adapter-start",
            "model.parts.adapters: on the native kernels, the adapters start at other values than in Python",
            setup => setup is { Architecture.Graph: not null, Problem.Parts.Layout.Adapters.Count: > 0 }),
        new("module-construction",
            "model.kind: the module's shared weights, derived buffers or initialisation from the first batch differ from PyTorch's",
            setup => setup is { Architecture.Module.NeedsConstructionFix: true, HasExternalClients: false }),
        new("lent-module",
            "algorithm.name: f.gradient, f.train and f.loss can overwrite the parameters or gradients of the module from f.model",
            setup => PlugInChecks.FindAlgorithm(setup.Experiment) is { MixesModelAndRequests: true }),
        new("absent-nodes",
            "federation.min_clients: the mean model includes the outdated parameters of external nodes that were dropped",
            setup => setup.MayDropNodes),
        new("probability-outputs",
            "model.kind: the model returns probabilities, but the metrics take them for logits, so every sample counts as class 1",
            setup => setup.Architecture.Module is { ReturnsProbabilities: true }),
        new("personal-data",
            "algorithm.name: the method personal is ignored because it takes f, and an inherited client takes plain SGD steps",
            setup => AlgorithmFacts.EntryOf(setup.Experiment).AdaptsPersonalModels
                && (setup.Experiment.Evaluation.Personalised || setup.Architecture.HasOwnTraining || !setup.Local.IsPlainSgd)),
        new("loss-scores",
            "model.kind: the task has no test_accuracy, although its loss is that of a classifier",
            setup => setup.Architecture.Task is { HasScoresOnlyInLoss: true }),
        new("loss-sampling",
            "data.loss_samples: the samples are taken at a fixed stride, so train_loss is biased if the data is sorted by class",
            setup => setup.Architecture.Task is not { HasLoss: false } && setup.Data.OmitsLossSamples),
        CreateMark("shuffled-nodes", experiment => experiment.KeepsDefault(NodePlacement.Key)),
        new("complete-rounds",
            "data.external_clients: a round that one of them has not evaluated can be chosen by output.best, or reach stop_at_accuracy",
            RanksRoundsBySites),
        new(PrivacyAccount.SecretNoiseCorrection,
            "data.external_clients: the privacy noise follows from the seed, so it protects only sites that have a privacy rule",
            setup => setup is { Privacy: not null, Problem.HasRealClients: true }),
        CreateMark("drawn-groups", experiment =>
            experiment.Data.Groups is not null && ClientOrder.IsDrawnByDefault(experiment)
            && ClientOrder.FindDataOrder(experiment) is null),
        CreateMark("drawn-attackers", experiment => experiment.Attack is { Clients: null }),
        new(ContinuedBatches,
            "local.shuffle: without shuffling, every round starts at a client's first batch, so the later ones are used less or never",
            StartsWithinEpochs),
        new(ContractiveQsgd,
            "compression: the error of qsgd can exceed the vector and is fed back, which can make training diverge",
            setup => setup.Runtime.Settings.Down.Compressor is Qsgd
                || (setup.Runtime.Settings.Up.Compressor is Qsgd && BookkeepingSetup.FeedsUplinkErrorBack(setup.Experiment))),
        new("decay-gradient",
            "evaluation.metrics: gradient_norm and sharpness lack the weight decay that training adds to the gradient",
            setup => setup.Experiment.ListLandscapeMetrics().Intersect([LandscapeMetrics.GradientNorm, LandscapeMetrics.Sharpness]).Any()
                && ParameterGroupSetup.FindGradientDecay(setup.Experiment, setup.Local, setup.Problem.Layout) is not null),
        new("numeric-order",
            "data: clients and nodes are not numbered by the numbers in their names, so a graph or a list refers to other clients",
            setup => setup.Data.Sensitivities.HasFlag(EarlierReading.TextOrder) || HoldsForGraph(setup, GraphFiles.DependsOnNumericOrder))
        {
            KeptAs = EarlierReading.TextOrder, Misleads = PairsClientsByNumber,
        },
        CreateReading("letter-case", EarlierReading.CaseSensitive,
            "data: categories, classes or clients that differ only in letter case are treated as different"),
        CreateReading("split-files", EarlierReading.WithSplitFiles,
            "data.path: the model trains on files whose names mark them as test or validation files"),
        CreateReading("copied-rows", EarlierReading.WithCopies,
            "data: the held-out samples include copies of training samples, so their metrics are too good"),
        new(NodeStop,
            "evaluation.stop_at_accuracy: the run stops at the accuracy of the averaged model, which no node holds",
            setup => setup is { IsGossip: true, Experiment.Evaluation.StopAtAccuracy: not null }) { KeptAs = EarlierReading.AveragedStop },
        new(EvaluationDefaults.LossMark, "", EvaluationEstimates.ChoosesLossEstimate) { Misleads = _ => false },
        new(EvaluationDefaults.NodesMark, "", EvaluationEstimates.ChoosesNodeEstimate) { Misleads = _ => false },
        new("largest-batch",
            "local.batch_size: with a value close to 2147483647, the number of batches overflows, so clients take no step",
            setup => setup.Local is { Steps: null, BatchSize: { } size } && (long)size + setup.LargestClient - 1 > int.MaxValue),
    ];

    /// <summary>The reading by which a resumed run keeps the fault. With none, it continues by today's rule.</summary>
    public EarlierReading KeptAs { get; private init; }

    /// <summary>Whether a run that it affects is wrong without it, and not merely different.</summary>
    private Func<RunSetup, bool> Misleads { get; init; } = _ => true;

    /// <summary>Lists the corrections that matter to a new run in its resolved file.</summary>
    /// <exception cref="InputException">The experiment lists a correction that this version does not have.</exception>
    public static RunSetup Record(RunSetup setup, Experiment resolved)
    {
        if (resolved.Corrections?.Except(All.Select(one => one.Name)).FirstOrDefault() is { } unknown)
            throw new InputException($"corrections: '{unknown}' is unknown to this version; update Starling, or remove it from a new run.");
        if (resolved.Origin.IsStored)
            return setup;
        string[] used = [.. All.Where(one => one.Affects(setup)).Select(one => one.Name)];
        var names = used.Length == 0 ? null : new ValueList<string>(used);
        if (Equals(names, resolved.Corrections))
            return setup;
        return setup with
        {
            Experiment = setup.Experiment with { Corrections = names },
            File = new ResolvedFile(resolved with { Corrections = names }, setup.Architecture.Graph),
        };
    }

    /// <summary>Returns those that a stored run needs, but started without.</summary>
    public static IEnumerable<Correction> FindMissing(RunSetup setup) => setup.Experiment.Origin.IsStored
        ? All.Append(_moduleSemantics).Where(one => !one.IsListedBy(setup.Experiment) && one.Affects(setup) && one.Misleads(setup))
        : [];

    /// <summary>Returns the names of the missing corrections that change a run from the round at which it is resumed.</summary>
    public static string[] ListChanging(RunSetup setup) =>
        [.. FindMissing(setup).Where(one => one.KeptAs == EarlierReading.None).Select(one => one.Name)];

    /// <summary>Returns the readings that a stored experiment keeps, because it lacks their corrections.</summary>
    public static EarlierReading ListKeptReadings(Experiment experiment) => All
        .Where(correction => !correction.IsListedBy(experiment))
        .Aggregate(EarlierReading.None, (readings, correction) => readings | correction.KeptAs);

    public bool IsListedBy(Experiment experiment) => experiment.Corrections?.Contains(Name) == true;

    public RunFinding ToFinding() => new(
        Severities.Misleading, Topics.EarlierVersion, $"{Fault}. An earlier version started this run with that fault; start a new run.");

    // It tells two defaults apart for a DefaultChange. A run without it keeps the other default, so it is never missing.
    private static Correction CreateMark(string name, Func<Experiment, bool> applies) => new(name, "", setup => applies(setup.Experiment));

    private static Correction CreateReading(string name, EarlierReading reading, string fault) =>
        new(name, fault, setup => setup.Data.Sensitivities.HasFlag(reading)) { KeptAs = reading };

    private static bool HoldsForGraph(RunSetup setup, Func<Kind, OptionValues, Nodes, bool> holds)
    {
        var experiment = setup.Experiment;
        return experiment.Topology is var (kind, options) && options["path"] is not null
            && holds(experiment.Catalogue.Topologies.Named(kind), options, new(setup.Clients, new(0)) { Origin = experiment.Origin });
    }

    // The nodes of a file may have the clients' names, which were then sorted alike.
    private static bool PairsClientsByNumber(RunSetup setup)
    {
        var isGraphNamed = setup is { NodeNames: { } nodes, Data.ClientNames: { } clients } && NodeMatching.AreInOrder(nodes, clients);
        return ClientOrder.RefersToNumbers(isGraphNamed ? setup.Experiment with { Topology = null } : setup.Experiment);
    }

    // Whether a round may start at another batch than a client's first.
    private static bool StartsWithinEpochs(RunSetup setup)
    {
        var local = setup.Local with { EarlierRounds = 1 };
        if (local.Shuffle || (local.Steps is null && AlgorithmFacts.PersonalSteps(setup.Experiment) == 0))
            return false;
        return setup.ClientsWithData < setup.Clients || local.PartialWork is not null || setup.HasPersonalPart
            || Enumerable.Range(0, setup.ClientsWithData).Any(client => local.FindFirstBatch(setup.Data.Partition.Count(client)) > 0);
    }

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
