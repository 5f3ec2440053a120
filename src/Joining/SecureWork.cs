namespace Starling.Joining;

/// <summary>A client's part in secure sums. Keys are in memory only, and outlive connections.</summary>
internal sealed class SecureWork(SecureSum integers, JoinRequest request, string experiment, StateFolder folder) : IDisposable
{
    private SecureClient? _sum;

    // The integers of the attempt, until they are masked.
    private byte[] _update = [];

    /// <summary>Null where the experiment has no secure sums.</summary>
    /// <param name="experiment">Its id.</param>
    /// <exception cref="InputException">It has none, and the client takes part in nothing else.</exception>
    public static SecureWork? Create(ExternalSetup setup, JoinRequest request, string experiment, StateFolder folder) =>
        setup.Runtime.SecureSum is { } secure ? new(secure, request, experiment, folder)
        : request.Secure is null ? null
        : throw new InputException(
            $"Experiment {experiment} has no secure_aggregation section, so the server would see this client's updates. Ask for an "
            + "experiment with secure aggregation, or join without --secure.");

    /// <summary>The reply to the local work: fresh keys, unless the attempt has some.</summary>
    public byte[] Keys(Order order, KeptStep step)
    {
        if (SumOf(order) is { IsOver: false } known && known.Terms.Model.AsSpan().SequenceEqual(step.Digest))
            return known.Keys;
        _sum?.Dispose();
        var terms = SecureTerms.From(integers, experiment, (int)order.Round, (int)order.Attempt, step.Digest);
        (_sum, _update) = (new(terms, request.Client, request.Secure ?? SecureTerms.LeastClients, request.Draw), step.Message);
        return _sum.Keys;
    }

    /// <summary>The reply to any other order.</summary>
    /// <param name="read">Reads the message that came with it.</param>
    /// <exception cref="RequestRejectedException">The client has no keys of this attempt, or refuses the order.</exception>
    public byte[] Answer(Order order, Func<Blob, byte[]> read)
    {
        var sum =
            SumOf(order) ?? throw new RequestRejectedException("it has no keys for this attempt, for example because it was restarted");
        var message = order.Message is { } blob ? read(blob) : [];
        return order.Kind switch
        {
            Order.Types.Kind.Share => sum.Share(message),
            Order.Types.Kind.Mask => sum.Mask(message, () => Update(order.Round)),
            Order.Types.Kind.Unmask => sum.Unmask(message),
            _ => throw new RequestRejectedException($"the server requested {order.Kind}, which is not a phase of secure aggregation"),
        };
    }

    public void Dispose() => _sum?.Dispose();

    private SecureClient? SumOf(Order order) =>
        (_sum?.Terms.Round, _sum?.Terms.Attempt) == ((int)order.Round, (int)order.Attempt) ? _sum : null;

    // Work is a pure function: two sums of one round with other clients would differ by exactly their updates.
    private byte[] Update(uint round)
    {
        (var update, _update) = (_update, []);
        return folder.TryNoteMasked(round)
            ? update
            : throw new RequestRejectedException(
                $"it has already sent a masked update for round {round} or a later round, and will not send another");
    }
}
