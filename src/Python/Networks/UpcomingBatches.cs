using System.Runtime.InteropServices;

namespace Starling.Python.Networks;

/// <summary>Announces the next batches of a task to its worker, whose loaders then read them during the current call.</summary>
/// <param name="batches">The batches that a client's round or an evaluation is expected to use, in order.</param>
internal sealed class UpcomingBatches(IReadOnlyList<SampleReferences> batches)
{
    private const int Ahead = 2;

    private int _current;
    private int _announced;

    /// <summary>Adds the announcement to the worker's next call, if that call has the expected batch.</summary>
    /// <param name="process">The worker.</param>
    /// <param name="samples">The references of the call's samples. An algorithm may use a batch twice, or choose others.</param>
    public void Announce(PythonProcess process, ReadOnlySpan<float> samples)
    {
        if (_current == batches.Count || !samples.SequenceEqual(batches[_current].GatherAll()))
            return;
        _current++;
        for (; _announced < Math.Min(batches.Count, _current + Ahead); _announced++)
        {
            // Until it starts loaders, the worker only needs to know that batches can be announced.
            if (process is { ExpectsBatches: true, HasLoaders: false })
                continue;
            process.ExpectsBatches = true;
            var bytes = MemoryMarshal.AsBytes<float>(batches[_announced].GatherAll());
            process.Defer(WorkerCall.ExpectSamples(Convert.ToBase64String(bytes), _announced == 0));
        }
    }
}
