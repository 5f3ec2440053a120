namespace Starling.Algorithms.Codec;

/// <summary>Vectors of several clients: their int32 number, then for each client its int32 number and 4d bytes. Sums are longer.</summary>
internal sealed class GatheredCodec : FieldCodec
{
    private static readonly VectorCodec _vector = new();

    public override int Size(object value) =>
        ((Gathered)value).Vectors.Aggregate(sizeof(int), (size, vector) => checked(size + sizeof(int) + _vector.Size(vector)));

    public override void Write(object value, ref WireWriter to)
    {
        var gathered = (Gathered)value;
        to.Write(gathered.Clients.Length);
        for (var i = 0; i < gathered.Clients.Length; i++)
        {
            to.Write(gathered.Clients[i]);
            _vector.Write(gathered.Vectors[i], ref to);
        }
    }

    public override object Read(ref WireReader from)
    {
        var count = from.Read<int>();
        if (count < 0 || count > from.Left / sizeof(int))
            throw new CodecException($"The data declares {count} vectors, but only {from.Left} bytes remain.");
        var (clients, vectors) = (new int[count], new Vector[count]);
        for (var i = 0; i < count; i++)
            (clients[i], vectors[i]) = (from.Read<int>(), from.ReadVector());
        return new Gathered(clients, vectors);
    }

    // The vectors of the second one last no longer than it does.
    public override object Add(object into, object value)
    {
        var (first, second) = ((Gathered)into, (Gathered)value);
        var copies = Array.ConvertAll(second.Vectors, vector => vector.Clone());
        Array.ForEach(copies, VectorScope.KeepOutside);
        return new Gathered([.. first.Clients, .. second.Clients], [.. first.Vectors, .. copies]);
    }

    public override void Visit(object value, Action<Vector> visit) => Array.ForEach(((Gathered)value).Vectors, visit);

    public override object Replace(object value, Func<object, object> with) =>
        new Gathered(((Gathered)value).Clients, Array.ConvertAll(((Gathered)value).Vectors, vector => (Vector)with(vector)));
}
