namespace Starling.Server.External;

/// <summary>The place of one external client in an experiment.</summary>
/// <param name="Client">Client or node, 0-based; an external one.</param>
internal sealed record Slot(LoadedExperiment Experiment, int Client)
{
    /// <summary>The name of the client's token, or null.</summary>
    public string? Name { get; init; }

    /// <summary>Number of parameters and buffer values that messages have.</summary>
    public int Dim => Setup.Problem.Layout.Dim + (Setup.Problem.AveragedBuffers?.Dim ?? 0);

    /// <summary>The server's kernel signature.</summary>
    public string Kernels => Setup.Kernels.ToString();

    /// <summary>The hash of the experiment's plug-in, or empty if it uses none.</summary>
    public string ProgramHash => Setup.File.Program?.CodeHash ?? "";

    public RunSetup Setup => Experiment.Setup;

    /// <summary>Whether its updates come with masks.</summary>
    public bool IsSecure => Setup.Experiment.SecureAggregation is not null;

    /// <summary>Returns the hash of a client's plug-in or assembly if it is not the experiment's, and otherwise null.</summary>
    public string? FindOtherCode(Protos.V1.Ready ready)
    {
        if (ProgramHash != "" && ready.ProgramSha256 != "" && ready.ProgramSha256 != ProgramHash)
            return ready.ProgramSha256;
        return ready.OtherAssemblySha256 == "" ? null : ready.OtherAssemblySha256;
    }

    /// <summary>Whether a client's results may differ from those of a simulated one, because of its kernels or its code.</summary>
    public bool MayDiffer(Protos.V1.Ready ready) => ready.KernelSignature != Kernels || FindOtherCode(ready) is not null;

    /// <summary>Whether another slot is of the same client and experiment.</summary>
    public bool IsSame(Slot other) => Client == other.Client && Experiment.Id == other.Experiment.Id;

    /// <summary>The grain that gives this client its orders.</summary>
    public IParticipantGrain Grain(IGrainFactory grains) => grains.Participant(Experiment.Id, Client, Setup.IsGossip);
}

/// <summary>What the sessions of a silo share.</summary>
internal sealed record SessionServices(SiloResources Silo, IGrainFactory Grains, Rejections Rejections, ILogger<ClientSession> Log);
