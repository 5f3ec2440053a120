namespace Starling.Server.Silos;

/// <summary>The resources that the grains of a silo share.</summary>
/// <param name="Files">The input and output files of runs.</param>
/// <param name="Experiments">The experiments in this silo's memory.</param>
/// <param name="Trainers">The training threads of each device.</param>
/// <param name="ReplyFiles">Replies of external clients.</param>
/// <param name="Transfers">Chunked transfer of payloads that are too large for messages between silos.</param>
internal sealed record SiloResources(
    ExperimentStore Store, FileChunks Files, LoadedExperiments Experiments, DeviceTrainers Trainers, Instruments Instruments,
    ReplyFiles ReplyFiles, Transfers Transfers, Delivery Delivery, ClusterView Cluster, TimeProvider Time, ExecutionOptions Options,
    Holders Holders, RunFolders RunFolders, CommitPolicy CommitPolicy, WriteGate WriteGate, Suspects Suspects)
{
    /// <summary>Limits how many uploads of external clients are read from files at a time, for validation or aggregation.</summary>
    public SemaphoreSlim Uploads { get; } = new(1);

    /// <summary>Loads an experiment on this silo's first device.</summary>
    public ValueTask<LoadedExperiment> LoadAsync(string id) => Experiments.Get(id, Trainers.First.Target);

    /// <summary>Like <see cref="LoadAsync(string)"/>, but in a cluster a failure names this silo, so that another can take over.</summary>
    public async ValueTask<LoadedExperiment> LoadForTraining(string id)
    {
        try
        {
            return await LoadAsync(id);
        }
        catch (Exception e) when (Cluster.HasSeveralSilos && WorkFailure.From(e) is { Kind: FailureKind.Failed } failure)
        {
            var reason = $"Silo {Experiments.SiloName} cannot load the experiment: {failure.Reason}";
            throw new WorkFailedException(failure with { Reason = reason, Silo = Cluster.Here });
        }
    }

    /// <summary>Classifies an exception of work that may have run the code of the served plug-in.</summary>
    public WorkFailure DescribeFailure(Exception e) => WorkFailure.From(e, Experiments.Program);

    /// <summary>
    /// Whether the vectors of a message must be downloaded from their GPU before a grain gets it. If Orleans did that while it
    /// serialised the message, a busy GPU would block the connection to another silo.
    /// </summary>
    public bool MustDownload(RunSetup setup) => !setup.IsOnHost && Cluster.HasSeveralSilos;

    public SiloCapacity DescribeCapacity() =>
        new(Cluster.Here, Experiments.SiloName, Trainers.Threads, MemoryBudget.Limit, Experiments.Code, Experiments.Ids);

    /// <summary>Loads an experiment for the device of some threads. A model that stays on the CPU is loaded only once.</summary>
    public async ValueTask<LoadedExperiment> LoadAsync(LoadedExperiment first, Trainers trainers) =>
        trainers == Trainers.First || (!trainers.Target.UsesTensors && !first.Setup.UsesTensors)
            ? first
            : await Experiments.Get(first.Id, trainers.Target);

    /// <summary>Returns the threads that train a client, and the experiment on their device.</summary>
    public async ValueTask<(Trainers Trainers, LoadedExperiment Experiment)> PlaceAsync(string id, int client)
    {
        var first = await LoadForTraining(id);
        var trainers = Trainers.For(first.Setup, client);
        return (trainers, await LoadAsync(first, trainers));
    }
}

/// <summary>How the aggregators on a silo run their clients.</summary>
/// <param name="UsesClientGrains">Whether every simulated client runs as its own grain, even where assignments could be used.</param>
internal sealed record ExecutionOptions(bool UsesClientGrains)
{
    /// <summary>Whether every simulated node runs as its own grain, even where batches could be used.</summary>
    public bool UsesNodeGrains { get; init; } = UsesClientGrains;

    /// <summary>An evaluation that takes less time on the home silo is not worth a message with the model.</summary>
    public double MinSharedEvaluationSeconds { get; init; } = 0.03;
}
