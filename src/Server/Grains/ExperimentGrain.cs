namespace Starling.Server.Grains;

[Reentrant]
internal sealed class ExperimentGrain(SiloResources silo) : Grain, IExperimentGrain
{
    private ExperimentStatus? _status;

    public async Task Touch()
    {
        if (await Status() is { Phase: ExperimentPhase.Queued, IsActive: true })
        {
            if (!await GrainFactory.GetGrain<IQueueGrain>(0).MayBegin(Id))
                return;

            // It may have been cancelled meanwhile.
            if (await Status() is { Phase: ExperimentPhase.Queued } queued)
            {
                PreloadGrain.OnAll(GrainFactory, silo.Cluster, Id);
                await Become(queued with { Phase = ExperimentPhase.Running });
            }
        }

        if ((await Status()).IsActive)
            await Aggregator.GoOn();
    }

    public async Task<bool> Cancel()
    {
        var status = await Status();
        if (!status.IsActive)
            return false;
        await Become(status with { Phase = ExperimentPhase.Cancelled });
        await Aggregator.Abandon();
        Forget();
        return true;
    }

    public async Task<bool> Resume()
    {
        var status = await Status();
        if (status.Phase is not (ExperimentPhase.Cancelled or ExperimentPhase.Failed))
            return false;
        await Become(ExperimentStatus.Queued);
        await Touch();
        return true;
    }

    public async Task<bool> MayGoOn() => (await Status()).IsActive;

    public async Task Published(string finalHash, string remark)
    {
        await Become(new(ExperimentPhase.Complete, remark, finalHash));
        Forget();
    }

    public async Task Stopped(WorkFailure why)
    {
        if (!(await Status()).IsActive)
            return;
        var phase = why.Kind == FailureKind.Diverged ? ExperimentPhase.Diverged : ExperimentPhase.Failed;
        await Become(new(phase, why.Reason, null));
        Forget();
    }

    private string Id => this.GetPrimaryKeyString();

    private IAggregatorGrain Aggregator => GrainFactory.GetGrain<IAggregatorGrain>(Id);

    private void Forget()
    {
        silo.Experiments.Forget(Id);
        silo.ReplyFiles.Forget(Id);
    }

    private async Task<ExperimentStatus> Status() => _status ??= await Task.Run(() => silo.Store.Status(Id));

    private async Task Become(ExperimentStatus status)
    {
        await Task.Run(() => silo.Store.SetStatus(Id, status));
        _status = status;
    }
}

/// <summary>
/// Manages the status of an experiment: queued, running, complete, cancelled or failed. The grain key is the experiment ID.
/// </summary>
[Alias("starling.IExperimentGrain")]
internal interface IExperimentGrain : IGrainWithStringKey
{
    /// <summary>Starts or resumes the experiment if it is active. Called every second by every silo.</summary>
    [Alias("Touch")]
    Task Touch();

    /// <summary>Cancels an active experiment. Returns false if it was not active.</summary>
    [Alias("Cancel")]
    Task<bool> Cancel();

    /// <summary>Resumes an experiment from its last committed round. Returns false if it was neither cancelled nor failed.</summary>
    [Alias("Resume")]
    Task<bool> Resume();

    /// <summary>Returns whether the next round may begin.</summary>
    [Alias("MayGoOn")]
    Task<bool> MayGoOn();

    /// <summary>Reports that all files of the run have been stored.</summary>
    /// <param name="finalHash">SHA-256 of the final parameters.</param>
    /// <param name="remark">A warning about the result, or empty.</param>
    [Alias("Published")]
    Task Published(string finalHash, string remark);

    [Alias("Stopped")]
    Task Stopped(WorkFailure why);
}
