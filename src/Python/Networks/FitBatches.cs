using System.Text.Json;
using Starling.Algorithms.Local;

namespace Starling.Python.Networks;

/// <summary>Sends a task's own training loop the batch that it asks for, and the next ones too, to save round trips.</summary>
/// <param name="process">The worker.</param>
/// <param name="place">Where the answer goes: the number of batches, the size of each, and then their references.</param>
/// <param name="fit">Draws the batches.</param>
/// <param name="f">The client's samples.</param>
internal sealed class FitBatches(PythonProcess process, long place, LocalFit fit, IObjective f)
{
    // No further batch is added to an answer that has so many samples or batches.
    private const int Enough = 1024;

    /// <summary>Returns how many numbers an answer can have, if the client has so many samples.</summary>
    public static int CountRoom(int samples) => checked(1 + Enough + ((Enough + samples) * SampleReferences.Width));

    /// <summary>Writes the requested batch, and some later ones of the same pass over the loader.</summary>
    public void Send(JsonElement request)
    {
        var next = request[1].GetInt32();
        List<int> sizes = [];
        List<float> references = [];
        do
        {
            var batch = fit.GetBatch(next++);
            sizes.Add(batch.Count);
            references.AddRange(f.SamplesOf(batch)!.Inputs);
        }
        while (next % fit.Rates.Count != 0 && sizes.Count < Enough && references.Count < Enough * SampleReferences.Width);

        process.Write<int>(place, [sizes.Count, .. sizes]);
        process.Write<float>(place + 1 + sizes.Count, [.. references]);
    }
}
