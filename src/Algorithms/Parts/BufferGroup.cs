namespace Starling.Algorithms.Parts;

/// <summary>The averaged or the personal buffers, as an array of their own.</summary>
internal sealed class BufferGroup
{
    // For each value of the group, its index in s and its buffer.
    private readonly (int Index, ChangingBuffer Buffer)[] _values;

    /// <param name="tensors">The buffers with their places in the whole model.</param>
    /// <param name="offset">The place of s in the whole model.</param>
    public BufferGroup(IEnumerable<(TensorSlot Slot, ChangingBuffer Buffer)> tensors, int offset) =>
        _values = [.. tensors.SelectMany(one => Enumerable.Range(one.Slot.Offset - offset, one.Slot.Length).Select(i => (i, one.Buffer)))];

    /// <summary>The number of values.</summary>
    public int Dim => _values.Length;

    /// <summary>The bytes that the group adds to a message.</summary>
    public int MessageBytes => Dim == 0 ? 0 : sizeof(int) + (sizeof(float) * Dim);

    /// <summary>Returns a copy of the group's values in s.</summary>
    public float[] Extract(ReadOnlySpan<float> s)
    {
        var group = new float[Dim];
        for (var i = 0; i < Dim; i++)
            group[i] = s[_values[i].Index];
        return group;
    }

    /// <summary>Writes the group's values into s.</summary>
    public void Put(ReadOnlySpan<float> group, Span<float> s)
    {
        for (var i = 0; i < Dim; i++)
            s[_values[i].Index] = group[i];
    }

    /// <summary>Converts a mean to float32. Counters are rounded to the nearest integer, ties to even.</summary>
    /// <param name="mean">Returns the mean of the value with an index in the group.</param>
    public float[] Round(Func<int, double> mean) =>
        [.. _values.Select((value, i) => (float)(value.Buffer.IsCounter ? Math.Round(mean(i)) : mean(i)))];

    /// <summary>Checks the buffers of an untrusted message.</summary>
    /// <exception cref="CodecException">Their number is wrong, a value is not finite, or a variance is negative.</exception>
    public void Check(float[] group)
    {
        if (group.Length != Dim)
            throw new CodecException($"The message has {group.Length} buffer values, but the model has {Dim} averaged ones.");
        for (var i = 0; i < Dim; i++)
        {
            var name = _values[i].Buffer.Name;
            if (!float.IsFinite(group[i]) || (group[i] < 0 && name.EndsWith("running_var", StringComparison.Ordinal)))
                throw new CodecException($"The buffer {name} in the message has the invalid value {group[i]}.");
        }
    }
}
