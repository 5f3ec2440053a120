using System.Buffers;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.WireProtocol;

namespace Starling.Server.Grains;

/// <summary>
/// Writes a buffer into a message from where it lies, and reads it into recycled memory. An array in between, at either end, is a large
/// object, and every few of those cost a collection of the whole heap.
/// </summary>
[RegisterSerializer]
internal sealed class WireBufferCodec : IFieldCodec<WireBuffer?>
{
    public void WriteField<TBufferWriter>(ref Writer<TBufferWriter> writer, uint fieldIdDelta, Type? expectedType, WireBuffer? value)
        where TBufferWriter : IBufferWriter<byte>
    {
        if (value is null)
        {
            ReferenceCodec.WriteNullReference(ref writer, fieldIdDelta);
            return;
        }

        ReferenceCodec.MarkValueField(writer.Session);
        writer.WriteFieldHeader(fieldIdDelta, expectedType, typeof(WireBuffer), WireType.LengthPrefixed);
        writer.WriteVarUInt32((uint)value.Length);
        writer.Write(value.Bytes);
    }

    public WireBuffer? ReadValue<TInput>(ref Reader<TInput> reader, Field field)
    {
        if (field.IsReference)
            return ReferenceCodec.ReadReference<WireBuffer, TInput>(ref reader, field);
        field.EnsureWireType(WireType.LengthPrefixed);
        ReferenceCodec.MarkValueField(reader.Session);
        var length = reader.ReadVarUInt32();
        if (length > reader.Length)
            throw new OrleansException($"A message of {reader.Length} bytes announces a content of {length}.");
        var buffer = new WireBuffer((int)length);
        reader.ReadBytes(buffer.Bytes);
        return buffer;
    }
}
