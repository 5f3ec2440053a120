using System.Data.Common;

namespace Starling.Server.Messaging;

/// <summary>Why a client has no result.</summary>
/// <param name="Round">For <see cref="FailureKind.Damaged"/>, the round whose state is damaged. Also the round of a divergence.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.WorkFailure")]
internal sealed record WorkFailure([property: Id(0)] FailureKind Kind, [property: Id(1)] string Reason, [property: Id(2)] int Round = 0)
{
    /// <summary>For <see cref="FailureKind.Interrupted"/>, whether the cause may be permanent, so that retries must be limited.</summary>
    [Id(3)]
    public bool MayBePermanent { get; init; }

    /// <summary>Whether a silo's heap was full, which another experiment may have caused.</summary>
    [Id(4)]
    public bool IsOutOfMemory { get; init; }

    /// <summary>The address of the silo that could not load the experiment, or null for any other failure.</summary>
    [Id(5)]
    public string? Silo { get; init; }

    /// <inheritdoc cref="DivergedException.Client"/>
    [Id(6)]
    public int? Client { get; init; }

    /// <inheritdoc cref="DivergedException.Step"/>
    [Id(7)]
    public int? Step { get; init; }

    public static WorkFailure From(Exception e) => From(e, program: null);

    /// <param name="program">The plug-in whose exceptions get their file and line, or null.</param>
    public static WorkFailure From(Exception e, ProgramSource? program) => e switch
    {
        WorkFailedException { Failure: var failure } => failure,
        _ when MemoryBudget.IsExhausted(e) => new(FailureKind.Failed, MemoryBudget.Exhausted) { IsOutOfMemory = true },
        _ when GpuMemory.IsExhausted(e) => new(FailureKind.Failed, GpuMemory.Advice),
        DivergedException place => new(FailureKind.Diverged, e.Message, place.Round) { Client = place.Client, Step = place.Step },
        StorageException { Key: { Table: Table.Commit or Table.Server or Table.Client or Table.Output } row } =>
            new(FailureKind.Damaged, e.Message, row.Round),
        _ when StorageException.IsDiskFull(e) => new(FailureKind.Interrupted, $"{StorageException.DiskFull} {e.Message}"),
        _ when IsTransient(e) => new(FailureKind.Interrupted, e.Message) { MayBePermanent = StorageException.IsAmbiguous(e) },
        StarlingException => new(FailureKind.Failed, e.Message),
        DbException => new(FailureKind.Failed, $"The database rejected an operation of the experiment: {e.Message}"),
        _ when program?.Explain(e) is { } fault => new(FailureKind.Failed, fault),
        _ => new(FailureKind.Failed, $"Internal error, please report it: {e}"),
    };

    /// <summary>
    /// Returns whether a retry may succeed. This is the case if storage or a silo is unavailable, if a silo must first be restarted with
    /// another plug-in or a newer version, or if a later attempt at the round has started.
    /// </summary>
    /// <remarks>Orleans throws InvalidOperationException in a grain that is still working after its activation has ended.</remarks>
    public static bool IsTransient(Exception e) =>
        StorageException.IsUnavailable(e)
        || e is OrleansException or OperationCanceledException or OtherProgramException or NewerVersionException
            or InvalidOperationException { Source: "Orleans.Runtime" };
}

/// <summary>Carries a client's failure from an executor to the aggregator.</summary>
internal sealed class WorkFailedException(WorkFailure failure) : Exception(failure.Reason)
{
    public WorkFailure Failure => failure;

    /// <summary>The failure of a round that lacks replies because training diverges at some external clients.</summary>
    public static WorkFailedException ForDivergedSites(int round, IEnumerable<int> clients)
    {
        int[] all = [.. clients];
        var reason = $"Training diverged in round {round} at {Waiting.Names([.. all])}; lower local.learning_rate, or set data.normalise.";
        return new(new(FailureKind.Diverged, reason, round) { Client = all.Min(client => (int?)client) });
    }

    /// <summary>Throws the failure of the lowest client that failed for another reason than being dropped, if there is one.</summary>
    public static void ThrowIfFatal(IEnumerable<BlockResult> blocks)
    {
        var fatal = blocks.SelectMany(block => block.Failures).Where(result => result.Failure!.Kind != FailureKind.Dropped);
        if (fatal.MinBy(result => result.Client) is { } lowest)
            throw new WorkFailedException(lowest.Failure!);
    }
}
