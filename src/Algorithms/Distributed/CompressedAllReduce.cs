namespace Starling.Algorithms.Distributed;

/// <summary>
/// The messages of DeepSpeed's compressed all-reduce. Worker j acts as the server for chunk j of every tensor: it receives that chunk from
/// all workers in an all-to-all, and distributes the compressed mean in an all-gather.
/// </summary>
internal static class CompressedAllReduce
{
    /// <summary>Returns the 2(N − 1) steps of a round after the warm-up.</summary>
    public static IReadOnlyList<ExchangeStep> CreateSteps(OptionValues options, Problem problem)
    {
        var workers = problem.Clients;
        var chunkBytes = MeasureChunks(options, problem);
        var steps = new List<ExchangeStep>();
        foreach (var distance in Enumerable.Range(1, workers - 1))
            steps.Add(worker => ((worker + distance) % workers, chunkBytes[(worker + distance) % workers]));
        foreach (var hops in Enumerable.Range(0, workers - 1))
            steps.Add(worker => ((worker + 1) % workers, chunkBytes[(worker - hops + workers) % workers]));
        return steps;
    }

    // Each tensor's chunk has its signs and one float. In the all-to-all, that is the sender's scale. In the all-gather, it is the chunk's
    // scale or, with server_chunks: 1, its squared norm, from which every worker computes the common scale.
    private static long[] MeasureChunks(OptionValues options, Problem problem)
    {
        var workers = problem.Clients;
        var chunking = new OneBitOptions(
            WarmupRounds: 0, options.Choice<TensorGrouping>("tensors"), ServerChunks.Workers, options.Choice<TensorPadding>("padding"));
        var bytes = new long[workers];
        foreach (var (index, segment) in OneBitLayout.From(problem.Layout, workers, chunking).Server.Index())
            bytes[index % workers] += sizeof(float) + BitWriter.SizeOf((long)segment.Length + segment.Padding);

        // Averaged buffers, such as BatchNorm statistics, travel uncompressed with the chunks.
        var buffers = problem.BufferBytes / sizeof(float);
        for (var chunk = 0; chunk < workers; chunk++)
            bytes[chunk] += sizeof(float) * ((buffers - chunk + workers - 1) / workers);
        return bytes;
    }
}
