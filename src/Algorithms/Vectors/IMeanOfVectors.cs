namespace Starling.Algorithms.Vectors;

/// <summary>Forms the mean of vectors of one length in double precision, without holding more than one of them at a time.</summary>
internal interface IMeanOfVectors
{
    /// <summary>Adds up at least one vector in the given order, and divides by their number.</summary>
    void Form(IEnumerable<Vector> vectors);

    /// <summary>Returns the mean, rounded once. It is valid until the next call.</summary>
    Vector Round();

    /// <summary>Returns Σ_i ‖x_i − mean‖², with the mean before rounding.</summary>
    double SumSquaredDistances(IEnumerable<Vector> vectors);
}

/// <summary>A mean in host memory, of vectors on any device.</summary>
/// <param name="dim">Their length.</param>
internal sealed class HostMean(int dim) : IMeanOfVectors
{
    private readonly double[] _mean = new double[dim];
    private readonly float[] _row = new float[dim];
    private readonly Vector _rounded = Vector.Zeros(dim);

    public void Form(IEnumerable<Vector> vectors)
    {
        Array.Clear(_mean);
        var count = 0;
        foreach (var vector in vectors)
        {
            count++;
            vector.Storage.CopyToHost(_row);
            for (var j = 0; j < dim; j++)
                _mean[j] += _row[j];
        }

        for (var j = 0; j < dim; j++)
            _mean[j] /= count;
    }

    public Vector Round()
    {
        for (var j = 0; j < dim; j++)
            _row[j] = (float)_mean[j];
        _rounded.Storage.CopyFromHost(_row);
        return _rounded;
    }

    public double SumSquaredDistances(IEnumerable<Vector> vectors)
    {
        double sum = 0;
        foreach (var vector in vectors)
        {
            vector.Storage.CopyToHost(_row);
            for (var j = 0; j < dim; j++)
                sum += (_row[j] - _mean[j]) * (_row[j] - _mean[j]);
        }

        return sum;
    }
}
