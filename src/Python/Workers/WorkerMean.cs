using System.Runtime.InteropServices;

namespace Starling.Python.Workers;

/// <summary>A mean on a worker's GPU. It has the bits of a <see cref="HostMean"/>, but distances are summed in another order.</summary>
/// <param name="like">A vector of the run.</param>
/// <param name="dim">The length of the vectors.</param>
internal sealed class WorkerMean(WorkerStorage like, int dim) : IMeanOfVectors
{
    // The worker stores only float32 tensors, so each float64 number takes two elements.
    private readonly WorkerStorage _mean = (WorkerStorage)like.Allocate(checked(2 * dim));
    private readonly Vector _rounded = new(like.Allocate(dim));

    public void Form(IEnumerable<Vector> vectors)
    {
        _mean.Fill(0);
        var count = 0;
        foreach (var vector in vectors)
        {
            count++;
            like.Vectors.Queue("add_in_double", _mean, MoveToGpu(vector));
        }

        like.Vectors.Queue("divide_in_double", _mean, count);
    }

    public Vector Round()
    {
        like.Vectors.Queue("round_double", (WorkerStorage)_rounded.Storage, _mean);
        return _rounded;
    }

    public double SumSquaredDistances(IEnumerable<Vector> vectors)
    {
        var total = (WorkerStorage)like.Allocate(2);
        total.Fill(0);
        foreach (var vector in vectors)
            like.Vectors.Queue("add_squared_distance", total, MoveToGpu(vector), _mean);
        Span<double> sum = stackalloc double[1];
        total.CopyToHost(MemoryMarshal.Cast<double, float>(sum));
        total.Recycle();
        return sum[0];
    }

    // A server may have a node's model only as bytes.
    private VectorStorage MoveToGpu(Vector vector)
    {
        if (vector.Storage is WorkerStorage)
            return vector.Storage;
        var copy = like.Allocate(dim);
        copy.CopyFromHost(vector.Values);
        return copy;
    }
}
