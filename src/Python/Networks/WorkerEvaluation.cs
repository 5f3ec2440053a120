using System.Text.Json;
using Starling.Training.LinearAlgebra;

namespace Starling.Python.Networks;

/// <summary>Evaluates one piece of the samples in a worker. A worker on a GPU keeps the model for the following pieces.</summary>
/// <param name="dim">Number of parameters d.</param>
/// <param name="x">The parameters and the buffers, shape (d + b).</param>
internal sealed class WorkerEvaluation(PythonProgram program, PythonModel model, int dim, Vector x, LoadedSamples samples)
{
    /// <summary>Stores the results of a plain module for these rows of the data, from the position <paramref name="start"/> on.</summary>
    public void EvaluateModule(Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        var (z, losses) = program.With(model, process => ComputeOutputs(process, into.NeedsOnlyMeanLoss));
        if (model.IsText)
            TokenLoss.Evaluate(RowKernels.Here, z, samples, into, start);
        else
            Loss.Evaluate(model.Loss, Array.ConvertAll(z, value => (double)value), model.Outputs, data, rows, into, start);
        for (var i = 0; i < losses.Length; i++)
            into.Losses[start + i] = losses[i];
    }

    /// <summary>The same for a task. The columns of its answer are those of TaskEvaluation.compute_table in Python.</summary>
    /// <param name="announce">Tells the worker the step and the next samples.</param>
    public void EvaluateTask(TaskReport task, SampleResults into, int start, Action<PythonProcess> announce)
    {
        const int loss = 0, weight = 1, accuracy = 2, predicted = 3, score = 4, metrics = 5;
        var width = metrics + task.Metrics.Count;
        var table = new float[samples.Count * width];
        program.With(model, process =>
        {
            var end = process.WriteSamples(model, dim, samples, table.Length);
            string[] wanted = into.IsLossOnly ? ["loss"] : ["loss", "accuracy", .. task.Metrics.Take(into.TaskMetrics.Length)];
            announce(process);
            AskWithModel(process, WorkerCall.EvaluateTask(samples.Count, into.ForMetrics && task.ScoresClasses, wanted));
            process.Read(end, table);
            return true;
        });
        into.WeighsShares = task.HasOwnAccuracy;
        foreach (var (i, row) in table.Chunk(width).Index())
        {
            (into.Losses[start + i], into.Weights[start + i], into.Shares[start + i]) = (row[loss], row[weight], row[accuracy]);
            if (into.ForMetrics)
                (into.Predicted[start + i], into.Scores[start + i]) = ((int)row[predicted], row[score]);
            foreach (var (metric, values) in into.TaskMetrics.Index())
                values[start + i] = row[metrics + metric];
        }
    }

    private (float[] Outputs, float[] Losses) ComputeOutputs(PythonProcess process, bool needsOnlyMean)
    {
        var end = process.WriteSamples(model, dim, samples, outputs: (model.Outputs + 1) * samples.Count);
        var sizes = AskWithModel(process, WorkerCall.ComputeOutputs(samples.Count, needsOnlyMean));
        var outputs = new float[sizes[0].GetInt32()];
        var losses = new float[sizes[1].GetInt32()];
        process.Read(end, outputs);
        process.Read(end + outputs.Length, losses);
        return (outputs, losses);
    }

    private JsonElement AskWithModel(PythonProcess process, WorkerCall call)
    {
        if (process.GpuVectors is not { } vectors)
        {
            process.WriteModel(x, dim);
            return process.Ask(call);
        }

        var held = EvaluatedModel.Find(x);
        if (held is null || held != process.EvaluatedModel)
        {
            process.WriteModel(x, dim);
            process.Defer(WorkerCall.HoldModel(vectors.NameOf(x.Storage)));
        }

        var answer = process.Ask(call);
        GC.KeepAlive(x);
        process.EvaluatedModel = held;
        return answer;
    }
}
