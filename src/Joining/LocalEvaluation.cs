using Starling.Training.Evaluation;
using Starling.Training.Networks;

namespace Starling.Joining;

/// <summary>Evaluates the server's models on a client's test samples. Not thread-safe.</summary>
/// <param name="personal">The client's personal tensors, or null if it has none.</param>
internal sealed class LocalEvaluation(ExternalSetup setup, Dataset test, PersonalTensors? personal)
{
    private readonly INetwork _network = setup.Architecture.CreateNetwork();
    private readonly int[] _rows = [.. Enumerable.Range(0, test.Count)];
    private readonly Vector _model = AllocateModel(setup);

    /// <summary>Returns the metrics of a model, and those that it has with the client's personal tensors.</summary>
    /// <param name="message">The whole model as float32 values. It is recycled.</param>
    /// <param name="state">The encoded client state, or null for the initial one.</param>
    /// <exception cref="CodecException">The message has the wrong length.</exception>
    public SiteEvaluation Evaluate(WireBuffer message, byte[]? state, CancellationToken cancellation)
    {
        if (message.Length != sizeof(float) * (long)_model.Length)
            throw new CodecException($"The server sent {message.Length} bytes to evaluate, but the model has {_model.Length} values.");
        var values = MemoryMarshal.Cast<byte, float>(message.Bytes).ToArray();
        message.Recycle();
        var result = new SiteEvaluation { Samples = test.Count, Metrics = { ComputeMetrics(values, "", cancellation) } };
        if (personal is null)
            return result;
        if (state is not null)
            personal.CopyInto(values, state);
        result.Metrics.AddRange(ComputeMetrics(values, "personal_", cancellation));
        return result;
    }

    private static Vector AllocateModel(ExternalSetup setup) =>
        new(setup.Runtime.Settings.Problem.X0.Storage.Allocate(setup.Architecture.Layout.Dim));

    private IEnumerable<SiteMetric> ComputeMetrics(float[] values, string prefix, CancellationToken cancellation)
    {
        var task = setup.Architecture.Task;
        var names = task?.Metrics ?? [];
        var results = SampleResults.For(test.Count) with { TaskMetrics = [.. names.Select(_ => new double[test.Count])] };
        _model.Storage.CopyFromHost(values);
        new Evaluator([_network]) { Cancellation = cancellation }.Evaluate(_model, test, _rows, results);

        var weight = results.TotalWeight;
        if (task is not { HasLoss: false })
            yield return new() { Name = prefix + "loss", Value = results.MeanLoss, Weight = weight };
        if (task?.HasAccuracy ?? setup.Experiment.HasAccuracy)
            yield return new() { Name = prefix + "accuracy", Value = results.Accuracy, Weight = results.WeighsShares ? weight : 0 };
        foreach (var (name, column) in names.Zip(results.TaskMetrics))
            yield return new() { Name = prefix + name, Value = results.MeanOf(column, 0, test.Count), Weight = weight };
    }
}
