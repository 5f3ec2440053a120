using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.WireProtocol;

namespace Starling.Server.Grains;

/// <summary>Bytes of a <see cref="Parcel"/>. One that has come from another silo has a buffer of its own, which it fills.</summary>
[Immutable]
[Alias("starling.ParcelPiece")]
internal sealed record ParcelPiece(WireBuffer Buffer, int Offset, int Length)
{
    public ReadOnlySpan<byte> Bytes => Buffer.Bytes.Slice(Offset, Length);

    /// <summary>All of a buffer.</summary>
    public static ParcelPiece Of(WireBuffer buffer) => new(buffer, 0, buffer.Length);
}

/// <summary>Sends a piece as <see cref="WireBufferCodec"/> sends a whole buffer.</summary>
[RegisterSerializer]
internal sealed class ParcelPieceCodec : IFieldCodec<ParcelPiece>
{
    private readonly WireBufferCodec _buffers = new();

    public void WriteField<TBufferWriter>(ref Writer<TBufferWriter> writer, uint fieldIdDelta, Type? expectedType, ParcelPiece? value)
        where TBufferWriter : System.Buffers.IBufferWriter<byte> =>
        WireBufferCodec.Write(ref writer, fieldIdDelta, expectedType, typeof(ParcelPiece), value!.Bytes);

    public ParcelPiece ReadValue<TInput>(ref Reader<TInput> reader, Field field) => ParcelPiece.Of(_buffers.ReadValue(ref reader, field)!);
}
