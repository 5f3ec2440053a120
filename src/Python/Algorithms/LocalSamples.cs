namespace Starling.Python.Algorithms;

/// <summary>The batches of a client's round, for a Python algorithm.</summary>
internal sealed class LocalSamples(IObjective f, LocalContext ctx)
{
    private readonly List<Batch> _batches = [];

    /// <summary>Returns consecutive samples in stored order, without augmentation.</summary>
    public static Batch SelectRows(int first, int count) => new([.. Enumerable.Range(first, count)], 0, count);

    /// <summary>Returns the batch of a step, 0-based.</summary>
    public Batch GetBatch(int step)
    {
        DrawAtLeast(step + 1);
        return _batches[step];
    }

    /// <summary>Draws at least so many batches, and writes their number and the size of each.</summary>
    public void SendSizes(PythonProcess process, int count)
    {
        DrawAtLeast(count);
        SendIntegers(process, [.. _batches.Select(batch => batch.Count)]);
    }

    /// <summary>Writes the number of classes and the client's samples in each, or 0 if they are not known.</summary>
    public void SendLabelCounts(PythonProcess process)
    {
        // The dataset of a site may end before the last class.
        var counts = f.CountLabels(Batch.Full(f.SampleCount));
        var areKnown = counts.Take(ctx.Problem.Classes).Sum() == f.SampleCount;
        Array.Resize(ref counts, areKnown ? ctx.Problem.Classes : 0);
        SendIntegers(process, counts);
    }

    /// <summary>Writes the inputs of some consecutive steps, and then their labels.</summary>
    public void SendSamples(PythonProcess process, int firstStep, int steps) => SendBatches(process, _batches.GetRange(firstStep, steps));

    /// <summary>The same for consecutive samples.</summary>
    public void SendRows(PythonProcess process, int first, int count) => SendBatches(process, [SelectRows(first, count)]);

    private static void SendIntegers(PythonProcess process, int[] values) =>
        process.Areas.Reserve("samples", values.Length + 1).Write<int>([values.Length, .. values]);

    private void SendBatches(PythonProcess process, List<Batch> batches)
    {
        var parts = batches.ConvertAll(batch => f.SamplesOf(batch)!);
        var cursor = process.Areas.Reserve("samples", parts.Sum(part => (long)part.Inputs.Length + part.Labels.Length));
        foreach (var numbers in parts.Select(part => part.Inputs).Concat(parts.Select(part => part.Labels)))
            cursor.Write<float>(numbers);
    }

    private void DrawAtLeast(int count)
    {
        while (_batches.Count < count && f.SampleCount > 0)
        {
            DrawBatches();
            ctx.Steps = ctx.Options.StepsFor(f.SampleCount);
        }
    }

    // Adds one batch for each local step, without starting a step or reading a sample.
    private void DrawBatches()
    {
        var drawing = new LocalContext(ctx.Round, ctx.Problem, ctx.Key, ctx.Options, ctx.Cancellation) { SkippedBatches = _batches.Count };
        foreach (var batch in drawing.Batches(f))
            _batches.Add(batch.IsFull ? batch : batch.With(batch.Rows.ToArray()));
    }
}
