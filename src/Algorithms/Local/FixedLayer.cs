namespace Starling.Algorithms.Local;

/// <summary>A layer of a model that does not move in a round: a sample is computed when it is first asked for, and then known.</summary>
/// <param name="f">The client's problem.</param>
/// <param name="x">The model, shape (d).</param>
/// <param name="layer">The layer.</param>
internal sealed class FixedLayer(IObjective f, Vector x, Layer layer)
{
    private readonly ILayers _layers = ILayers.From(f);
    private readonly Dictionary<int, float[]> _known = [];

    /// <summary>The values for the samples of a batch, shape (samples, width).</summary>
    public float[][] Read(Batch batch)
    {
        if (_layers.IsAugmented)
            return _layers.Read(x, batch, layer);
        int[] rows = batch.IsFull ? [.. Enumerable.Range(0, batch.Count)] : [.. batch.Rows];
        var unknown = Array.FindAll(rows, row => !_known.ContainsKey(row));
        foreach (var (row, values) in unknown.Zip(_layers.Read(x, new(unknown, 0, unknown.Length), layer)))
            _known[row] = values;
        return Array.ConvertAll(rows, row => _known[row]);
    }
}
