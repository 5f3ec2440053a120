using Starling.Training.Evaluation;
using Starling.Training.Networks;

namespace Starling.Joining;

/// <summary>Evaluates the server's models on a client's test samples. Not thread-safe.</summary>
/// <param name="personal">The client's personal tensors, or null if it has none.</param>
/// <param name="metrics">The metrics for which the server requests counts.</param>
internal sealed class LocalEvaluation(ExternalSetup setup, Dataset test, PersonalTensors? personal, IReadOnlyList<string> metrics)
{
    private readonly PooledMetrics? _pooled = metrics.Count > 0 && test.Count >= PooledMetrics.MinSamples
        ? new([.. PooledMetrics.Supported.Where(metric => metrics.Contains(metric.Name))], test.Classes)
        : null;

    private readonly INetwork _network = setup.Architecture.CreateNetwork();
    private readonly int[] _rows = [.. Enumerable.Range(0, test.Count)];
    private readonly Vector _model = AllocateModel(setup);

    /// <summary>Returns the metrics of a model, and those that it has with the client's personal tensors.</summary>
    /// <param name="message">The whole model as float32 values.</param>
    /// <param name="state">The encoded client state, or null for the initial one.</param>
    /// <exception cref="CodecException">The message has the wrong length.</exception>
    public SiteEvaluation Evaluate(byte[] message, byte[]? state, CancellationToken cancellation)
    {
        if (message.Length != sizeof(float) * (long)_model.Length)
            throw new CodecException($"The server sent {message.Length} bytes to evaluate, but the model has {_model.Length} values.");
        var values = MemoryMarshal.Cast<byte, float>(message).ToArray();
        var results = ApplyModel(values, cancellation);
        var result = new SiteEvaluation { Samples = test.Count, Metrics = { ComputeMetrics(results, "") }, Counts = Count(results) };
        if (personal is null)
            return result;
        if (state is not null)
            personal.CopyInto(values, state);
        results = ApplyModel(values, cancellation);
        result.Metrics.AddRange(ComputeMetrics(results, "personal_"));
        result.PersonalCounts = Count(results);
        return result;
    }

    private static Vector AllocateModel(ExternalSetup setup) =>
        new(setup.Runtime.Settings.Problem.X0.Storage.Allocate(setup.Architecture.Layout.Dim));

    private SampleResults ApplyModel(float[] values, CancellationToken cancellation)
    {
        var results = SampleResults.For(test.Count, forMetrics: _pooled is not null);
        results = results.WithTaskMetrics(setup.Architecture.Task?.Metrics.Count ?? 0);
        if (_pooled is { NeedsProbabilities: true })
            results = results.WithProbabilities(test.Classes);
        _model.Storage.CopyFromHost(values);
        return new Evaluator([_network]) { Cancellation = cancellation }.Evaluate(_model, test, _rows, results);
    }

    private EvaluationCounts? Count(SampleResults results) => _pooled?.Count(new(test, results)) is not { } counts ? null : new()
    {
        Outcomes = { counts.Outcomes },
        Histograms = { counts.Histograms },
        SquaredErrors = counts.SquaredErrors,
        AbsoluteErrors = counts.AbsoluteErrors,
        TargetMean = counts.Targets.Mean,
        TargetSquaredDeviations = counts.Targets.SquaredDeviations,
    };

    private IEnumerable<SiteMetric> ComputeMetrics(SampleResults results, string prefix)
    {
        var task = setup.Architecture.Task;
        var names = task?.Metrics ?? [];
        var weight = results.TotalWeight;
        if (task is not { HasLoss: false })
            yield return new() { Name = prefix + "loss", Value = results.MeanLoss, Weight = weight };
        if (task?.HasAccuracy ?? setup.Experiment.HasAccuracy)
            yield return new() { Name = prefix + "accuracy", Value = results.Accuracy, Weight = results.WeighsShares ? weight : 0 };
        foreach (var (name, column) in names.Zip(results.TaskMetrics))
            yield return new() { Name = prefix + name, Value = results.MeanOf(column, 0, test.Count), Weight = weight };

        var samples = new TestResults(test, results);
        foreach (var metric in _pooled?.Metrics ?? [])
        {
            // An AUC over fewer classes would be another quantity.
            if (metric == TestMetrics.Auc && test.Labels.ToArray().Distinct().Count() < test.Classes)
                continue;
            foreach (var column in metric.Columns.ExceptBy(names, column => column.Name))
                yield return new() { Name = prefix + column.Name, Value = column.Value(samples) };
        }
    }
}
