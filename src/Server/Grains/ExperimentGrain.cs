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
            await Aggregator.Resume();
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

    public async Task<bool> MayContinue() => (await Status()).IsActive;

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
