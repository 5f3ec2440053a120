namespace Starling.Algorithms.Codec;

/// <summary>A value that may be missing: one byte, 0 or 1, in front of it.</summary>
internal sealed class OptionalCodec(FieldCodec inner) : FieldCodec
{
    public override int Size(object value) => 1 + (value is null ? 0 : inner.Size(value));

    public override long FilledSize(long dim) => inner.FilledSize(dim);

    public override void Write(object value, ref WireWriter to)
    {
        to.Write((byte)(value is null ? 0 : 1));
        if (value is not null)
            inner.Write(value, ref to);
    }

    public override void Digest(object value, Fingerprint into)
    {
        into.Append([(byte)(value is null ? 0 : 1)]);
        if (value is not null)
            inner.Digest(value, into);
    }

    public override object Read(ref WireReader from) => from.Read<byte>() switch
    {
        0 => null!,
        1 => inner.Read(ref from),
        var other => throw new CodecException($"An optional value must start with 0 or 1, but starts with {other}."),
    };

    public override object Add(object into, object value) =>
        into is null ? value : value is null ? into : inner.Add(into, value);

    public override object Replace(object value, Func<object, object> with) => value is null ? null! : inner.Replace(value, with);
}
