namespace Starling.Training.Data;

/// <summary>Features kept as one byte each, whose channels may have different scales.</summary>
internal sealed class ByteFeatures : IFeatures
{
    private const int PrefetchDistance = 2;

    private readonly byte[] _values;
    private readonly int _width;
    private readonly float _divisor;
    private readonly ByteScale[] _channels;
    private readonly int _each;

    /// <summary>Features that are used as byte ÷ divisor.</summary>
    public ByteFeatures(byte[] values, int width, float divisor)
        : this(values, width, divisor, [new(divisor)])
    {
    }

    private ByteFeatures(byte[] values, int width, float divisor, ByteScale[] channels) =>
        (_values, _width, _divisor, _channels, _each) = (values, width, divisor, channels, width / channels.Length);

    public int Count => _values.Length / _width;

    public long Bytes => _values.LongLength;

    public void Gather(ReadOnlySpan<int> rows, Span<float> into)
    {
        foreach (var row in rows[..Math.Min(rows.Length, PrefetchDistance)])
            Prefetch(row);
        for (var i = 0; i < rows.Length; i++)
        {
            if (i + PrefetchDistance < rows.Length)
                Prefetch(rows[i + PrefetchDistance]);
            var start = rows[i] * _width;
            foreach (var channel in _channels)
            {
                channel.Widen(_values.AsSpan(start, _each), into);
                start += _each;
                into = into[_each..];
            }
        }
    }

    public void Gather(ReadOnlySpan<int> rows, Span<double> into)
    {
        foreach (var row in rows)
        {
            var start = row * _width;
            foreach (var channel in _channels)
            {
                channel.Widen(_values.AsSpan(start, _each), into);
                start += _each;
                into = into[_each..];
            }
        }
    }

    public IFeatures Subset(ReadOnlySpan<int> rows)
    {
        var values = SampleMemory.Allocate(checked(rows.Length * _width));
        for (var i = 0; i < rows.Length; i++)
            _values.AsSpan(rows[i] * _width, _width).CopyTo(values.AsSpan(i * _width));
        return new ByteFeatures(values, _width, _divisor, _channels);
    }

    public IFeatures Normalised(Normalisation by)
    {
        var channels = Enumerable.Range(0, by.Count).Select(channel => by.ScaleOf(channel, _divisor)).ToArray();
        return new ByteFeatures(_values, _width, _divisor, channels);
    }

    public void AddTo(IncrementalHash hash)
    {
        hash.AppendData(Encoding.ASCII.GetBytes($"bytes/{_divisor};"));
        hash.AppendData(_values);
    }

    // A batch's rows lie anywhere in the data set: waiting for each in turn costs more than widening it.
    private unsafe void Prefetch(int row)
    {
        if (!Sse.IsSupported)
            return;
        fixed (byte* start = &_values[row * _width])
        {
            for (var offset = 0; offset < _width; offset += 64)
                Sse.Prefetch0(start + offset);
        }
    }
}
