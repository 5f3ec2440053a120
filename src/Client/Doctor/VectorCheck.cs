using Starling.Algorithms.Vectors;
using Starling.Python.Workers;

namespace Starling.Client.Doctor;

/// <summary>Compares every operation of a <see cref="VectorStorage"/> with the same operation in host memory.</summary>
internal static class VectorCheck
{
    // Odd, and long enough for a GPU to split sorts and sums into blocks.
    private const int Length = 70_001;
    private const double Rounding = 1e-6;

    private static readonly float[] _special = [0f, -0f, 1e-39f, -1e-39f, 3e-41f, 1.17549435e-38f, 1, -1, 0.99999994f, 2, -0.5f, 1e18f];

    private static readonly Operation[] _operations =
    [
        new("copy", Match.Bits, (z, x, _) => z.Copy(x)),
        new("fill", Match.Bits, (z, _, _) => z.Fill(-1e-39f)),
        new("slice", Match.Bits, (z, x, _) => z.Slice(3, 1001).Copy(x.Slice(1, 1001))),
        new("add_scaled", Match.Sum, (z, x, _) => z.AddScaled(-0.3f, x)),
        new("combine", Match.Sum, (z, x, y) => z.Combine(0.7f, x, -1.3f, y)),
        new("weighted_sum", Match.Sum, (z, x, y) => z.WeightedSum([0.2f, 0.5f, 0.3f], [x, y, x])),
        new("affine", Match.Sum, (z, x, _) => z.Affine(0.7f, x, 4)),
        new("multiply", Match.Rounded, (z, x, y) => z.Multiply(x, y)),
        new("divide", Match.Rounded, (z, x, y) => z.Divide(x, y)),
        new("maximum", Match.Value, (z, x, y) => z.Max(x, y)),
        new("sqrt", Match.Rounded, (z, x, _) => z.Sqrt(x)),
        new("sign", Match.Bits, (z, x, _) => z.Sign(0.3f, x)),
        new("floor", Match.Bits, (z, x, _) => z.Floor(x)),
        new("power_of_two", Match.Bits, (z, x, _) => z.PowerOfTwo(x)),

        // The median magnitude is 2, which about 2,000 elements have.
        new("keep_largest", Match.Bits, (z, x, _) => z.KeepLargest(Length / 2, x)),
        new("step", Match.Sum, (z, x, y) => z.Step(0.1f, x, 0.01f, 0.5f, y, x)),
    ];

    private enum Match
    {
        /// <summary>Bit-identical.</summary>
        Bits,

        /// <summary>Equal, where −0 equals 0.</summary>
        Value,

        /// <summary>Equal up to rounding.</summary>
        Rounded,

        /// <summary>Equal up to the rounding of the terms, which may cancel.</summary>
        Sum,
    }

    /// <param name="device">Any vector on the device. It is not changed.</param>
    public static Finding Run(VectorStorage device)
    {
        var operands = CreateOperands();
        var host = new FlatStorage(1);
        List<string> faults = [];
        foreach (var operation in _operations)
        {
            var expected = Apply(operation, host, operands);
            var actual = Apply(operation, device, operands);
            var wrong = Enumerable.Range(0, Length).FirstOrDefault(j => !Agree(operation.Match, expected[j], actual[j], operands, j), -1);
            if (wrong >= 0)
                faults.Add($"{operation.Name} gives {actual[wrong]:R} instead of {expected[wrong]:R} for x = {operands[1][wrong]:R}");
        }

        var expectedNumbers = Reduce(host, operands);
        var actualNumbers = Reduce(device, operands);
        foreach (var (expected, actual) in expectedNumbers.Zip(actualNumbers))
        {
            if (!(Math.Abs(actual.Value - expected.Value) <= 1e-9 * Math.Abs(expected.Value)))
                faults.Add($"{expected.Name} gives {actual.Value:R} instead of {expected.Value:R}");
        }

        var count = _operations.Length + expectedNumbers.DistinctBy(number => number.Name).Count();
        if (device is WorkerStorage worker)
        {
            count++;
            var checksum = ComputeChecksumOn(worker, operands[1]);
            var expected = ComputeChecksum(operands[1]);
            if (checksum != expected)
                faults.Add($"checksum gives {checksum:x16} instead of {expected:x16}");
        }

        return faults.Count == 0
            ? Finding.Ok($"{count} operations agree with the host's, including ties, -0 and subnormal numbers")
            : Finding.Failed(string.Join("; ", faults));
    }

