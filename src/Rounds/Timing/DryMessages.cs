namespace Starling.Rounds.Timing;

/// <summary>Gives each client the message lengths of a <see cref="DryRun"/> that fit the rounds in which it has taken part.</summary>
internal sealed class DryMessages(DryRun lengths, int clients)
{
    // The round of each client's last aggregated update. It is not needed if all clients have the same lengths.
    private readonly int[]? _lastRounds = lengths.IsAlikeForAll ? null : new int[clients];
    private int _lastAggregation;

    public DryRun Lengths => lengths;

    /// <summary>The lengths of the last round in which a client joined late or returned, or null if that made no difference.</summary>
    public DryRound? Late { get; private set; }

    public Messages FindLengths(int client, int round)
    {
        if (lengths.OfClient is { } ofClient)
            return ofClient(client);

        // The first broadcast may be shorter, in whichever round it is sent, and so may one that follows an empty round.
        var followsEmptyRound = _lastAggregation < round - 1 && !lengths.IgnoresEmptyRounds;
        var dry = lengths.At(followsEmptyRound && _lastAggregation == 0 && !lengths.IsCyclic ? 1 : round);
        var messages = dry.InStep;
        if (_lastRounds?[client] is { } last && round > 1 && (last == 0 || last != _lastAggregation))
        {
            messages = last == 0 ? dry.First : dry.Returning;
            Late = dry;
        }

        return followsEmptyRound && dry.DownAfterEmptyRound is { } down ? messages with { Down = down } : messages;
    }

    /// <summary>Records that a round aggregated a client's update, which may stem from an earlier broadcast.</summary>
    public void RecordUpdate(int client, int broadcastRound, int round)
    {
        _lastRounds?[client] = broadcastRound;
        _lastAggregation = round;
    }

    /// <summary>Sends the broadcast to the receivers, and aggregates the updates of the participants among them.</summary>
    public RoundOutcome RunRound(int round, int[] receivers, int[] participants)
    {
        var up = ListLengths(participants, round, messages => messages.Up);
        var down = ListLengths(receivers, round, messages => messages.Down);
        var broadcastBytes = FindLengths(receivers.FirstOrDefault(), round).Down;
        foreach (var client in participants)
            RecordUpdate(client, round, round);
        return new(participants, up, down, "") { Receivers = receivers, BroadcastBytes = broadcastBytes };
    }

    private long[] ListLengths(int[] some, int round, Func<Messages, long> direction) => _lastRounds is null
        ? Enumerable.Repeat(direction(FindLengths(0, round)), some.Length).ToArray()
        : Array.ConvertAll(some, client => direction(FindLengths(client, round)));
}
