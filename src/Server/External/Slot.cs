namespace Starling.Server.External;

/// <summary>The place of one external client in an experiment.</summary>
/// <param name="Client">Client or node, 0-based; an external one.</param>
internal sealed record Slot(LoadedExperiment Experiment, int Client)
{
    /// <summary>Number of parameters and buffer values that messages have.</summary>
    public int Dim => Setup.Problem.Layout.Dim + (Setup.Problem.AveragedBuffers?.Dim ?? 0);

    /// <summary>The server's kernel signature.</summary>
    public string Kernels => Setup.Kernels.ToString();

    public RunSetup Setup => Experiment.Setup;

    /// <summary>Whether its updates come with masks.</summary>
    public bool IsSecure => Setup.Experiment.SecureAggregation is not null;

    /// <summary>Whether another slot is of the same client and experiment.</summary>
    public bool IsSame(Slot other) => Client == other.Client && Experiment.Id == other.Experiment.Id;

    /// <summary>The grain that gives this client its orders.</summary>
    public IParticipantGrain Grain(IGrainFactory grains) => grains.Participant(Experiment.Id, Client, Setup.IsGossip);
}

/// <summary>What the sessions of a silo share.</summary>
internal sealed record SessionServices(SiloResources Silo, IGrainFactory Grains, Rejections Rejections, ILogger<ClientSession> Log);
