using System.Runtime.InteropServices;

namespace Starling.Server.Messaging;

/// <summary>
/// An encoded message or state. It is passed by reference within a process and as bytes between processes. A payload that is too large for
/// a message between silos is sent as a <see cref="Transfer"/>, which the receiver fetches with <see cref="Transfers.Open(Payload?)"/>.
/// </summary>
[GenerateSerializer]
[Immutable]
[Alias("starling.Payload")]
[SerializationCallbacks(typeof(TransferHooks))]
internal sealed class Payload
{
    [NonSerialized]
    private WireBuffer? _buffer;

    [NonSerialized]
    private Lazy<BlobSource>? _blob;

    [NonSerialized]
    private Transfer? _transfer;

    // Bytes of the message that it travels in, where there is more than this.
    [NonSerialized]
    private long _load;

    /// <summary>Wraps a buffer, which must not be changed afterwards.</summary>
    public Payload(WireBuffer buffer) => _buffer = buffer;

    /// <summary>Encodes a vector of shape (d) in 4d bytes.</summary>
    public static Payload From(Vector vector)
    {
        var buffer = new WireBuffer(4 * vector.Length);
        vector.Storage.CopyToHost(MemoryMarshal.Cast<byte, float>(buffer.Bytes));
        return new(buffer);
    }

    /// <summary>Returns the total size of the payloads in bytes. Null counts as 0.</summary>
    public static long LengthOf(IEnumerable<Payload?>? payloads) => payloads?.Sum(payload => (long?)payload?.Length) ?? 0;

    /// <summary>Marks payloads as part of one message. If they are too large together, each is transferred separately.</summary>
    public static void Join(IEnumerable<Payload?> payloads)
    {
        Payload[] all = [.. payloads.OfType<Payload>()];
        var load = LengthOf(all);
        foreach (var payload in all)
            payload._load = load;
    }

    /// <exception cref="InvalidOperationException">The content is on another silo and has not been fetched.</exception>
    public WireBuffer Buffer => _buffer ?? throw new InvalidOperationException($"{_transfer} has not been fetched.");

    public int Length => _buffer?.Length ?? _transfer!.Length;

    /// <summary>Whether the content is in this process.</summary>
    public bool IsHere => _buffer is not null;

    /// <summary>The content as it is sent to external clients, hashed once for all streams.</summary>
    public BlobSource Blob => LazyInitializer.EnsureInitialized(ref _blob, () => new(() => new(Buffer.Memory))).Value;

    /// <summary>The content, or null if it is sent as a chunked transfer.</summary>
    [Id(0)]
    public WireBuffer? Direct
    {
        get => _transfer is null ? Buffer : null;
        set => _buffer = value;
    }

    /// <summary>The location of the content, or null if it is in the message.</summary>
    [Id(1)]
    public Transfer? Transfer
    {
        get => _transfer;
        set => (_transfer, _buffer) = (value, value is null ? _buffer : null);
    }

    /// <summary>Offers the content as a chunked transfer if it does not fit in a message.</summary>
    internal void Leave(Transfers transfers)
    {
        if (IsHere)
            _transfer = transfers.IsTooMuch(Math.Max(_load, Length)) ? transfers.Offer(this) : null;
    }

    internal void Arrive(WireBuffer content) => (_buffer, _transfer) = (content, null);
}
