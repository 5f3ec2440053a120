namespace Starling.Python;

/// <summary>A translated task as one thread sees it. A worker reads the samples, and the native kernels compute everything else.</summary>
/// <param name="reader">Reads the samples.</param>
/// <param name="network">The translated module.</param>
internal sealed class NativeTaskNetwork(TaskSampleReader reader, INetwork network) : INetwork
{
    private float[] _loadedReferences = [];
    private bool _haveLabelsMatched;

    /// <inheritdoc/>
    public int Capacity => network.Capacity;

    /// <inheritdoc/>
    public int BatchCapacity => network.BatchCapacity;

    /// <inheritdoc/>
    public void Load(Dataset data, ReadOnlySpan<int> rows)
    {
        // A reference includes the seed of the sample's transforms, so the second gradient of a SAM step can reuse the samples.
        var references = TaskSampleReader.GatherReferences(data, rows);
        if (references.AsSpan().SequenceEqual(_loadedReferences))
            return;
        var samples = reader.Read(references);
        network.Load(samples, ListRows(samples));
        _loadedReferences = references;
        _haveLabelsMatched = HaveSameLabels(data, rows, samples);
    }

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, Vector into) => network.Gradient(x, scale, accumulate, into);

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, LayerTerm term, Vector into)
    {
        if (term.Layer == Layer.Outputs && !_haveLabelsMatched)
            throw DescribeOtherLabels();
        network.Gradient(x, scale, accumulate, term, into);
    }

    /// <inheritdoc/>
    public void Descend(Vector y, in Step step) => network.Descend(y, step);

    /// <inheritdoc/>
    public int? AddClipped(Vector x, double c, Vector into) => network.AddClipped(x, c, into);

    /// <inheritdoc/>
    public ReadOnlySpan<float> Read(Vector x, Layer layer) => network.Read(x, layer);

    /// <inheritdoc/>
    public void FreezeBuffers(bool areFrozen) => network.FreezeBuffers(areFrozen);

    /// <inheritdoc/>
    public void UpdateStatistics(Vector x, bool isFirst) => network.UpdateStatistics(x, isFirst);

    /// <inheritdoc/>
    public void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        var samples = reader.Read(TaskSampleReader.GatherReferences(data, rows));
        if (into.ForMetrics && data.Classes > 0 && !HaveSameLabels(data, rows, samples))
            throw DescribeOtherLabels();
        network.Evaluate(x, samples, ListRows(samples), into, start);
        for (var i = start; i < start + rows.Length; i++)
        {
            into.Weights[i] = 1;
            into.Shares[i] = into.Correct[i] ? 1 : 0;
        }
    }

    private static int[] ListRows(Dataset samples) => [.. Enumerable.Range(0, samples.Count)];

    // The engine's labels come from the task's `labels`, which may name coarser classes for the partition alone.
    private static bool HaveSameLabels(Dataset data, ReadOnlySpan<int> rows, Dataset samples)
    {
        for (var i = 0; i < rows.Length; i++)
        {
            if (data.Classes == 0 || data.Labels[rows[i]] != samples.Labels[i])
                return false;
        }

        return true;
    }

    private StarlingException DescribeOtherLabels() =>
        new($"{reader.Name}.labels differ from the classes in the batch, but this experiment needs them to be equal.");
}
