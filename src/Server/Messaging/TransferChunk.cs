using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.WireProtocol;

namespace Starling.Server.Messaging;

/// <summary>One chunk of a <see cref="Transfer"/>. A chunk received from another silo occupies the whole of its own buffer.</summary>
[Immutable]
[Alias("starling.ParcelPiece")]
internal sealed record TransferChunk(WireBuffer Buffer, int Offset, int Length)
{
    public ReadOnlySpan<byte> Bytes => Buffer.Bytes.Slice(Offset, Length);

    /// <summary>Creates a chunk that covers a whole buffer.</summary>
    public static TransferChunk From(WireBuffer buffer) => new(buffer, 0, buffer.Length);
}

/// <summary>Serializes a chunk in the same way as <see cref="WireBufferCodec"/> serializes a whole buffer.</summary>
[RegisterSerializer]
internal sealed class TransferChunkCodec : IFieldCodec<TransferChunk>
{
    private readonly WireBufferCodec _buffers = new();

    public void WriteField<TBufferWriter>(ref Writer<TBufferWriter> writer, uint fieldIdDelta, Type? expectedType, TransferChunk? value)
        where TBufferWriter : System.Buffers.IBufferWriter<byte> =>
        WireBufferCodec.Write(ref writer, fieldIdDelta, expectedType, typeof(TransferChunk), value!.Bytes);

    public TransferChunk ReadValue<TInput>(ref Reader<TInput> reader, Field field) =>
        TransferChunk.From(_buffers.ReadValue(ref reader, field)!);
}
