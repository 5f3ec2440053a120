using Starling.Training.Graphs;

namespace Starling.Python.NativeBackend;

/// <summary>A translated task as one thread sees it. A worker reads the samples, and its layer graph computes everything else.</summary>
/// <param name="name">The name of its class.</param>
/// <param name="reader">Reads the samples.</param>
/// <param name="network">The translated module.</param>
/// <param name="inPython">Computes the batches with a sample that does not fit the graph.</param>
internal sealed class NativeTaskNetwork(string name, TaskSampleReader reader, INetwork network, INetwork inPython) : IHessianNetwork
{
    private float[] _loadedReferences = [];
    private bool _haveLabelsMatched;
    private bool _isLoadedInPython;

    /// <summary>Whether dropout masks depend on the seeds of a batch's samples. Otherwise they also depend on the parameters.</summary>
    public bool SeedsMasks { get; init; }

    /// <inheritdoc/>
    public int Capacity => network.Capacity;

    /// <inheritdoc/>
    public int BatchCapacity => network.BatchCapacity;

    /// <inheritdoc/>
    public bool ReadsAhead => true;

    private INetwork Loaded => _isLoadedInPython ? inPython : network;

    /// <inheritdoc/>
    public void Expect(IReadOnlyList<SampleReferences> batches) => reader.Expect(batches);

    /// <inheritdoc/>
    public T RunCall<T>(LocalContext ctx, Func<T> work) => network.RunCall(ctx, work);

    /// <inheritdoc/>
    public void Load(Dataset data, ReadOnlySpan<int> rows)
    {
        // A reference includes the seed of the sample's transforms, so the second gradient of a SAM step can reuse the samples.
        var references = TaskSampleReader.GatherReferences(data, rows);
        if (references.AsSpan().SequenceEqual(_loadedReferences))
            return;
        var samples = reader.ReadBatch(references, out var start);
        _loadedReferences = references;
        _isLoadedInPython = samples is null;
        if (samples is null)
        {
            inPython.Load(data, rows);
            return;
        }

        network.Load(samples, [.. Enumerable.Range(start, rows.Length)]);
        SeedMasks(references);
        _haveLabelsMatched = HaveSameLabels(data, rows, samples, start);
    }

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, Vector into) => Loaded.Gradient(x, scale, accumulate, into);

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, LayerTerm term, Vector into)
    {
        if (term.Layer == Layer.Outputs && !_isLoadedInPython && !_haveLabelsMatched)
            throw DescribeOtherLabels();
        Loaded.Gradient(x, scale, accumulate, term, into);
    }

    /// <inheritdoc/>
    public void Descend(Vector y, in Step step) => Loaded.Descend(y, step);

    /// <inheritdoc/>
    public int? AddClipped(Vector x, double c, Vector into) => Loaded.AddClipped(x, c, into);

    /// <inheritdoc/>
    public ReadOnlySpan<float> Read(Vector x, Layer layer) => Loaded.Read(x, layer);

    /// <inheritdoc/>
    public void FreezeBuffers(bool areFrozen)
    {
        network.FreezeBuffers(areFrozen);
        inPython.FreezeBuffers(areFrozen);
    }

    /// <inheritdoc/>
    public void UpdateStatistics(Vector x, bool isFirst) => Loaded.UpdateStatistics(x, isFirst);

    /// <inheritdoc/>
    public void EvaluateGradient(Vector x, Dataset data, ReadOnlySpan<int> rows, float[] into) =>
        inPython.EvaluateGradient(x, data, rows, into);

    /// <inheritdoc/>
    public void MultiplyHessian(Vector x, float[] direction, Dataset data, ReadOnlySpan<int> rows, float[] into) =>
        ((IHessianNetwork)inPython).MultiplyHessian(x, direction, data, rows, into);

    /// <inheritdoc/>
    public void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        var references = TaskSampleReader.GatherReferences(data, rows);
        if (reader.Read(references) is not { } samples)
        {
            inPython.Evaluate(x, data, rows, into, start);
            return;
        }

        if (into.ForMetrics && data.Classes > 0 && !HaveSameLabels(data, rows, samples, start: 0))
            throw DescribeOtherLabels();
        SeedMasks(references);
        network.Evaluate(x, samples, [.. Enumerable.Range(0, rows.Length)], into, start);
        SeedMasks(_loadedReferences);
        for (var i = start; i < start + rows.Length; i++)
        {
            into.Weights[i] = 1;
            into.Shares[i] = into.Correct[i] ? 1 : 0;
        }
    }

    // The engine's labels come from the task's `labels`, which may name coarser classes for the partition alone.
    private static bool HaveSameLabels(Dataset data, ReadOnlySpan<int> rows, Dataset samples, int start)
    {
        for (var i = 0; i < rows.Length; i++)
        {
            if (data.Classes == 0 || data.Labels[rows[i]] != samples.Labels[start + i])
                return false;
        }

        return true;
    }

    private void SeedMasks(float[] references)
    {
        if (SeedsMasks && network is GraphNetwork graph)
            graph.MaskKey = DropoutKey.Compute([], references);
    }

    private StarlingException DescribeOtherLabels() =>
        new($"{name}.labels differ from the classes in the batch, but this experiment needs them to be equal.");
}
