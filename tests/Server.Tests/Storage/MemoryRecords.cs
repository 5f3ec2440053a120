using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace Starling.Server.Tests.Storage;

/// <summary>A store in memory that keeps each experiment's records as they were after every change.</summary>
internal class MemoryRecords : IRecordStore
{
    private readonly ConcurrentDictionary<string, ImmutableList<StoreSnapshot>> _histories = [];
    private readonly Lock _gate = new();

    /// <summary>Selects records that fail their checksum whenever they are written.</summary>
    public Predicate<RecordKey> Corrupts { get; set; } = _ => false;

    /// <summary>Runs before a record is written, and may throw.</summary>
    public Action<RecordKey> BeforeWrite { get; set; } = _ => { };

    /// <summary>Runs before a record is read, and may throw.</summary>
    public Action<RecordKey> BeforeRead { get; set; } = _ => { };

    /// <summary>The records as they were when each was first flushed.</summary>
    public ConcurrentDictionary<RecordKey, StoreSnapshot> Flushes { get; } = [];

    public ImmutableList<StoreSnapshot> GetHistory(string id) => _histories.GetValueOrDefault(id) ?? [new([])];

    /// <summary>Creates an experiment from the records of another.</summary>
    public void Restore(string id, StoreSnapshot snapshot) =>
        _histories[id] = [new(snapshot.Records.ToImmutableDictionary(record => record.Key with { Experiment = id }, record => record.Value))];

    public bool Add(RecordKey key, ReadOnlySpan<byte> value) => Store([Encode(key, value)], mustBeNew: 1);

    public bool Add(RecordKey first, byte[][] values, RecordKey with, ReadOnlySpan<byte> content)
    {
        var commits = values.Select((value, index) => Encode(first with { Round = first.Round + index }, value));
        return Store([.. commits, Encode(with, content)], values.Length);
    }

    public void Write(RecordKey key, ReadOnlySpan<byte> value) => Store([Encode(key, value)], mustBeNew: 0);

    public void Flush(IEnumerable<RecordKey> keys)
    {
        foreach (var key in keys.Where(key => GetRecords(key.Experiment).ContainsKey(key)))
            Flushes.TryAdd(key, GetHistory(key.Experiment)[^1]);
    }

    public WireBuffer? Read(RecordKey key)
    {
        BeforeRead(key);
        if (!GetRecords(key.Experiment).TryGetValue(key, out var record))
            return null;
        using var content = new MemoryStream(record);
        return RecordFormat.Parse(key, record.Length, content.ReadExactly);
    }

    public IReadOnlyList<int> Rounds(string experiment, Table table, int owner = 0) => GetHistory(experiment)[^1].ListRounds(table, owner);

    public void Delete(RecordKey key) => Remove(key.Experiment, stored => stored == key);

    public void DeleteAll(string experiment, Table table) => Remove(experiment, stored => stored.Table == table);

    public IReadOnlyList<Table> Tables(string experiment) => [.. GetRecords(experiment).Keys.Select(key => key.Table).Distinct().Order()];

    public IEnumerable<byte[]> ReadPrefixes(string experiment, Table table, int length) =>
        GetRecords(experiment).Where(record => record.Key.Table == table).Select(record => record.Value.Take(length).ToArray());

    public IReadOnlyList<string> Experiments(Table table) =>
        [.. _histories.Keys.Where(id => GetRecords(id).ContainsKey(new(id, table))).Order(StringComparer.Ordinal)];

    private ImmutableDictionary<RecordKey, byte[]> GetRecords(string id) => GetHistory(id)[^1].Records;

    private KeyValuePair<RecordKey, byte[]> Encode(RecordKey key, ReadOnlySpan<byte> value)
    {
        BeforeWrite(key);
        byte[] record = [.. RecordFormat.Head(value), .. value];
        if (Corrupts(key))
            record[^1] ^= 1;
        return new(key, record);
    }

    private bool Store(KeyValuePair<RecordKey, byte[]>[] records, int mustBeNew)
    {
        var id = records[0].Key.Experiment;
        lock (_gate)
        {
            if (records.Take(mustBeNew).Any(record => GetRecords(id).ContainsKey(record.Key)))
                return false;
            _histories[id] = GetHistory(id).Add(new(GetRecords(id).SetItems(records)));
            return true;
        }
    }

    private void Remove(string id, Func<RecordKey, bool> selects)
    {
        lock (_gate)
        {
            var keys = GetRecords(id).Keys.Where(selects).ToArray();
            if (keys.Length > 0)
                _histories[id] = GetHistory(id).Add(new(GetRecords(id).RemoveRange(keys)));
        }
    }
}

/// <summary>Like a database, this store makes a server gather commits and write client states in batches.</summary>
internal sealed class BatchMemoryRecords : MemoryRecords, IBatchRecordStore
{
    public void Write(RecordKey key, IEnumerable<(int Owner, int Start, WireBuffer Value)> rows, int kept)
    {
        foreach (var (owner, start, value) in rows)
        {
            Write(key with { Owner = owner }, value.Bytes);
            new ExperimentStore(this).Prune(key with { Owner = owner }, start, kept);
        }
    }
}
