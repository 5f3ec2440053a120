namespace Starling.Python.Networks;

/// <summary>
/// Checks a client's losses and constant buffers once, when it has finished, because a check in each step would wait for the GPU. Until
/// then, the worker records failures in two flags on the GPU (gpu_step.py). Use an instance on one thread only.
/// </summary>
/// <param name="program">Lends the worker.</param>
/// <param name="model">The model.</param>
/// <param name="dim">Number of parameters d.</param>
internal sealed class GpuChecks(PythonProgram program, PythonModel model, int dim)
{
    // The first flag is one more than the first step whose loss was not finite. The second is the number of a buffer that has changed.
    private const int LossFlag = 0;
    private const int BufferFlag = 1;
    private const int FlagCount = 2;

    private LocalContext? _call;
    private VectorStorage? _flags;

    /// <inheritdoc cref="IObjective.RunCall"/>
    /// <exception cref="StarlingException">A constant buffer has changed.</exception>
    public T DeferDuring<T>(LocalContext ctx, Func<T> work)
    {
        _call = ctx;
        try
        {
            var result = RunOrExplain(work);
            ThrowIfFlagged(ReadFlags());
            return result;
        }
        finally
        {
            _flags?.Recycle();
            _flags = null;
            _call = null;
        }
    }

    /// <summary>Names the vectors of a gradient. Outside of a client's call there are no flags, so the worker checks at once.</summary>
    /// <param name="batch">A name under which the worker keeps the batch on its GPU, or null.</param>
    public object DescribeGradient(WorkerVectors vectors, Vector x, Vector into, string? batch)
    {
        if (_call is not null && _flags is null)
        {
            _flags = x.Storage.Allocate(FlagCount);
            _flags.Fill(0);
        }

        return new
        {
            x = vectors.NameOf(x.Storage),
            into = vectors.NameOf(into.Storage),
            flags = _flags is null ? null : vectors.NameOf(_flags),
            step = _call?.Steps,
            batch,
        };
    }

    // A failure, such as a message that is not finite, may only be the consequence of a flagged one.
    private T RunOrExplain<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            ThrowIfFlagged(ReadFlagsAfterFailure());
            throw;
        }
    }

    private float[] ReadFlags()
    {
        var flags = new float[FlagCount];
        _flags?.CopyToHost(flags);
        return flags;
    }

    private float[] ReadFlagsAfterFailure()
    {
        try
        {
            return ReadFlags();
        }
        catch (StarlingException)
        {
            // The worker has ended, and the first error says why.
            return new float[FlagCount];
        }
    }

    private void ThrowIfFlagged(float[] flags)
    {
        if (flags[BufferFlag] != 0)
        {
            program.With(model, process =>
            {
                process.Prepare(model, dim, vectors: 2, others: 0);
                return process.Ask(WorkerCall.RejectBuffer((int)flags[BufferFlag]));
            });
        }

        if (flags[LossFlag] != 0)
        {
            _call!.Steps = (int)flags[LossFlag] - 1;
            throw new NotFiniteNumberException("The loss is not finite.");
        }
    }
}
