using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Starling.Client.Doctor;

/// <summary>The result of a run in memory.</summary>
/// <param name="Start">The initial parameters, followed by the buffers.</param>
/// <param name="End">The final ones.</param>
/// <param name="Parameters">The number of parameters.</param>
/// <param name="Last">The last round.</param>
internal sealed record TrainedModel(float[] Start, float[] End, int Parameters, RoundRecord Last)
{
    /// <summary>The first 16 hexadecimal digits of the SHA-256 of <see cref="End"/>.</summary>
    public string ComputeHash() => Convert.ToHexStringLower(SHA256.HashData(MemoryMarshal.AsBytes(End.AsSpan())))[..16];

    /// <summary>
    /// Compares the result with that of the native kernels. Distances are relative to the change that training has made, because three
    /// rounds leave most of a model as it was.
    /// </summary>
    public Finding CompareWith(TrainedModel native, double tolerance)
    {
        if (End.Length != native.End.Length)
            return Finding.Failed($"the model has {End.Length} values instead of {native.End.Length}");
        var distance = MeasureDistance(native, 0, Parameters);

        // BatchNorm's statistics change far more than the parameters, and would hide their errors.
        if (End.Length > Parameters)
            distance = Math.Max(distance, MeasureDistance(native, Parameters, End.Length));
        var detail = $"the update differs from that of the native kernels by {distance:0.0e0} of its norm (tolerance {tolerance})";
        if (!(distance <= tolerance))
            return Finding.Failed(detail);
        if (!(Math.Abs(Last.TrainLoss - native.Last.TrainLoss ?? double.NaN) <= tolerance * native.Last.TrainLoss))
            return Finding.Failed($"the training loss is {Last.TrainLoss:G6}, but the native kernels give {native.Last.TrainLoss:G6}");
        return Finding.Ok(detail);
    }

    private double MeasureDistance(TrainedModel native, int from, int to)
    {
        double squaredError = 0;
        double squaredUpdate = 0;
        for (var j = from; j < to; j++)
        {
            var error = (double)End[j] - native.End[j];
            var update = (double)native.End[j] - native.Start[j];
            squaredError += error * error;
            squaredUpdate += update * update;
        }

        return Math.Sqrt(squaredError / squaredUpdate);
    }
}
