namespace Starling.Server.Secure;

/// <summary>How an attempt at a round with a secure sum has ended.</summary>
/// <param name="Block">Who is in the sum and who is not, as if all were of one block.</param>
/// <param name="TooFew">Where the round is to be tried again: how many replies there were, and how many it needs; else null.</param>
/// <param name="Ring">The external clients that gave keys.</param>
internal sealed record SecureResult(BlockResult Block, (int Replies, int Needed)? TooFew, SecureMember[] Ring)
{
    /// <summary>Those of some seats that have fallen silent, and why.</summary>
    public static IEnumerable<DroppedClient> Silent(IEnumerable<SecureMember> seats) =>
        seats.Where(seat => seat.Silence is not null).Select(seat => new DroppedClient(seat.Client, seat.Silence!));

    public static SecureResult Retry(RoundAddress at, int replies, int needed, DroppedClient[] dropped) =>
        new(new(at, 0, null, [], Failures(at, dropped)), (replies, needed), []);

    /// <summary>A round without participants: nor do simulated clients count in it.</summary>
    public static SecureResult Void(RoundAddress at, SecureAttempt attempt, IEnumerable<BlockResult> local, DroppedClient[] dropped)
    {
        var others = attempt.Staying.Select(seat => seat.Client).Concat(Simulated(local).Select(result => result.Client))
            .Select(client => new DroppedClient(client, $"Secure aggregation failed: {attempt.Void}."));
        return new(new(at, 0, null, [], Failures(at, [.. dropped, .. Silent(attempt.Ring), .. others])), null, attempt.Ring);
    }

    /// <param name="sum">Of external and simulated clients.</param>
    public static SecureResult Summed(
        RoundAddress at, SecureAttempt attempt, IEnumerable<BlockResult> local, DroppedClient[] dropped, PartialSum sum)
    {
        var seats = attempt.Ring.ToLookup(seat => Array.BinarySearch(attempt.InSum, seat.Client) >= 0);
        var external = seats[true].Select(seat =>
            new ClientResult(at, seat.Client, seat.Samples, null, seat.BytesUp, seat.BytesDown, [], null, null, seat.IsForeign));
        var failures = Failures(at, [.. dropped, .. Silent(seats[false])]);
        return new(new(at, 0, sum, [.. Simulated(local), .. external], failures), null, attempt.Ring);
    }

    /// <summary>The clients that sent keys and then dropped out or were left out of the sum.</summary>
    public SecureDropouts Dropouts => new(
        Silent(Ring).Count(),
        [
            .. Ring.ExceptBy(Block.Results.Select(result => result.Client), seat => seat.Client).OrderBy(seat => seat.Client)
                .Select(seat => (seat.Client, seat.BytesUp, seat.BytesDown)),
        ]);

    private static IEnumerable<ClientResult> Simulated(IEnumerable<BlockResult> local) =>
        local.SelectMany(block => block.Results).Where(result => result.Secure is null);

    private static ClientResult[] Failures(RoundAddress at, DroppedClient[] dropped) =>
    [
        .. dropped.OrderBy(one => one.Client)
            .Select(one => new ClientResult(at, one.Client, 0, null, 0, 0, [], new(FailureKind.Dropped, one.Reason))),
    ];
}
