namespace Starling.Server.Messaging;

/// <summary>
/// Waits for a grain call that delivers a request. The receiver may first fetch chunked transfers, so the call times out only after
/// <see cref="Transfer.Timeout"/>. However, the call or its response can be lost even while both silos are alive.
/// </summary>
/// <remarks>Orleans does not resend the messages that were in flight when a connection broke.</remarks>
internal sealed class Delivery(TimeProvider time, ILogger<Delivery> log)
{
    private const double LeastSeconds = 10;

    // 10 Mbit/s. On a slower line an order is given twice, which changes no result.
    private const double BytesPerSecond = 1.25e6;

    /// <summary>
    /// Completes when the call does, or logs a warning and returns once the call is overdue. The caller then continues with its regular
    /// check of who has received the request.
    /// </summary>
    /// <param name="receiver">The receiver's type and its number or address, for the log.</param>
    /// <param name="contents">The payloads of the request, or null if it has none.</param>
    public async Task UntilOverdue(Task call, RoundAddress at, string receiver, IEnumerable<Payload?>? contents)
    {
        var due = TimeSpan.FromSeconds(LeastSeconds + (Payload.LengthOf(contents) / BytesPerSecond));
        if (await call.EndsWithin(due, time))
        {
            await call;
            return;
        }

        log.OrderOverdue(at.Experiment, at.Round, receiver, due.TotalSeconds);
        call.Ignore();
    }
}
