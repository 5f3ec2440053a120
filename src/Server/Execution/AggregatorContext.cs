namespace Starling.Server.Execution;

/// <summary>What an aggregator grain shares with its executor. Create it within one of the grain's turns.</summary>
/// <param name="Id">The experiment ID.</param>
internal sealed record AggregatorContext(string Id, SiloResources Silo, IGrainFactory Grains, ILogger Log)
{
    private static readonly TimeSpan _statusTimeout = TimeSpan.FromSeconds(1);

    private readonly TaskScheduler _turns = TaskScheduler.Current;

    /// <summary>What the experiment is waiting for. Use it only within the grain's turns.</summary>
    public Waiting Waiting { get; } = new();

    /// <summary>Is awaited by <see cref="EndWait"/>.</summary>
    public Func<Task> WaitEnded { get; init; } = () => Task.CompletedTask;

    public Attempts Attempts { get; } = new(Silo.Time);

    public IExperimentGrain Experiment => Grains.GetGrain<IExperimentGrain>(Id);

    /// <summary>The silos of the experiment, or null for all. They change only when all finished rounds are committed.</summary>
    public SiloSet? Silos { get; set; }

    /// <summary>Returns the address of a new attempt at a round on the experiment's silos.</summary>
    public RoundAddress BeginAttempt(int round) => new(Id, round, Attempts.Next(round)) { Silos = RoundSilos.Format(Silos, Silo.Cluster) };

    /// <summary>Runs work within the grain's turns, where it needs no lock against incoming calls. The engine runs outside them.</summary>
    public Task<T> InTurn<T>(Func<Task<T>> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.None, _turns).Unwrap();

    /// <inheritdoc cref="InTurn{T}"/>
    public Task InTurn(Func<Task> work) => Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.None, _turns).Unwrap();

    /// <summary>Clears <see cref="Waiting"/> before the server computes, so that a crash counts again. Use it only within turns.</summary>
    public Task EndWait()
    {
        Waiting.Over();
        return WaitEnded();
    }

    /// <summary>Says what the experiment waits for, or returns an empty text. Use it only within the grain's turns.</summary>
    public async Task<string> DescribeWait(bool isLoaded)
    {
        if (Waiting.Text != "")
            return Waiting.Text;
        if (Silo.Trainers.DescribeBlockage(Id) is { } blockage)
            return blockage;
        return isLoaded ? "" : await Grains.GetGrain<IQueueGrain>(0).Waiting(Id);
    }

    /// <summary>Reports a transient failure. Use it only within the grain's turns.</summary>
    public void Pause(string reason)
    {
        Log.ExperimentPaused(Id, reason);
        Waiting.Paused(reason);
    }

    /// <summary>Calls <see cref="Pause"/> unless the experiment has been cancelled or deleted, which also interrupts its work.</summary>
    public async Task PauseIfActive(string reason)
    {
        var isActive = await Task.WhenAny(Experiment.MayContinue().WaitAsync(_statusTimeout, Silo.Time));
        if (!isActive.IsCompletedSuccessfully || await isActive)
            Pause(reason);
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
