namespace Starling.Training.Objectives;

/// <summary>Draws the batches of a client's round in advance. They depend only on its random key, so its steps repeat them.</summary>
internal static class ExpectedBatches
{
    // Limits the memory of a round with very many steps. Its later batches are not read ahead.
    private const int MostSamples = 1 << 22;

    /// <summary>Returns the references of each step's batch. Call it before the algorithm begins its own sequence of batches.</summary>
    /// <param name="ctx">The client's call.</param>
    /// <param name="all">The training samples of all clients.</param>
    /// <param name="own">The client's samples, as indices into <paramref name="all"/>.</param>
    public static List<SampleReferences> Draw(LocalContext ctx, SampleReferences all, ReadOnlySpan<int> own)
    {
        List<SampleReferences> batches = [];
        using var sequence = new BatchSequence(ctx, own.Length, ctx.Cancellation);
        var steps = own.IsEmpty ? 0 : ctx.Options.StepsFor(own.Length);
        for (var samples = 0; batches.Count < steps && samples < MostSamples; samples += batches[^1].Count)
        {
            var batch = sequence.Another();
            var rows = new int[batch.Count];
            for (var i = 0; i < rows.Length; i++)
                rows[i] = own[batch.IsFull ? i : batch.Rows[i]];
            batches.Add(all.InStep(rows, batch.Draws));
        }

        return batches;
    }
}
