namespace Starling.Training.Data;

/// <summary>
/// Samples that stay in the user's Python task. In place of features, each has five numbers that are exact in float32: its dataset, then
/// its row and the seed of its random transforms, each as an upper and a lower 24 bits.
/// </summary>
/// <param name="samples">The dataset and row of each sample.</param>
/// <param name="source">What is known about the datasets.</param>
/// <param name="draws">The random numbers of a training batch, or null to seed each sample with its row.</param>
internal sealed class SampleReferences((int Dataset, int Row)[] samples, TaskDatasets source, SampleDraws? draws = null) : IFeatures
{
    public const int Width = 5;
    private const int Low = (1 << 24) - 1;

    public TaskDatasets Source => source;

    public SampleDraws? Draws => draws;

    public int Count => samples.Length;

    public long Bytes => 2L * sizeof(int) * Count;

    public void Gather(ReadOnlySpan<int> rows, Span<float> into)
    {
        for (var i = 0; i < rows.Length; i++)
        {
            var (dataset, row) = samples[rows[i]];
            var (high, low, _, _) = draws?.At(rows[i]) ?? ((uint)row >> 24, (uint)row, 0, 0);
            ((ReadOnlySpan<float>)[dataset, row >> 24, row & Low, high & Low, low & Low]).CopyTo(into[(i * Width)..]);
        }
    }

    /// <summary>Returns the numbers of all samples, shape (count, <see cref="Width"/>).</summary>
    public float[] GatherAll()
    {
        var references = new float[Count * Width];
        Gather([.. Enumerable.Range(0, Count)], references);
        return references;
    }

    public void Gather(ReadOnlySpan<int> rows, Span<double> into) => throw new NotSupportedException("A task's samples stay in Python.");

    public IFeatures Normalised(Normalisation by) => throw new NotSupportedException("A task's samples stay in Python.");

    public IFeatures Subset(ReadOnlySpan<int> rows) => InStep(rows.ToArray(), null);

    /// <summary>Returns the samples of a batch, in order.</summary>
    public SampleReferences InStep(int[] rows, SampleDraws? ofBatch) => new(Array.ConvertAll(rows, row => samples[row]), source, ofBatch);

    /// <summary>Returns the sampling weights of some samples, or null if none has one. The default weight is 1.</summary>
    public double[]? GetWeights(int[] rows) => rows.Any(row => source.Weights.ContainsKey(samples[row].Dataset))
        ? Array.ConvertAll(rows, row => source.Weights.GetValueOrDefault(samples[row].Dataset)?[samples[row].Row] ?? 1)
        : null;

    public void AddTo(IncrementalHash hash)
    {
        hash.AppendData("references;"u8);
        hash.AppendData(MemoryMarshal.AsBytes<int>([.. samples.SelectMany(sample => (int[])[sample.Dataset, sample.Row])]));
        foreach (var dataset in samples.Select(sample => sample.Dataset).Distinct())
        {
            hash.AppendData(Encoding.UTF8.GetBytes(source.Fingerprints[dataset]));
            hash.AppendData(MemoryMarshal.AsBytes<double>(source.Weights.GetValueOrDefault(dataset)));
        }
    }
}

/// <summary>The datasets of a Python task. Dataset 2·i has the training samples of client i, and the next one its test samples.</summary>
/// <param name="Fingerprints">By dataset, a hash of its size, its groups and some of its samples.</param>
/// <param name="Trial">A dataset on which the task can be tried.</param>
/// <param name="HasLabelIndices">Whether the task's labels are class indices.</param>
/// <param name="IsEvaluated">False at an external client that only trains.</param>
internal sealed record TaskDatasets(IReadOnlyDictionary<int, string> Fingerprints, int Trial, bool HasLabelIndices, bool IsEvaluated)
{
    /// <summary>The sampling weight of each row, for the datasets that have them.</summary>
    public Dictionary<int, double[]> Weights { get; init; } = [];

    /// <summary>The distinct settings of the training loaders that the task has returned in place of datasets.</summary>
    public IReadOnlyList<LoaderSettings> Loaders { get; init; } = [];

    /// <summary>Whether labels were read from the samples, which happens only if the experiment needs them.</summary>
    public bool HasReadLabels { get; init; }
}

/// <summary>How a PyTorch <c>DataLoader</c> forms its batches.</summary>
internal sealed record LoaderSettings(int BatchSize, bool DropLast, bool Shuffle);

/// <summary>What the data source of a Python task needs to know beyond its own options.</summary>
/// <param name="Model">The options of the <c>model</c> section, which are the task's.</param>
/// <param name="ExternalClients">The number of external clients.</param>
/// <param name="OwnClient">At an external client, its ID; otherwise null.</param>
internal sealed record TaskContext(OptionValues Model, int ExternalClients, int? OwnClient = null)
{
    /// <inheritdoc cref="Models.ModuleContext.TaskMethods"/>
    public IReadOnlyList<string>? Methods { get; init; }

    /// <summary>Whether an external client also reads its test samples.</summary>
    public bool ReadsOwnTest { get; init; }

    /// <summary>Whether the experiment cannot run without the class of every sample.</summary>
    public bool NeedsLabels { get; init; }
}
