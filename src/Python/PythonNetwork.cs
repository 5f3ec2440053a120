using Starling.Training.Products;

namespace Starling.Python;

/// <summary>A module of the user's file as one thread sees it, so that every algorithm can train it.</summary>
/// <param name="program">Lends the processes.</param>
/// <param name="model">The module.</param>
/// <param name="dim">Number of parameters d.</param>
internal sealed class PythonNetwork(PythonProgram program, PythonModel model, int dim) : INetwork
{
    private const int LargeModel = 1_000_000;

    private readonly LoadedSamples _samples = new(model.Features);

    /// <inheritdoc/>
    public int Capacity => model.IsText ? TokenLoss.CapacityFor(model.Features) : dim > LargeModel ? 64 : 256;

    /// <inheritdoc/>
    public void Load(Dataset data, ReadOnlySpan<int> rows) => _samples.Load(data, rows);

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, Vector into)
    {
        var isFinite = program.With(model, process =>
        {
            Send(process, x, _samples, outputs: 0);
            if (!process.Ask("gradient", _samples.Count, scale).GetBoolean())
                return false;
            if (accumulate)
            {
                using var scope = new VectorScope();
                var g = into.Empty();
                process.Read(dim, g.Writable);
                into.Add(g);
            }
            else
            {
                process.Read(dim, into.Writable);
            }

            return true;
        });
        if (!isFinite)
            throw new NotFiniteNumberException("The loss is not finite.");
    }

    /// <inheritdoc/>
    public void Descend(Vector y, in Step step) => this.DescendByGradient(y, step, _samples.Count);

    /// <inheritdoc/>
    public void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        var samples = new LoadedSamples(model.Features);
        samples.Load(data, rows);
        var (z, losses) = program.With(model, process =>
        {
            Send(process, x, samples, outputs: (model.Outputs + 1) * samples.Count);
            var sizes = process.Ask("outputs", samples.Count);
            var (z, losses) = (new float[sizes[0].GetInt32()], new float[sizes[1].GetInt32()]);
            var end = process.Samples + (samples.Count * (model.Features + 1L));
            process.Read(end, z);
            process.Read(end + z.Length, losses);
            return (z, losses);
        });
        if (model.IsText)
            TokenLoss.Evaluate(RowKernels.Here, z, samples, into, start);
        else
            Loss.Evaluate(model.Loss, Array.ConvertAll(z, value => (double)value), model.Outputs, data, rows, into, start);
        for (var i = 0; i < losses.Length; i++)
            into.Losses[start + i] = losses[i];
    }

    private void Send(PythonProcess process, Vector x, LoadedSamples samples, int outputs)
    {
        process.Prepare(model, dim, vectors: 2, (samples.Count * (model.Features + 1L)) + outputs);
        process.Write(0, x.Values);
        process.Write(process.Samples, samples.Inputs);
        process.Write(process.Samples + samples.Inputs.Length, samples.Batch.Targets);
    }
}
