using Starling.Algorithms.Local;

namespace Starling.Python.Networks;

/// <summary>The <c>fit</c> and <c>evaluate</c> of a <c>starling.Client</c>, as one thread sees them.</summary>
/// <param name="program">Lends the processes.</param>
/// <param name="model">The class.</param>
/// <param name="dim">Number of parameters d.</param>
/// <param name="report">What <c>evaluate</c> returns beside the loss.</param>
internal sealed class ClientNetwork(PythonProgram program, PythonModel model, int dim, TaskReport report) : INetwork
{
    private readonly LoadedSamples _samples = new(model.Features);

    // A metric such as AUC is not a mean over parts of the test set.
    public int Capacity => 1 << 30;

    private static InputException NoGradient => new("model.kind: this experiment needs gradients, which a starling.Client does not have.");

    public void Load(Dataset data, ReadOnlySpan<int> rows) => _samples.Load(data, rows);

    public void Gradient(Vector x, float scale, bool accumulate, Vector into) => throw NoGradient;

    public void Descend(Vector y, in Step step) => throw NoGradient;

    public void Fit(Vector y, LocalFit fit, IObjective f) => program.With(model, process =>
    {
        var ctx = fit.Context;
        Send(process, y, _samples, results: 0);

        // scikit-learn takes seeds below 2³².
        var seed = (uint)ctx.Key.Stream(Purpose.Python).NextUInt64();
        var config = new { round = ctx.Round, client = ctx.Client, rate = fit.Rates[0], seed };
        process.Train(() => process.Ask(WorkerCall.FitClient(_samples.Count, config)), ctx.Cancellation);
        process.ViewVector(1).CopyTo(y.Writable);
        return true;
    });

    public void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        var samples = new LoadedSamples(model.Features);
        samples.Load(data, rows);
        string[] names = [.. report.Metrics, .. report.HasOwnAccuracy ? ["accuracy"] : (string[])[]];
        var values = new double[2 + names.Length];
        program.With(model, process =>
        {
            Send(process, x, samples, results: 2 * values.Length);
            process.Ask(WorkerCall.EvaluateClient(samples.Count, names));
            process.Read<double>(process.Samples, values);
            return true;
        });
        into.WeighsShares = true;
        Array.Fill(into.Losses, values[0], start, rows.Length);
        Array.Fill(into.Weights, values[1] / rows.Length, start, rows.Length);
        Array.Fill(into.Shares, report.HasOwnAccuracy ? values[^1] : 0, start, rows.Length);
        foreach (var (metric, column) in into.TaskMetrics.Index())
            Array.Fill(column, values[2 + metric], start, rows.Length);
    }

    private void Send(PythonProcess process, Vector x, LoadedSamples samples, int results)
    {
        process.Prepare(model, dim, vectors: 2, Math.Max(samples.Inputs.Length, results));
        process.Write(0, x.Values);
        process.Write(process.Samples, samples.Inputs);
    }
}
