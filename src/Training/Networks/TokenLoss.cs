using System.Numerics.Tensors;

namespace Starling.Training.Networks;

/// <summary>The loss of a window of text: the mean over its T places of −log softmax(z)[successor], in nats.</summary>
internal static class TokenLoss
{
    /// <summary>Windows that a module of PyTorch gets at a time: its memory goes by their tokens.</summary>
    public static int CapacityFor(int context) => Math.Max(1, 4096 / context);

    /// <summary>The token that follows each place, shape (samples, T).</summary>
    public static int[] Successors(LoadedSamples samples) =>
        [.. Enumerable.Range(0, samples.Inputs.Length).Select(place => Successor(samples, place))];

    /// <summary>z ← scale·∂loss/∂z, shape (samples, T, V).</summary>
    /// <exception cref="NotFiniteNumberException">The loss is infinite or NaN.</exception>
    public static void Differentiate(RowKernels kernels, Span<float> z, LoadedSamples samples, float scale)
    {
        var places = samples.Inputs.Length;
        var (context, width) = (places / samples.Count, z.Length / places);
        for (var place = 0; place < places; place++)
        {
            var row = z.Slice(place * width, width);
            Loss.RequireFinite(kernels.Softmax(row, scale / context).Sum);
            row[Successor(samples, place)] -= scale / context;
        }
    }

    /// <summary>Each window's loss and share of right guesses, from scores z of shape (samples, T, V), which are overwritten.</summary>
    public static void Evaluate(RowKernels kernels, Span<float> z, LoadedSamples samples, SampleResults into, int start)
    {
        var (context, width) = (samples.Inputs.Length / samples.Count, z.Length / samples.Inputs.Length);
        for (var i = 0; i < samples.Count; i++)
        {
            var (loss, right) = (0.0, 0);
            for (var place = i * context; place < (i + 1) * context; place++)
            {
                var row = z.Slice(place * width, width);
                var successor = Successor(samples, place);
                var (score, rival) = (row[successor], successor == 0 ? float.NegativeInfinity : TensorPrimitives.Max(row[..successor]));
                var (largest, sum) = kernels.Softmax(row, 1);
                loss += PortableMath.Log(sum) + largest - score;

                // Of equal scores the first is the guess, as with classes.
                right += score == largest && score > rival ? 1 : 0;
            }

            (into.Losses[start + i], into.Shares[start + i]) = (loss / context, (double)right / context);
        }
    }

    // That of a window's last place is its label.
    private static int Successor(LoadedSamples samples, int place) =>
        Math.DivRem(place + 1, samples.Inputs.Length / samples.Count) is (var next, 0)
            ? samples.Batch.Labels[next - 1]
            : (int)samples.Inputs[place + 1];
}
