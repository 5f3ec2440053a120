namespace Starling.Python;

/// <summary>The batches of a client's round, for a Python algorithm.</summary>
internal sealed class LocalSamples
{
    private readonly List<Batch> _batches = [];
    private readonly List<SampleArrays> _parts = [];

    /// <summary>Draws the batches without starting a local step. A worker that computes no gradients gets only their sizes.</summary>
    public LocalSamples(IObjective f, LocalContext ctx, bool includesSamples)
    {
        var drawing = new LocalContext(ctx.Round, ctx.Problem, ctx.Key, ctx.Options, ctx.Cancellation);
        foreach (var batch in drawing.Batches(f))
        {
            _batches.Add(batch.IsFull ? batch : batch.With(batch.Rows.ToArray()));
            if (includesSamples)
                _parts.Add(f.SamplesOf(batch)!);
        }
    }

    /// <summary>Returns the batch of a step, 0-based.</summary>
    public Batch GetBatch(int step) => _batches[step];

    /// <summary>Writes the numbers of steps and of samples, the size of each batch, all inputs, and all labels.</summary>
    public void Send(PythonProcess process)
    {
        int[] header = [_batches.Count, _parts.Sum(part => part.Labels.Length), .. _batches.Select(batch => batch.Count)];
        var cursor = process.Areas.Reserve("samples", header.Length + _parts.Sum(part => (long)part.Inputs.Length + part.Labels.Length));
        cursor.Write<int>(header);
        foreach (var numbers in _parts.Select(part => part.Inputs).Concat(_parts.Select(part => part.Labels)))
            cursor.Write<float>(numbers);
    }
}
