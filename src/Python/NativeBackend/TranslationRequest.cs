using System.Text.Json;

namespace Starling.Python.NativeBackend;

/// <summary>Everything on which a <see cref="Translation"/> depends. Runs with equal requests share one.</summary>
/// <param name="Model">The module or task.</param>
/// <param name="Dim">The number of parameters.</param>
/// <param name="SmallestBatch">The fewest samples that a training batch can have.</param>
/// <param name="LargestBatch">The most.</param>
/// <param name="Freezes">Whether the run also trains with frozen buffers.</param>
internal sealed record TranslationRequest(PythonModel Model, int Dim, int SmallestBatch, int LargestBatch, bool Freezes)
{
    /// <summary>The seed with which a task creates its module, or null for a plain module.</summary>
    public ulong? Seed { get; init; }

    /// <summary>Returns the answer of <c>report_translation</c> in native_worker.py.</summary>
    /// <param name="process">The worker.</param>
    /// <param name="path">The file to which it writes the tensors of each message, and of its answer.</param>
    /// <param name="receive">Receives the messages about the trial step.</param>
    public JsonElement Send(PythonProcess process, string path, Action<JsonElement> receive)
    {
        var request = new { smallest_batch = SmallestBatch, largest_batch = LargestBatch, freezes = Freezes, path };
        if (Model.IsTask)
        {
            process.Prepare(Model, Dim, vectors: 2, others: 0);
            return process.Ask(WorkerCall.TranslateTask(Model, request), receive);
        }

        using var buffers = Model.GivenBuffers.Count > 0 ? new ExchangeFile() : null;
        if (buffers is not null)
            SafeTensorsWriter.Write(buffers.Path, Model.GivenBuffers);
        return process.Ask(WorkerCall.TranslateModule(Model, buffers?.Path, request), receive);
    }
}
