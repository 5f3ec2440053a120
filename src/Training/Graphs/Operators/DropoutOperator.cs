using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>Sets elements to zero at random, and scales the others by 1 / (1 − p).</summary>
/// <param name="probability">p, above 0 and at most 1.</param>
/// <param name="dropsChannels">Whether there is one draw per entry of the first two axes, instead of one per element.</param>
internal sealed class DropoutOperator(double probability, bool dropsChannels) : Operator
{
    public override bool IsRandom => true;

    public static DropoutOperator Read(Attributes attributes) =>
        new(attributes.ReadNumber("p", min: 0, max: 1), attributes.ReadBoolean("channels"));

    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 1);
        var x = GraphCheck.RequireFloats(inputs[0]);
        GraphCheck.Require(probability > 0, "'p' must be above 0");
        GraphCheck.Require(!dropsChannels || x.Rank >= 2, "its input needs channels");
        return x;
    }

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var input = lowering.Read(node.Input);
        var mask = lowering.CreateValue(FindMaskShape(node), ValueLayout.Plain, DeltaSources.None);
        lowering.Add(new DropoutMaskLayer(mask, node.Number, probability));
        if (!mask.HasLayout(input.Layout))
            mask = lowering.Convert(mask, input.Layout);
        lowering.Add(new ArithmeticLayer<F>(lowering.CreateResult(node, input.Layout), input, mask, Arithmetic.Multiply));
    }

    public override Tensor ApplyTorch(Node node, TorchCall call)
    {
        var shape = FindMaskShape(node);
        var mask = new float[shape.IsBatched ? call.Samples * shape.Size : shape.Size];
        DropoutMaskLayer.Draw(call.DropoutKey, node.Number, probability, mask);
        return call.Input.mul(tensor(mask, float32).to(call.Input.device).view(shape.ToTorch(call.Samples)));
    }

    private ValueShape FindMaskShape(Node node) =>
        node.Shape.WithSizes(node.Shape.Sizes.Select((size, axis) => dropsChannels && axis >= 2 ? 1 : size));
}

/// <summary>Writes the factors of a dropout node, in PyTorch's order of elements.</summary>
internal sealed class DropoutMaskLayer(Value output, int node, double probability) : GraphLayer(output)
{
    private const int WordsPerBlock = 4;
    private const int WordsPerDraw = 64;

    /// <summary>Element i is dropped if word i mod 4 of Philox's block at the counter (i / 4, node, 0, 0) is less than ⌊p·2³²⌋.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Draw(ulong key, int node, double probability, Span<float> mask)
    {
        if (probability == 1)
        {
            mask.Clear();
            return;
        }

        var threshold = Vector128.Create((uint)(probability * (1L << 32)));
        var scale = Vector128.Create((float)(1 / (1 - probability)));
        Span<uint> words = stackalloc uint[WordsPerDraw];
        var factors = MemoryMarshal.Cast<uint, float>(words);
        for (var start = 0; start < mask.Length; start += WordsPerDraw)
        {
            var counter = Vector128.Create((uint)(start / WordsPerBlock), (uint)node, 0, 0);
            PhiloxWords.Fill(counter, (uint)key, (uint)(key >> 32), WordsPerDraw, words);
            for (var i = 0; i < WordsPerDraw; i += Vector128<uint>.Count)
            {
                var isKept = Vector128.GreaterThanOrEqual(Vector128.LoadUnsafe(in words[i]), threshold);
                (isKept.AsSingle() & scale).StoreUnsafe(ref factors[i]);
            }

            factors[..Math.Min(WordsPerDraw, mask.Length - start)].CopyTo(mask[start..]);
        }
    }

    public override void Forward(in Pass pass) => Draw(pass.DropoutKey, node, probability, Output.Data);

    public override void Backward(in Pass pass) => throw new InvalidOperationException("A mask has no deltas.");
}
