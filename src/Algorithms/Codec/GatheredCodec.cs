namespace Starling.Algorithms.Codec;

/// <summary>Vectors of several clients: their int32 number, then for each client its int32 number and 4d bytes. Sums are longer.</summary>
internal sealed class GatheredCodec : GroupedCodec<Vector>
{
    public override object Add(object into, object value)
    {
        var (first, second) = ((Gathered)into, (Gathered)value);
        return new Gathered([.. first.Clients, .. second.Clients], [.. first.Vectors, .. second.Vectors.Select(Copy)]);
    }

    protected override Gathered Create(int[] groups, Vector[] values) => new(groups, values);
}
