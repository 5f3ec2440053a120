using System.Numerics.Tensors;
using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;
using static TorchSharp.torch;
using Tensor = TorchSharp.torch.Tensor;

namespace Starling.Training.Graphs.Operators;

/// <summary>LayerNorm (Ba, Kiros and Hinton 2016). The inputs are x, the weight or null, and the bias or null.</summary>
/// <param name="rank">The number of last axes that are normalised together.</param>
/// <param name="epsilon">The number that is added to the variance.</param>
internal sealed class LayerNormOperator(int rank, double epsilon) : Operator
{
    public static LayerNormOperator Read(Attributes attributes) =>
        new(attributes.ReadInteger("rank", min: 1), attributes.ReadNumber("eps", min: 0));

    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 3);
        var x = GraphCheck.RequireFloats(inputs[0]);
        GraphCheck.Require(rank <= (x.IsBatched ? x.Rank - 1 : x.Rank), $"the shape {x} does not have {rank} axes besides the batch axis");
        GraphCheck.RequireOptionalWeight(inputs[1], x.Sizes[^rank..]);
        GraphCheck.RequireOptionalWeight(inputs[2], x.Sizes[^rank..]);
        return x;
    }

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var input = lowering.Read(node.Input, ValueLayout.Plain);
        var output = lowering.CreateResult(node, ValueLayout.Plain);
        var width = node.Shape.Sizes[^rank..].Aggregate((product, size) => product * size);
        lowering.Add(new LayerNormLayer<F>(output, input, node.Inputs[1], node.Inputs[2], width, epsilon));
    }

    public override Tensor ApplyTorch(Node node, TorchCall call) =>
        nn.functional.layer_norm(call.Input, node.Shape.ToTorch(call.Samples)[^rank..], call.Inputs[1], call.Inputs[2], epsilon);
}

/// <summary>y = u·weight + bias, where u = (x − mean)·scale and scale = 1/√(variance + ε) of each row of x.</summary>
internal sealed class LayerNormLayer<F>(Value output, Value input, Operand? weight, Operand? bias, int width, double epsilon)
    : GraphLayer(output, input)
    where F : struct, IFloats<F>
{
    private readonly ScratchArray _units = new();
    private readonly ScratchArray _scales = new();
    private readonly ScratchArray _weightGradient = new();
    private readonly ScratchArray _columnSums = new();

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Forward(in Pass pass)
    {
        var units = _units.Take(Input.Data.Length);
        var scales = _scales.Take(units.Length / width);
        for (var row = 0; row < scales.Length; row++)
        {
            var u = SelectRow(units, row);
            var y = SelectRow(Output.Data, row);
            scales[row] = Normalise(SelectRow(Input.Data, row), u);
            if (weight is null)
                u.CopyTo(y);
            else
                TensorPrimitives.Multiply(u, weight.Read(pass), y);
            if (bias is not null)
                TensorPrimitives.Add(y, bias.Read(pass), y);
        }
    }

    public override void Backward(in Pass pass)
    {
        if (bias is not null)
            Activations.AddColumnSums(bias.FindTarget(pass), Output.Deltas, pass.Factor, pass.Beta, _columnSums.Take(width));
        var weightGradient = _weightGradient.Take(width);
        weightGradient.Clear();
        PropagateBack(weight is null ? [] : weight.Read(pass), weightGradient);
        if (weight is not null)
            pass.AddGradient(weightGradient, weight.FindTarget(pass));
    }

    // With g = δ·weight: ∂x = scale·(g − mean(g) − u·mean(gu)).
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void PropagateBack(ReadOnlySpan<float> factors, Span<float> weightGradient)
    {
        var inputDeltas = Input.NeedsDeltas ? Input.Storage.TakeDeltasToAdd() : [];
        var scales = _scales.Span;
        for (var row = 0; row < scales.Length; row++)
        {
            var u = SelectRow(_units.Span, row);
            var g = SelectRow(Output.Deltas, row);
            if (!factors.IsEmpty)
            {
                Row<F>.MultiplyAdd(g, u, weightGradient, weightGradient);
                TensorPrimitives.Multiply(g, factors, g);
            }

            if (!inputDeltas.IsEmpty)
                Row<F>.AddRest(g, Row<F>.Sum(g) / width, Row<F>.Dot(g, u) / width, u, scales[row], SelectRow(inputDeltas, row));
        }
    }

    // Returns the scale.
    private float Normalise(ReadOnlySpan<float> x, Span<float> u)
    {
        Row<F>.Scale(x, Row<F>.Sum(x) / width, 1, u);
        var variance = (double)Row<F>.Dot(u, u) / width;

        // A variance that overflows must not turn into a scale of 0, which would hide that training has diverged.
        var scale = double.IsFinite(variance) ? (float)(1 / Math.Sqrt(variance + epsilon)) : float.NaN;
        Row<F>.Scale(u, 0, scale, u);
        return scale;
    }

    private Span<float> SelectRow(Span<float> values, int row) => values.Slice(row * width, width);
}
