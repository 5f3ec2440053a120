using System.Buffers;

namespace Starling.Training.Networks;

/// <summary>The losses: their derivative in float32 for training, their value in double for evaluation.</summary>
internal static class Loss
{
    /// <summary>Number of outputs that a loss wants of a model.</summary>
    public static int Outputs(LossKind kind, int classes) => kind == LossKind.CrossEntropy ? classes : 1;

    /// <summary>z ← scale·∂loss/∂z, row by row.</summary>
    /// <param name="kind">The loss.</param>
    /// <param name="z">Outputs, shape (rows, width), overwritten.</param>
    /// <param name="width">Outputs per sample.</param>
    /// <param name="batch">Labels or targets of the rows.</param>
    /// <param name="scale">Factor, 1/batch for a mean.</param>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    public static void Differentiate(LossKind kind, Span<float> z, int width, in Batched batch, float scale)
    {
        switch (kind)
        {
            case LossKind.CrossEntropy:
                Softmax(z, width, scale);
                for (var i = 0; i < batch.Labels.Length; i++)
                    z[(i * width) + batch.Labels[i]] -= scale;
                break;
            case LossKind.Logistic:
                Sigmoid(z);
                for (var i = 0; i < z.Length; i++)
                    z[i] = (z[i] - batch.Labels[i]) * scale;
                break;
            default:
                for (var i = 0; i < z.Length; i++)
                {
                    z[i] = (z[i] - batch.Targets[i]) * scale;
                    RequireFinite(z[i]);
                }

                break;
        }

        if (batch.ClassWeights is not { } weights)
            return;
        for (var i = 0; i < z.Length; i++)
            z[i] *= (float)weights[batch.Labels[i / width]];
    }

    /// <summary>Evaluates every row, for every network but those of text.</summary>
    public static void Evaluate(
        LossKind kind, ReadOnlySpan<double> z, int width, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        switch (kind)
        {
            case LossKind.CrossEntropy:
                EvaluateCrossEntropy(z, width, data, rows, into, start);
                break;
            case LossKind.Logistic:
                EvaluateLogistic(z, width, data, rows, into, start);
                break;
            default:
                EvaluateSquaredError(z, width, data, rows, into, start);
                break;
        }
    }

    private static void EvaluateSquaredError(
        ReadOnlySpan<double> z, int width, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        for (var i = 0; i < rows.Length; i++)
        {
            var residual = z[i * width] - data.Targets[rows[i]];
            into.Losses[start + i] = 0.5 * residual * residual;
            into.Correct[start + i] = false;
            if (into.ForMetrics)
                into.Scores[start + i] = z[i * width];
        }
    }

    // The softmax over (0, z) is (1 − σ(z), σ(z)).
    private static void EvaluateLogistic(
        ReadOnlySpan<double> z, int width, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        var pairs = ArrayPool<double>.Shared.Rent(2 * rows.Length);
        for (var i = 0; i < rows.Length; i++)
        {
            pairs[2 * i] = 0;
            pairs[(2 * i) + 1] = z[i * width];
        }

        EvaluateCrossEntropy(pairs, 2, data, rows, into, start);
        ArrayPool<double>.Shared.Return(pairs);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void EvaluateCrossEntropy(
        ReadOnlySpan<double> z, int classes, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        var terms = ArrayPool<double>.Shared.Rent(rows.Length * classes);
        var best = ArrayPool<int>.Shared.Rent(rows.Length);
        for (var i = 0; i < rows.Length; i++)
            best[i] = SubtractLargest(z.Slice(i * classes, classes), terms.AsSpan(i * classes, classes));
        PortableMath.Exponentiate(terms.AsSpan(0, rows.Length * classes));
        var labels = data.Labels;
        for (var i = 0; i < rows.Length; i++)
        {
            var outputs = z.Slice(i * classes, classes);
            var label = labels[rows[i]];
            var sum = 0.0;
            foreach (var term in terms.AsSpan(i * classes, classes))
                sum += term;
            var loss = PortableMath.Log(sum) + outputs[best[i]] - outputs[label];
            into.Losses[start + i] = data.ClassWeights is { } weights ? loss * weights[label] : loss;
            into.Correct[start + i] = best[i] == label;
            if (into.ForMetrics)
            {
                into.Predicted[start + i] = best[i];
                into.Scores[start + i] = outputs[^1] - outputs[0];
            }

            for (var k = 0; k < into.Probabilities.Length; k++)
                into.Probabilities[k][start + i] = terms[(i * classes) + k] / sum;
        }

        ArrayPool<double>.Shared.Return(terms);
        ArrayPool<int>.Shared.Return(best);
    }

    // Returns the position of the first largest output.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int SubtractLargest(ReadOnlySpan<double> outputs, Span<double> shifted)
    {
        var best = 0;
        for (var k = 1; k < outputs.Length; k++)
            best = outputs[k] > outputs[best] ? k : best;
        for (var k = 0; k < outputs.Length; k++)
            shifted[k] = outputs[k] - outputs[best];
        return best;
    }

    // Compiled ahead, each maximum would be a call.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Softmax(Span<float> z, int width, float scale)
    {
        for (var start = 0; start < z.Length; start += width)
        {
            var row = z.Slice(start, width);
            // What this maximum makes of NaN does not matter: the sum will be NaN.
            var largest = row[0];
            foreach (var value in row)
                largest = float.MaxNative(largest, value);
            foreach (ref var value in row)
                value -= largest;
        }

        Exponentiate(z);
        for (var start = 0; start < z.Length; start += width)
        {
            var row = z.Slice(start, width);
            var sum = 0f;
            foreach (var value in row)
                sum += value;
            RequireFinite(sum);
            var factor = scale / sum;
            foreach (ref var value in row)
                value *= factor;
        }
    }

    // z ← 1/(1 + exp(−z)), with an exponential that cannot overflow.
    private static void Sigmoid(Span<float> z)
    {
        var e = new float[z.Length];
        for (var i = 0; i < z.Length; i++)
        {
            RequireFinite(z[i]);
            e[i] = -Math.Abs(z[i]);
        }

        Exponentiate(e);
        for (var i = 0; i < z.Length; i++)
            z[i] = (z[i] < 0 ? e[i] : 1) / (1 + e[i]);
    }

    private static void Exponentiate(Span<float> z)
    {
        var i = 0;
        for (; i + 16 <= z.Length; i += 16)
            PortableMath.Exp(Vector512.Create<float>(z[i..])).CopyTo(z[i..]);
        Span<float> rest = stackalloc float[16];
        rest.Clear();
        z[i..].CopyTo(rest);
        PortableMath.Exp(Vector512.Create<float>(rest)).CopyTo(rest);
        rest[..(z.Length - i)].CopyTo(z[i..]);
    }

    /// <summary>Ends a step whose loss is infinite or NaN.</summary>
    public static void RequireFinite(float value)
    {
        if (!float.IsFinite(value))
            throw new NotFiniteNumberException("The loss is not finite.");
    }
}
