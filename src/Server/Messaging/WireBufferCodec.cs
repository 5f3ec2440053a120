using System.Buffers;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.WireProtocol;

namespace Starling.Server.Messaging;

/// <summary>
/// Serializes a buffer directly into a message, and deserializes it into pooled memory. An intermediate array at either end would be
/// allocated on the large object heap, where every few allocations trigger a full garbage collection.
/// </summary>
[RegisterSerializer]
internal sealed class WireBufferCodec : IFieldCodec<WireBuffer?>
{
    public void WriteField<TBufferWriter>(ref Writer<TBufferWriter> writer, uint fieldIdDelta, Type? expectedType, WireBuffer? value)
        where TBufferWriter : IBufferWriter<byte>
    {
        if (value is null)
            ReferenceCodec.WriteNullReference(ref writer, fieldIdDelta);
        else
            Write(ref writer, fieldIdDelta, expectedType, typeof(WireBuffer), value.Bytes);
    }

    /// <summary>Writes bytes as a field of the given type. <see cref="ReadValue"/> reads them back.</summary>
    public static void Write<TBufferWriter>(
        ref Writer<TBufferWriter> writer, uint fieldIdDelta, Type? expectedType, Type type, ReadOnlySpan<byte> bytes)
        where TBufferWriter : IBufferWriter<byte>
    {
        ReferenceCodec.MarkValueField(writer.Session);
        writer.WriteFieldHeader(fieldIdDelta, expectedType, type, WireType.LengthPrefixed);
        writer.WriteVarUInt32((uint)bytes.Length);
        writer.Write(bytes);
    }

    public WireBuffer? ReadValue<TInput>(ref Reader<TInput> reader, Field field)
    {
        if (field.IsReference)
            return ReferenceCodec.ReadReference<WireBuffer, TInput>(ref reader, field);
        field.EnsureWireType(WireType.LengthPrefixed);
        ReferenceCodec.MarkValueField(reader.Session);
        var length = reader.ReadVarUInt32();
        if (length > reader.Length)
            throw new OrleansException($"A message of {reader.Length} bytes declares a payload of {length} bytes.");
        var buffer = new WireBuffer((int)length);
        reader.ReadBytes(buffer.Bytes);
        return buffer;
    }
}
