using Microsoft.Extensions.DependencyInjection;

namespace Starling.Server.Tests.Storage;

/// <summary>Rows of another store; a test overrides what shall happen differently.</summary>
internal abstract class ForwardingRows(IRecordStore rows) : IRecordStore
{
    /// <summary>Replaces a silo's record store with a wrapper around it.</summary>
    public static void WrapStore(IServiceCollection services, Func<IRecordStore, IRecordStore> wrap)
    {
        var create = services.Last(service => service.ServiceType == typeof(IRecordStore)).ImplementationFactory!;
        services.AddSingleton(provider => wrap((IRecordStore)create(provider)));
    }

    public bool Add(RecordKey key, ReadOnlySpan<byte> value)
    {
        BeforeAdd(key);
        return rows.Add(key, value);
    }

    public bool Add(RecordKey first, byte[][] values, RecordKey with, ReadOnlySpan<byte> content)
    {
        BeforeAdd(first with { Round = first.Round + values.Length - 1 });
        return rows.Add(first, values, with, content);
    }

    public virtual void Write(RecordKey key, ReadOnlySpan<byte> value) => rows.Write(key, value);

    public virtual WireBuffer? Read(RecordKey key) => rows.Read(key);

    public virtual IReadOnlyList<int> Rounds(string experiment, Table table, int owner = 0) => rows.Rounds(experiment, table, owner);

    public virtual void Flush(IEnumerable<RecordKey> keys) => rows.Flush(keys);

    public void Delete(RecordKey key) => rows.Delete(key);

    public virtual void DeleteAll(string experiment, Table table) => rows.DeleteAll(experiment, table);

    public IReadOnlyList<Table> Tables(string experiment) => rows.Tables(experiment);

    public IEnumerable<byte[]> ReadPrefixes(string experiment, Table table, int length) => rows.ReadPrefixes(experiment, table, length);

    public IReadOnlyList<string> Experiments(Table table) => rows.Experiments(table);

    protected virtual void BeforeAdd(RecordKey key)
    {
    }
}
