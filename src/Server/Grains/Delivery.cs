namespace Starling.Server.Grains;

/// <summary>
/// The wait for a call that brings an order. Its receiver may fetch parcels first, so that it fails only after
/// <see cref="Parcel.Timeout"/>; but it, or its answer, may be lost while both silos live.
/// </summary>
internal static class Delivery
{
    private const double LeastSeconds = 10;

    // 10 Mbit/s. On a slower line an order is given twice, which changes no result.
    private const double BytesPerSecond = 1.25e6;

    /// <summary>
    /// Ends as the call does, or without an error once it is overdue: the caller then goes on to ask who has its order, as it does anyway.
    /// </summary>
    /// <param name="contents">What the order carries; null: nothing.</param>
    public static async Task UntilOverdue(this Task call, IEnumerable<Payload?>? contents, TimeProvider time)
    {
        var due = TimeSpan.FromSeconds(LeastSeconds + ((contents?.Sum(content => (long?)content?.Length) ?? 0) / BytesPerSecond));
        await call.WaitAsync(due, time)
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        if (call.IsCompleted)
            await call;
        else
            call.Ignore();
    }
}
