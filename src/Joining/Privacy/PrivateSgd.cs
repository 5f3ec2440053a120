using Starling.Algorithms.Privacy;
using Starling.Training.Objectives;

namespace Starling.Joining.Privacy;

/// <summary>
/// DP-SGD: Abadi et al., "Deep learning with differential privacy", CCS 2016, Algorithm 1. The model sees one row at a time, so a row
/// cannot affect the gradient of another. Not thread-safe.
/// </summary>
internal sealed class PrivateSgd(ExternalSetup setup, NoisySteps steps, RowEncoding encoding, IReadOnlyList<PrivateRow?> rows)
{
    private readonly PrivateRow _emptyRow = encoding.CreateEmptyRow();
    private readonly ClientObjective _objective =
        new ClientObjective(setup.Architecture, setup.Architecture.CreateNetwork(), encoding.CreatePlaceholder()).Of(new int[1]);

    /// <summary>Returns the change of the model after the local steps of a round.</summary>
    public float[] ComputeUpdate(ReadOnlySpan<float> model, int round, SecretNoise noise, CancellationToken cancellation)
    {
        using var scope = new VectorScope();
        var local = setup.Runtime.Settings.Local;
        var x = Vector.Of(model);
        var y = x.Clone();
        var gradient = x.Empty();
        var sum = new double[x.Length];
        var solver = new LocalSolver(local, local.RateAt(round)).WithMomentumFor(y);

        // The model allocates its buffers now, so that a lack of memory does not depend on the rows.
        _ = TryComputeGradient(y, _emptyRow, gradient);
        for (var step = 0; step < steps.Count; step++)
        {
            cancellation.ThrowIfCancellationRequested();
            Array.Clear(sum);
            foreach (var row in rows)
            {
                // A row that does not fit is computed too, and clipped to 0, so that the time says less about which rows fit.
                if (noise.DrawBernoulli(steps.BatchSize, steps.Samples) && TryComputeGradient(y, row ?? _emptyRow, gradient))
                    AddClipped(gradient.Values, row is null ? 0 : steps.Clip, sum);
            }

            // g = (Σ clip(g_j) + σ C z) / B. Everything after this only processes a private value.
            var noisy = gradient.Writable;
            for (var i = 0; i < sum.Length; i++)
                noisy[i] = (float)((sum[i] + (steps.NoiseMultiplier * steps.Clip * noise.DrawNormal())) / steps.BatchSize);
            solver.StepUnclipped(y, gradient);
        }

        return (y - x).ToArray();
    }

    // A failure would tell the server that some row overflows its model.
    private bool TryComputeGradient(Vector y, PrivateRow row, Vector gradient)
    {
        using var scope = new VectorScope();
        try
        {
            _objective.On(encoding.CreateSample(row)).Gradient(y, Batch.Full(1), gradient);
            return true;
        }
        catch (NotFiniteNumberException)
        {
            return false;
        }
    }

    // In float64, the squares of float32 values neither overflow nor underflow.
    private static void AddClipped(ReadOnlySpan<float> gradient, double clip, double[] sum)
    {
        var squares = 0.0;
        foreach (double value in gradient)
            squares += value * value;
        if (!double.IsFinite(squares) || squares == 0)
            return;
        var factor = Math.Min(1, clip / Math.Sqrt(squares));
        for (var i = 0; i < sum.Length; i++)
            sum[i] += factor * gradient[i];
    }
}