    // The initial z, x and y. They start with every pair of special values. Half of the others are multiples of 1/4, so they tie.
    private static float[][] CreateOperands()
    {
        var random = new RandomKey(1).Stream(Purpose.Python);
        var operands = new float[3][];
        for (var i = 0; i < operands.Length; i++)
        {
            operands[i] = new float[Length];
            for (var j = 0; j < Length; j++)
            {
                var value = (float)((8 * random.NextDouble()) - 4);
                operands[i][j] = j % 2 == 0 ? MathF.Round(4 * value) / 4 : value;
            }
        }

        for (var j = 0; j < _special.Length * _special.Length; j++)
        {
            operands[0][j] = 0;
            operands[1][j] = _special[j % _special.Length];
            operands[2][j] = _special[j / _special.Length];
        }

        return operands;
    }

    private static float[] Apply(Operation operation, VectorStorage device, float[][] operands)
    {
        var vectors = Array.ConvertAll(operands, values => Upload(device, values));
        operation.Apply(vectors[0], vectors[1], vectors[2]);
        var result = new float[Length];
        vectors[0].CopyToHost(result);
        Array.ForEach(vectors, vector => vector.Recycle());
        return result;
    }

    private static List<(string Name, double Value)> Reduce(VectorStorage device, float[][] operands)
    {
        // The large special value would hide all other terms.
        var x = Upload(device, operands[1].AsSpan(_special.Length * _special.Length));
        var y = Upload(device, operands[2].AsSpan(_special.Length * _special.Length));
        List<(string, double)> numbers = [("dot", x.Dot(y)), ("norm1", x.Norm1())];
        foreach (var last in (float[])[1, float.NaN, float.NegativeInfinity])
        {
            x.Slice(x.Length - 1, 1).CopyFromHost([last]);
            numbers.Add(("all_finite", x.AllFinite() ? 1 : 0));
        }

        x.Recycle();
        y.Recycle();
        return numbers;
    }

    // Only a worker's vectors enter the state hash as checksums.
    private static long ComputeChecksumOn(WorkerStorage device, float[] values)
    {
        var vector = Upload(device, values);
        var checksum = device.Vectors.ComputeBits("checksum", (WorkerStorage)vector);
        vector.Recycle();
        return checksum;
    }

    // The definition is that of vector_operations.py, for a vector of one part.
    private static long ComputeChecksum(float[] values)
    {
        ulong total = 0;
        for (var j = 0; j < values.Length; j++)
        {
            var factor = (ulong)(j + 1) * 0x9E3779B97F4A7C15;
            factor *= 0xBF58476D1CE4E5B9;
            factor ^= factor >> 32;
            factor *= 0x94D049BB133111EB;
            factor ^= factor >> 32;
            total += (factor | 1) * (ulong)BitConverter.SingleToInt32Bits(values[j]);
        }

        return (long)total;
    }

    private static VectorStorage Upload(VectorStorage device, ReadOnlySpan<float> values)
    {
        var vector = device.Allocate(values.Length);
        vector.CopyFromHost(values);
        return vector;
    }

    private static bool Agree(Match match, float expected, float actual, float[][] operands, int index)
    {
        if (match == Match.Bits)
            return BitConverter.SingleToInt32Bits(expected) == BitConverter.SingleToInt32Bits(actual);
        if (match == Match.Value || !float.IsFinite(expected))
            return expected.Equals(actual);
        var size = Math.Abs(expected) + (match == Match.Sum ? operands.Sum(values => (double)Math.Abs(values[index])) : 0);
        return Math.Abs((double)actual - expected) <= (Rounding * size) + (4.0 * float.Epsilon);
    }

    /// <summary>An operation that writes its first argument.</summary>
    private sealed record Operation(string Name, Match Match, Action<VectorStorage, VectorStorage, VectorStorage> Apply);
}
