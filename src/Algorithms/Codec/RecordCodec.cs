using System.Reflection;

namespace Starling.Algorithms.Codec;

/// <summary>A positional record: its fields one after another, in the order of its constructor.</summary>
internal class RecordCodec : FieldCodec
{
    private readonly ConstructorInvoker? _construct;
    private readonly MethodInvoker[]? _getters;
    private readonly string[] _names = [];
    private readonly FieldCodec[] _fields;

    /// <summary>Creates the codec of a record without a type, whose values are arrays with one element per field.</summary>
    public RecordCodec(FieldCodec[] fields) => _fields = fields;

    /// <param name="type">The record.</param>
    /// <param name="slots">The codec of its field of type <c>object[]</c>, if it has one.</param>
    public RecordCodec(Type type, FieldCodec? slots = null)
    {
        var constructor = type.GetConstructors().OrderByDescending(c => c.GetParameters().Length).First();
        var parameters = constructor.GetParameters();
        _construct = ConstructorInvoker.Create(constructor);
        _fields = [.. parameters.Select(p => slots is not null && p.ParameterType == typeof(object[]) ? slots : FieldCodecs.For(p))];
        _names = [.. parameters.Select(parameter => parameter.Name!)];
        _getters = [.. parameters.Select(p => MethodInvoker.Create(type.GetProperty(p.Name!)!.GetMethod!))];
        if (_fields.SkipWhile(field => field is not PacketCodec).Any(field => field is not PacketCodec))
            throw new NotSupportedException($"In {type.Name}, Packet fields must come after all other fields.");
    }

    /// <summary>The codec of the first field.</summary>
    public FieldCodec First => _fields[0];

    /// <summary>The fields in their order.</summary>
    /// <param name="dim">Number of parameters d.</param>
    public IReadOnlyList<MessageField> Fields(int dim) =>
        [.. _names.Zip(_fields, (name, field) => new MessageField(name, field.FixedSize(dim), field is PacketCodec))];

    public override long LeastSize(long dim) => _fields.Sum(field => field.LeastSize(dim));

    public override long FilledSize(long dim) => _fields.Sum(field => field.FilledSize(dim));

    public override int Size(object value)
    {
        var size = 0;
        for (var i = 0; i < _fields.Length; i++)
            size = checked(size + _fields[i].Size(Get(value, i)));
        return size;
    }

    public override void Write(object value, ref WireWriter to)
    {
        for (var i = 0; i < _fields.Length; i++)
            _fields[i].Write(Get(value, i), ref to);
    }

    public override void Digest(object value, Fingerprint into)
    {
        for (var i = 0; i < _fields.Length; i++)
            _fields[i].Digest(Get(value, i), into);
    }

    public override object Read(ref WireReader from)
    {
        var values = new object[_fields.Length];
        for (var i = 0; i < values.Length; i++)
            values[i] = _fields[i] is PacketCodec ? from.ReadPacket(values.Length - i) : _fields[i].Read(ref from);
        return Create(values);
    }

    public override object Add(object into, object value)
    {
        var sums = new object[_fields.Length];
        for (var i = 0; i < sums.Length; i++)
            sums[i] = _fields[i].Add(Get(into, i), Get(value, i));
        return Create(sums);
    }

    public override object Replace(object value, Func<object, object> with)
    {
        // Most who call only look at the fields, once for every message: then there is nothing to build.
        object[]? values = null;
        for (var i = 0; i < _fields.Length; i++)
        {
            var field = Get(value, i);
            var replaced = _fields[i].Replace(field, with);
            if (!ReferenceEquals(field, replaced))
                values ??= FieldsOf(value);
            if (values is not null)
                values[i] = replaced;
        }

        return values is null ? value : Create(values);
    }

    private object[] FieldsOf(object value)
    {
        var values = new object[_fields.Length];
        for (var i = 0; i < values.Length; i++)
            values[i] = Get(value, i);
        return values;
    }

    private object Get(object value, int field) => _getters is null ? ((object[])value)[field] : _getters[field].Invoke(value)!;

    private object Create(object[] values) => _construct is null ? values : _construct.Invoke(values.AsSpan()!)!;
}

/// <summary>A field of a message.</summary>
/// <param name="Name">What its record calls it, such as DeltaC.</param>
/// <param name="Bytes">Its encoded length; null where messages differ.</param>
/// <param name="IsPacket">Whether it is a vector that may be compressed.</param>
internal sealed record MessageField(string Name, int? Bytes, bool IsPacket);
