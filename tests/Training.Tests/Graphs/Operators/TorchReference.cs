using Starling.Training.Graphs;
using Starling.Training.Graphs.Nodes;
using static TorchSharp.torch;

namespace Starling.Training.Tests.Graphs.Operators;

/// <summary>What <see cref="GraphTrial"/> computes, from the operators' TorchSharp forms in float64.</summary>
internal sealed record TorchReference(double[] Outputs, double[] Gradient, double[] InputDeltas)
{
    public static TorchReference Compute(LayerGraph graph, float[] model, float[] inputs, float[] outputDeltas)
    {
        TorchRuntime.Prepare();
        using var scope = NewDisposeScope();
        var samples = inputs.Length / graph.Features;
        var x = tensor(inputs).to(float64).requires_grad_();
        Tensor[] tensors = [.. Enumerable.Range(0, graph.Layout.Slots.Count).Select(index => CreateTensor(graph, index, model))];
        var key = DropoutKey.Compute(model.AsSpan(0, graph.ParameterDim), inputs);
        List<Tensor> values = [x.view(graph.Training.Input.Shape.ToTorch(samples))];
        foreach (var node in graph.Training.Nodes)
        {
            var call = new TorchCall([.. node.Inputs.Select(FindTensor)], samples) { DropoutKey = key };
            values.Add(node.Operator.ApplyTorch(node, call));
            Assert.Equal(values[^1].shape, node.Shape.ToTorch(samples));
        }

        var scores = values[graph.Training.Scores.Index].flatten();
        if (scores.requires_grad)
            scores.mul(tensor(outputDeltas)).sum().backward();
        var gradient = tensors.SelectMany((part, index) => index < graph.ParameterCount ? ReadGradient(part) : Read(part));
        return new(Read(scores), [.. gradient], ReadGradient(x));

        Tensor? FindTensor(Operand? operand) => operand?.Kind switch
        {
            null => null,
            OperandKind.Value => values[operand.Index],
            OperandKind.Parameter or OperandKind.Buffer => tensors[operand.Index],
            _ => tensor(operand.Numbers!).to(float64).view(operand.Shape.ToTorch(1)),
        };
    }

    private static Tensor CreateTensor(LayerGraph graph, int index, float[] model)
    {
        var slot = Operand.OfSlot(graph.Layout, index, OperandKind.Parameter);
        var numbers = tensor(model[slot.Offset..(slot.Offset + slot.Shape.Size)]).view(slot.Shape.ToTorch(1));
        if (index < graph.ParameterCount)
            return numbers.to(float64).requires_grad_();

        // BatchNorm reads its counter as float32.
        return slot.Shape.Rank == 0 ? numbers : numbers.to(float64);
    }

    private static double[] ReadGradient(Tensor leaf) => Read(leaf.grad ?? zeros_like(leaf));

    private static double[] Read(Tensor numbers) => numbers.detach().to(float64).contiguous().view(-1).data<double>().ToArray();
}
