namespace Starling.Server.Messaging;

/// <summary>
/// Manages the status of an experiment: queued, running, complete, cancelled or failed. The grain key is the experiment ID.
/// </summary>
[Alias("starling.IExperimentGrain")]
internal interface IExperimentGrain : IGrainWithStringKey
{
    /// <summary>Starts or resumes the experiment if it is active. A supervisor calls it every second.</summary>
    [Alias("Touch")]
    Task Touch();

    /// <summary>Commits the finished rounds of an active experiment, and cancels it. Returns false if it was not active.</summary>
    [Alias("Cancel")]
    [ResponseTimeout("00:06:00")]
    Task<bool> Cancel();

    /// <summary>Resumes an experiment from its last committed round. Returns false if it was neither cancelled nor failed.</summary>
    [Alias("Resume")]
    Task<bool> Resume();

    /// <summary>Marks an experiment as deleted, so that its records can be removed. Returns false if it is active.</summary>
    [Alias("Delete")]
    Task<bool> Delete();

    /// <summary>Returns whether the next round may begin.</summary>
    [Alias("MayGoOn")]
    Task<bool> MayContinue();

    /// <summary>Reports that all files of the run have been stored.</summary>
    /// <param name="finalHash">SHA-256 of the final parameters.</param>
    /// <param name="remark">A warning about the result, or empty.</param>
    [Alias("Published")]
    Task Published(string finalHash, string remark);

    [Alias("Stopped")]
    Task Stopped(WorkFailure why);

    [Alias("NoteRollback")]
    Task NoteRollback(string note);
}

/// <summary>
/// Coordinates the rounds of an experiment: it holds the server state, broadcasts the model, aggregates updates and commits each round. The
/// grain key is the experiment ID.
/// </summary>
[Alias("starling.IAggregatorGrain")]
internal interface IAggregatorGrain : IGrainWithStringKey
{
    /// <summary>
    /// Starts the next round, or publishes the run after the last round, unless that is already in progress. Also retries lost blocks.
    /// </summary>
    [Alias("GoOn")]
    Task Resume();

    /// <summary>Describes what the experiment is waiting for and until when. Empty if it is not waiting.</summary>
    [Alias("Waiting")]
    Task<string> Waiting();

    [Alias("Abandon")]
    Task Abandon();

    [Alias("Completed")]
    [OneWay]
    Task Completed(BlockResult result);

    /// <summary>Receives the result of a client that was dispatched individually rather than in a block.</summary>
    [Alias("Finished")]
    [OneWay]
    Task Finished(ClientResult result);

    /// <summary>
    /// If the experiment defers commits, abandons its current round, commits the finished ones, and pauses briefly. Call it before silos
    /// release the experiment's states.
    /// </summary>
    [Alias("CommitFinishedRounds")]
    [ResponseTimeout("00:05:00")]
    Task CommitFinishedRounds();

    /// <summary>Notes an event on the aggregator's clock, so that the clocks of silos need not agree.</summary>
    [Alias("Observe")]
    Task Observe(DispatchReport report);

    /// <summary>Returns <see cref="Waiting"/>, and the names of the experiment's silos.</summary>
    [Alias("DescribeActivity")]
    Task<(string Waiting, string[] Silos)> DescribeActivity();

    /// <summary>Interrupts the round and commits the finished ones, because a suspect is about to run alone.</summary>
    [Alias("YieldToSuspect")]
    Task YieldToSuspect();
}
