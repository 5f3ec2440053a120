namespace Starling.Algorithms.Codec;

/// <summary>Encodes the number of groups as an int32, and then each group's int32 number and its value.</summary>
internal class GroupedCodec<T> : FieldCodec
    where T : class
{
    private readonly FieldCodec _value = FieldCodecs.For(typeof(T));

    public override int Size(object value) =>
        ((Grouped<T>)value).Values.Aggregate(sizeof(int), (size, each) => checked(size + sizeof(int) + _value.Size(each)));

    public override void Write(object value, ref WireWriter to)
    {
        var grouped = (Grouped<T>)value;
        to.Write(grouped.Groups.Length);
        for (var i = 0; i < grouped.Groups.Length; i++)
        {
            to.Write(grouped.Groups[i]);
            _value.Write(grouped.Values[i], ref to);
        }
    }

    public override object Read(ref WireReader from)
    {
        var count = from.Read<int>();
        if (count < 0 || count > from.Left / sizeof(int))
            throw new CodecException($"The data declares {count} entries, but only {from.Left} bytes remain.");
        var (groups, values) = (new int[count], new T[count]);
        for (var i = 0; i < count; i++)
            (groups[i], values[i]) = (from.Read<int>(), (T)_value.Read(ref from));
        return Create(groups, values);
    }

    public override object Add(object into, object value)
    {
        var (first, second) = ((Grouped<T>)into, (Grouped<T>)value);
        var (groups, sums) = (first.Groups.ToList(), first.Values.ToList());
        foreach (var (group, part) in second.Groups.Zip(second.Values))
        {
            var place = groups.BinarySearch(group);
            if (place >= 0)
            {
                sums[place] = (T)_value.Add(sums[place], part);
                continue;
            }

            groups.Insert(~place, group);
            sums.Insert(~place, (T)_value.Replace(part, Copy));
        }

        return new Grouped<T>([.. groups], [.. sums]);
    }

    public override object Replace(object value, Func<object, object> with) =>
        Create(((Grouped<T>)value).Groups, Array.ConvertAll(((Grouped<T>)value).Values, each => (T)_value.Replace(each, with)));

    protected virtual Grouped<T> Create(int[] groups, T[] values) => new(groups, values);

    // The vectors of the second term are recycled with it.
    protected static Vector Copy(object leaf)
    {
        var copy = ((Vector)leaf).Clone();
        VectorScope.KeepOutside(copy);
        return copy;
    }
}
