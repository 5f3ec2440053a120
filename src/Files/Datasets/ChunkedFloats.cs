namespace Starling.Files.Datasets;

/// <summary>Collects numbers in chunks. A list would double its array, and need up to three times their memory for the copy.</summary>
internal sealed class ChunkedFloats
{
    private const int ChunkLength = 1 << 16;

    private readonly List<float[]> _chunks = [];

    public int Count { get; private set; }

    public void Add(float value)
    {
        var position = Count % ChunkLength;
        if (position == 0)
            _chunks.Add(new float[ChunkLength]);
        _chunks[^1][position] = value;
        Count = checked(Count + 1);
    }

    public float[] ToArray()
    {
        var all = new float[Count];
        foreach (var (number, chunk) in _chunks.Index())
        {
            var start = number * ChunkLength;
            chunk.AsSpan(0, Math.Min(ChunkLength, Count - start)).CopyTo(all.AsSpan(start));
        }

        return all;
    }
}
