namespace Starling.Python.Algorithms;

/// <summary>The batches of a client's round, for a Python algorithm.</summary>
internal sealed class LocalSamples(IObjective f, LocalContext ctx)
{
    private readonly List<Batch> _batches = [];

    /// <summary>Returns the batch of a step, 0-based.</summary>
    public Batch GetBatch(int step) => _batches[step];

    /// <summary>Draws at least so many batches, and writes their number and the size of each.</summary>
    public void SendSizes(PythonProcess process, int count)
    {
        while (_batches.Count < count)
            DrawBatches();
        int[] numbers = [_batches.Count, .. _batches.Select(batch => batch.Count)];
        process.Areas.Reserve("samples", numbers.Length).Write<int>(numbers);
    }

    /// <summary>Writes the inputs of some consecutive steps, and then their labels.</summary>
    public void SendSamples(PythonProcess process, int firstStep, int steps)
    {
        var parts = _batches.GetRange(firstStep, steps).ConvertAll(batch => f.SamplesOf(batch)!);
        var cursor = process.Areas.Reserve("samples", parts.Sum(part => (long)part.Inputs.Length + part.Labels.Length));
        foreach (var numbers in parts.Select(part => part.Inputs).Concat(parts.Select(part => part.Labels)))
            cursor.Write<float>(numbers);
    }

    // Adds one batch for each local step, without starting a step or reading a sample.
    private void DrawBatches()
    {
        var drawing = new LocalContext(ctx.Round, ctx.Problem, ctx.Key, ctx.Options, ctx.Cancellation) { SkippedBatches = _batches.Count };
        foreach (var batch in drawing.Batches(f))
            _batches.Add(batch.IsFull ? batch : batch.With(batch.Rows.ToArray()));
    }
}
