namespace Starling.Server.Secure;

/// <summary>A secure sum after SHARE: with it, a server that restarts gives the same orders MASK.</summary>
/// <param name="Attempt">The attempt at the round.</param>
/// <param name="Model">SHA-256 of the round's broadcast.</param>
/// <param name="Ring">Who gave keys, in their order on the ring.</param>
/// <param name="Shares">By client: its sealed shares.</param>
/// <param name="Dropped">External clients without a seat.</param>
internal sealed record StoredRoster(int Attempt, byte[] Model, SecureMember[] Ring, Dictionary<int, byte[]> Shares, DroppedClient[] Dropped)
{
    /// <summary>What was stored after MASK, or null.</summary>
    [JsonIgnore]
    public StoredList? List { get; init; }
}

/// <summary>A secure sum after MASK: with it, a server that restarts asks for the very same shares.</summary>
/// <param name="Ring">The seats; who is not silent is in the sum.</param>
internal sealed record StoredList(SecureMember[] Ring)
{
    /// <summary>The masked updates, added up.</summary>
    [JsonIgnore]
    public byte[] Sum { get; init; } = [];
}

/// <summary>
/// What is stored of the secure sum of a round that is not committed: a JSON document in each row, and behind that of the list the masked
/// sum. Both are written once, and onto the disk. Where one is damaged both count as missing, so that no second list is ever sent for a
/// roster: the round begins anew, and clients that have masked their updates refuse it.
/// </summary>
internal sealed class SecureRecords(IRecordStore rows, string experiment)
{
    private const int OfRoster = 0, OfList = 1;

    /// <summary>The roster of a round; null where there is none for this broadcast. Deletes the rows of earlier rounds.</summary>
    public StoredRoster? Roster(int round, byte[] model)
    {
        DeleteBefore(round);
        try
        {
            if (Read<StoredRoster>(OfRoster, round).Document is { } roster && roster.Model.AsSpan().SequenceEqual(model))
                return roster with { List = Read<StoredList>(OfList, round) is ({ } list, var sum) ? list with { Sum = sum } : null };
        }
        catch (Exception e) when (e is StorageException or JsonException)
        {
            // As if there were none.
        }

        Delete(round);
        return null;
    }

    /// <exception cref="OperationCanceledException">Another process has stored one.</exception>
    public void Add(int round, StoredRoster roster) => Add(OfRoster, round, JsonSerializer.SerializeToUtf8Bytes(roster));

    /// <exception cref="OperationCanceledException">Another process has stored one.</exception>
    public void Add(int round, StoredList list) => Add(OfList, round, [.. JsonSerializer.SerializeToUtf8Bytes(list), .. list.Sum]);

    // The roster first: without its list, it would get another.
    public void Delete(int round)
    {
        rows.Delete(KeyOf(OfRoster, round));
        rows.Delete(KeyOf(OfList, round));
    }

    public void DeleteBefore(int round)
    {
        foreach (var earlier in Rounds(OfRoster).Union(Rounds(OfList)).Where(kept => kept < round))
            Delete(earlier);

        IEnumerable<int> Rounds(int owner) => rows.Rounds(experiment, Table.SecureSum, owner);
    }

    private RecordKey KeyOf(int owner, int round) => new(experiment, Table.SecureSum, owner, round);

    private void Add(int owner, int round, byte[] row)
    {
        if (!rows.Add(KeyOf(owner, round), row))
            throw new OperationCanceledException($"Another process has taken over the secure aggregation of round {round}.");
    }

    private (T? Document, byte[] After) Read<T>(int owner, int round)
        where T : class
    {
        var key = KeyOf(owner, round);
        if (rows.Read(key) is not { } row)
            return (null, []);
        if (DocumentVersion.IsNewer(row.Bytes))
            throw new NewerVersionException(key);
        var json = new Utf8JsonReader(row.Bytes);
        var found = (JsonSerializer.Deserialize<T>(ref json), row.Bytes[(int)json.BytesConsumed..].ToArray());
        row.Recycle();
        return found;
    }
}
