namespace Starling.Server.Execution;

/// <summary>What an aggregator grain shares with its executor. Create it within one of the grain's turns.</summary>
/// <param name="Id">The experiment ID.</param>
internal sealed record AggregatorContext(string Id, SiloResources Silo, IGrainFactory Grains, ILogger Log)
{
    private readonly TaskScheduler _turns = TaskScheduler.Current;

    /// <summary>What the experiment is waiting for. Use it only within the grain's turns.</summary>
    public Waiting Waiting { get; } = new();

    public Attempts Attempts { get; } = new(Silo.Time);

    public IExperimentGrain Experiment => Grains.GetGrain<IExperimentGrain>(Id);

    /// <summary>Runs work within the grain's turns, where it needs no lock against incoming calls. The engine runs outside them.</summary>
    public Task<T> InTurn<T>(Func<Task<T>> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.None, _turns).Unwrap();

    /// <inheritdoc cref="InTurn{T}"/>
    public Task InTurn(Func<Task> work) => Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.None, _turns).Unwrap();

    /// <summary>Reports a transient failure. Use it only within the grain's turns.</summary>
    public void Pause(string reason)
    {
        Log.ExperimentPaused(Id, reason);
        Waiting.Paused(reason);
    }

    /// <summary>Sends requests. A transient failure is only reported, because the periodic check resends requests that were lost.</summary>
    public async Task TrySend(Func<Task> send, CancellationToken cancellation)
    {
        try
        {
            await send();
        }
        catch (Exception e) when (WorkFailure.IsTransient(e))
        {
            cancellation.ThrowIfCancellationRequested();
            Pause(e.Message);
        }
    }
}
