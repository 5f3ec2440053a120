namespace Starling.Server.Grains;

/// <summary>
/// The wait for a call that brings an order. Its receiver may fetch parcels first, so that it fails only after
/// <see cref="Parcel.Timeout"/>; but it, or its answer, may be lost while both silos live.
/// </summary>
/// <remarks>
/// Orleans 10 itself brings that about. A connection that was opened to a dead silo may reach its successor on the same port, and is then
/// used for that one too; 10 s after the first is declared dead it is closed, with what is under way.
/// </remarks>
internal sealed class Delivery(TimeProvider time, ILogger<Delivery> log)
{
    private const double LeastSeconds = 10;

    // 10 Mbit/s. On a slower line an order is given twice, which changes no result.
    private const double BytesPerSecond = 1.25e6;

    /// <summary>
    /// Ends as the call does, or with a warning once it is overdue: the caller then goes on to ask who has its order, as it does anyway.
    /// </summary>
    /// <param name="receiver">Its kind and its number or address, for the log.</param>
    /// <param name="contents">What the order carries; null: nothing.</param>
    public async Task UntilOverdue(Task call, RoundAddress at, string receiver, IEnumerable<Payload?>? contents)
    {
        var due = TimeSpan.FromSeconds(LeastSeconds + (Payload.LengthOf(contents) / BytesPerSecond));
        await call.WaitAsync(due, time)
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        if (call.IsCompleted)
        {
            await call;
            return;
        }

        log.OrderOverdue(at.Experiment, at.Round, receiver, due.TotalSeconds);
        call.Ignore();
    }
}
