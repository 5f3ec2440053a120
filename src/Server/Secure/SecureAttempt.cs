namespace Starling.Server.Secure;

/// <summary>What the attempts at an experiment's secure sums share.</summary>
/// <param name="Read">Reads a masked update.</param>
internal sealed record SecureServices(PhaseCalls Calls, SecureRecords Rows, Func<StoredReply, Task<Payload>> Read, TimeProvider Time);

/// <summary>
/// One attempt at the secure sum of a round, from SHARE on. Before a phase whose orders must never change, what they follow from is stored.
/// Used within the aggregator's turns.
/// </summary>
internal sealed class SecureAttempt
{
    private readonly RoundAddress _at;
    private readonly SecureServices _services;
    private readonly Roster _roster;
    private readonly CancellationToken _cancellation;
    private SealedShares? _shares;
    private byte[]? _storedSum;

    private SecureAttempt(Roster roster, SecureMember[] ring, SecureServices services, CancellationToken cancellation)
    {
        (_roster, Ring, _services, _cancellation) = (roster, ring, services, cancellation);
        _at = new(roster.Terms.Experiment, roster.Terms.Round, roster.Terms.Attempt);
    }

    /// <summary>Who gave keys, in their order on the ring.</summary>
    public SecureMember[] Ring { get; }

    /// <summary>Who has not fallen silent, ascending.</summary>
    public SecureMember[] Staying => [.. Ring.Where(seat => seat.Silence is null).OrderBy(seat => seat.Client)];

    /// <summary>Clients that must stay.</summary>
    public int Needed => _roster.Threshold;

    /// <summary>Whose masked updates are added up, ascending.</summary>
    public int[] InSum { get; private set; } = [];

    /// <summary>After MASK: who gave a masked update, and gives no second.</summary>
    public int[] Spent { get; private set; } = [];

    /// <summary>After MASK: whose shares most of its neighbours could not open.</summary>
    public int[] Spoilers { get; private set; } = [];

    /// <summary>Why there is no sum.</summary>
    public string Void { get; private set; } = "";

    /// <param name="seats">At least 3, with sound keys of which none is doubled.</param>
    public static SecureAttempt Begin(SecureTerms terms, SecureMember[] seats, SecureServices services, CancellationToken cancellation)
    {
        var roster = Roster.Draw(terms, Array.ConvertAll(seats, EntryOf));
        var byClient = seats.ToDictionary(seat => seat.Client);
        return new(roster, [.. roster.Ring.Select(entry => byClient[entry.Client])], services, cancellation);
    }

    /// <summary>Goes on after SHARE, or after MASK where its list is stored.</summary>
    public static SecureAttempt Resume(SecureTerms terms, StoredRoster stored, SecureServices services, CancellationToken cancellation)
    {
        var roster = new Roster(terms, Array.ConvertAll(stored.Ring, EntryOf));
        return new(roster, stored.List?.Ring ?? stored.Ring, services, cancellation)
        {
            _shares = new(roster, stored.Shares),
            _storedSum = stored.List?.Sum,
        };
    }

    public static KeyEntry EntryOf(SecureMember seat) => new(seat.Client, seat.Keys);

    /// <param name="dropped">External clients without a seat; stored with the roster.</param>
    /// <returns>Whether enough gave shares.</returns>
    public async Task<bool> Share(DroppedClient[] dropped)
    {
        var replies = await Ask(RemoteWork.Share, client => (_roster.Order(client), _roster.ReplyLength));
        var given = SecureMember.Willing(Ring).ToDictionary(seat => seat.Client, seat => replies[seat.Client].Secure!.Content);
        return await Task.Run(() =>
        {
            _shares = new(_roster, given);
            if (!_shares.AreEnough)
                return false;
            _services.Rows.Add(_at.Round, new StoredRoster(_at.Attempt, _roster.Terms.Model, Ring, given, dropped));
            return true;
        });
    }

    /// <returns>The masked sum; null where too few are left.</returns>
    public async Task<byte[]?> Mask()
    {
        if (_storedSum is not null)
            return _storedSum;
        var replies = await Ask(RemoteWork.Mask, client => (_shares!.Order(client), (int)_roster.Terms.Layout.Length));
        Spent = [.. Staying.Select(seat => seat.Client)];
        Spoilers =
        [
            .. replies.Values.SelectMany(reply => reply.Secure?.Unopened ?? []).CountBy(client => client)
                .Where(named => replies.ContainsKey(named.Key) && 2 * named.Value >= _shares!.Givers(named.Key).Length)
                .Select(named => named.Key),
        ];
        while (SecureMember.Willing(Ring) is var staying && await Task.Run(() => UnmaskingOf(staying).IsPossible))
        {
            if (await Add(staying, replies) is not { } sum)
                continue;
            await Task.Run(() => _services.Rows.Add(_at.Round, new StoredList(Ring) { Sum = sum }));
            return sum;
        }

        Void = TooFew("MASK");
        return null;
    }

    /// <summary>Takes the masks off the sum, in place.</summary>
    /// <returns>Whether it could.</returns>
    public async Task<bool> Unmask(byte[] sum)
    {
        var unmasking = await Task.Run(() => UnmaskingOf(Staying));
        var replies = await Ask(RemoteWork.Unmask, client => (unmasking.Order(client), unmasking.ReplyLength(client)));
        var given = Staying.ToDictionary(seat => seat.Client, seat => replies[seat.Client].Secure!.Content);
        Void = await Task.Run(() => !unmasking.CanJoin(given.ContainsKey) ? TooFew("UNMASK")
            : unmasking.Unmask(sum, given) is [var spoiled, ..] ? $"the secret of client {spoiled} cannot be reconstructed from its shares"
            : "");
        InSum = Void == "" ? unmasking.Clients : [];
        return Void == "";
    }

    private Task<Dictionary<int, RemoteReply>> Ask(RemoteWork phase, Func<int, (byte[], int)> order) =>
        _services.Calls.Ask(_at, phase, Staying, order, Needed, _cancellation);

    private Unmasking UnmaskingOf(SecureMember[] inSum) => new(_shares!, inSum.Select(seat => seat.Client));

    private string TooFew(string phase) => Staying.Length < Needed
        ? $"{Staying.Length} clients remained in {phase}, but {Needed} are required"
        : $"too few neighbours of one client remained in {phase}";

    // One update at a time, so that memory does not grow with the clients. Null where a file is lost: its client is silent then.
    // A silo that does not answer pauses the round instead, which goes on with the same orders.
    private async Task<byte[]?> Add(SecureMember[] seats, Dictionary<int, RemoteReply> replies)
    {
        var (layout, isWhole) = (_roster.Terms.Layout, true);
        var sum = new byte[layout.Length];
        foreach (var seat in seats)
        {
            _cancellation.ThrowIfCancellationRequested();
            try
            {
                var update = (await _services.Read(replies[seat.Client].Message!)).Buffer;
                await Task.Run(() => layout.Add(sum, update.Bytes));
                update.Recycle();
            }
            catch (CodecException e)
            {
                (seat.Silence, isWhole) = ($"The server lost its masked update: {e.Message}", false);
            }
        }

        return isWhole ? sum : null;
    }
}
