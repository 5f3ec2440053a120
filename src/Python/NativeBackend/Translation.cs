using System.Collections.Concurrent;
using Starling.Training.Graphs;

namespace Starling.Python.NativeBackend;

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

    /// <summary>The graph with every dropout node replaced by the identity, or null if there is no translation.</summary>
    public Task<LayerGraph>? WithoutDropout { get; private init; }

    /// <summary>The results of the <see cref="RealSampleCheck"/>, by the hash of its samples.</summary>
    public ConcurrentDictionary<string, string?> RealDifferences { get; } = [];

    /// <summary>Has a worker translate a module, and starts the second numerical check as soon as the worker has traced it.</summary>
    /// <param name="request">The module, and the batches and modes that the graph must cover.</param>
    /// <param name="process">The worker.</param>
    /// <exception cref="StarlingException">The worker has failed, or a constant is not finite.</exception>
    public static Translation Obtain(TranslationRequest request, PythonProcess process)
    {
        using var file = new ExchangeFile();
        Task<NativeResult>? found = null;
        Task<Dictionary<string, float[]>>? expected = null;
        var report = request.Send(process, file.Path, message =>
        {
            var tensors = file.TakeArrays();
            if (message[0].ValueEquals("trial"))
                found = ComputeTrial(message[1].GetString()!, tensors);
            else
                expected = tensors;
        });
        if (report.TryGetProperty("reason", out var reason))
            return Reject(reason.GetString()!);
        return new(report.GetProperty("graph").GetString()!, SafeTensorsReader.Read(file.Path), Reason: null)
        {
            Difference = Task.Run(async () => Compare(await found!, await expected!)),
            WithoutDropout = Task.Run(async () => (await found!).Graph),
        };
    }

    public static Translation Reject(string reason) => new("", [], reason);

    private static Task<NativeResult> ComputeTrial(string json, Task<Dictionary<string, float[]>> reading) => Task.Run(async () =>
    {
        var tensors = await reading;
        var constants = tensors.Where(tensor => tensor.Key.StartsWith('#')).ToDictionary();
        var graph = GraphReader.Read(json, constants, "its graph");
        var trial = GraphTrial.Compute(graph, GraphMode.Training, tensors["model"], tensors["inputs"], tensors["output_deltas"]);
        return new NativeResult(graph, trial.Outputs, trial.Gradient.AsMemory(0, graph.ParameterDim));
    });

    private static string? Compare(NativeResult found, Dictionary<string, float[]> expected)
    {
        if (!Agree(found.Outputs, expected["outputs"], OutputTolerance))
            return "the native kernels gave other outputs than PyTorch in a trial step";
        if (!Agree(found.Gradient.Span, expected["gradient"].AsSpan(0, found.Gradient.Length), GradientTolerance))
            return "the native kernels gave another gradient than PyTorch in a trial step";
        return null;
    }

    /// <summary>Whether the norm of the error is within a relative tolerance plus an absolute one.</summary>
    public static bool Agree(ReadOnlySpan<float> found, ReadOnlySpan<float> expected, double tolerance, double absolute = 0)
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

        return Math.Sqrt(error) <= (tolerance * Math.Sqrt(norm)) + absolute;
    }

    private sealed record NativeResult(LayerGraph Graph, float[] Outputs, ReadOnlyMemory<float> Gradient);
}
