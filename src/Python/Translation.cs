using System.Text.Json;
using Starling.Training.Graphs;

namespace Starling.Python;

/// <summary>A worker's translation of a module, and the comparison of the native kernels with PyTorch.</summary>
/// <param name="Graph">The graph, as JSON.</param>
/// <param name="Constants">The constants that it names.</param>
/// <param name="Reason">Null, or why the module stays in Python. It completes "Net runs in Python, because".</param>
internal sealed record Translation(string Graph, IReadOnlyList<SafeTensor> Constants, string? Reason)
{
    // Relative errors, by norm. Correct gradients of deep networks with BatchNorm differ by 2e-2 on so few samples.
    private const double OutputTolerance = 1e-2;
    private const double GradientTolerance = 0.2;

    /// <summary>The second numerical check, which runs in the background. Its result is null, or why the module stays in Python.</summary>
    public Task<string?> Difference { get; private init; } = Task.FromResult<string?>(null);

    /// <summary>Reads the answer of <c>translation_report</c> in native_worker.py, and starts the second numerical check.</summary>
    /// <param name="report">The answer.</param>
    /// <param name="path">The file to which the worker has written the constants and PyTorch's side of the check.</param>
    /// <exception cref="InputException">The engine rejects the graph, or a value is not finite.</exception>
    public static Translation Check(JsonElement report, string path)
    {
        if (report.TryGetProperty("reason", out var reason))
            return Reject(reason.GetString()!);
        var tensors = SafeTensorsReader.Read(path);
        SafeTensor[] constants = [.. tensors.Where(tensor => tensor.Name.StartsWith('#'))];
        var constantValues = constants.ToDictionary(tensor => tensor.Name, tensor => tensor.Data.ToArray());
        var trialGraph = GraphReader.Read(report.GetProperty("trial").GetString()!, constantValues, "its graph");
        var expected = tensors.ToDictionary(tensor => tensor.Name, tensor => tensor.Data);
        return new(report.GetProperty("graph").GetString()!, constants, Reason: null)
        {
            Difference = Task.Run(() => Compare(trialGraph, expected)),
        };
    }

    public static Translation Reject(string reason) => new("", [], reason);

    private static string? Compare(LayerGraph graph, Dictionary<string, ReadOnlyMemory<float>> expected)
    {
        var found = GraphTrial.Compute(
            graph, GraphMode.Training, expected["model"].ToArray(), expected["inputs"].ToArray(), expected["output_deltas"].ToArray());
        if (!Agree(found.Outputs, expected["outputs"].Span, OutputTolerance))
            return "the native kernels gave other outputs than PyTorch in a trial step";
        var dim = graph.ParameterDim;
        if (!Agree(found.Gradient.AsSpan(0, dim), expected["gradient"].Span[..dim], GradientTolerance))
            return "the native kernels gave another gradient than PyTorch in a trial step";
        return null;
    }

    private static bool Agree(ReadOnlySpan<float> found, ReadOnlySpan<float> expected, double tolerance)
    {
        if (found.Length != expected.Length)
            return false;
        var error = 0.0;
        var norm = 0.0;
        for (var i = 0; i < found.Length; i++)
        {
            var difference = (double)found[i] - expected[i];
            error += difference * difference;
            norm += (double)expected[i] * expected[i];
        }

        return error <= tolerance * tolerance * norm;
    }
}
