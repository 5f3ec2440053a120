namespace Starling.Server.Messaging;

/// <summary>A sum of uploads. Within a process, it is an object or a file. Between processes, it is sent in encoded form.</summary>
[GenerateSerializer]
[Immutable]
[Alias("starling.PartialSum")]
[SerializationCallbacks(typeof(TransferHooks))]
internal sealed class PartialSum
{
    [NonSerialized]
    private readonly StateCodec? _codec;

    [NonSerialized]
    private object? _sum;

    [NonSerialized]
    private string? _path;

    /// <summary>Wraps a sum, which must not be changed afterwards.</summary>
    public PartialSum(StateCodec codec, object sum) => (_codec, _sum) = (codec, sum);

    public bool IsInFile => _path is not null;

    /// <summary>The encoded sum if it fits in a message; otherwise null.</summary>
    [Id(0)]
    public byte[]? Bytes { get; set; }

    /// <summary>The encoded sum if it is too large for a message; otherwise null.</summary>
    [Id(1)]
    public Payload? Large { get; set; }

    /// <summary>Transfers ownership of the sum to the caller, which may change it. Call it only once.</summary>
    /// <param name="codec">Decodes the sum if it arrived as bytes.</param>
    public object Take(StateCodec codec)
    {
        if (_sum is { } sum)
            return sum;

        // Whoever fetches a large one may share its memory with others.
        if (Large is not null)
            return codec.Decode(Large.Buffer);
        var encoded = _path is null ? WireBuffer.Of(Bytes!) : Stored(_path);
        sum = codec.Decode(encoded);
        encoded.Recycle();
        return sum;
    }

    /// <summary>Writes the sum to a file and recycles its memory.</summary>
    public void MoveTo(string path)
    {
        var encoded = _codec!.Encode(_sum!);
        File.WriteAllBytes(path, encoded.Bytes);
        encoded.Recycle();
        _codec.Recycle(_sum!);
        (_sum, _path) = (null, path);
    }

    /// <summary>Encodes the sum for another silo.</summary>
    internal void Leave(Transfers transfers)
    {
        // Read first: whoever lets it go has left it encoded before.
        var sum = Volatile.Read(ref _sum);
        if (Bytes is not null || Large is not null)
            return;
        var encoded = _path is null ? _codec!.Encode(sum!) : Stored(_path);
        if (transfers.IsTooMuch(encoded.Length))
        {
            (Large, _sum) = (new(encoded), null);
            return;
        }

        Bytes = encoded.Bytes.ToArray();
        encoded.Recycle();
    }

    private static WireBuffer Stored(string path)
    {
        using var file = File.OpenRead(path);
        var buffer = new WireBuffer((int)file.Length);
        file.ReadExactly(buffer.Bytes);
        return buffer;
    }
}
