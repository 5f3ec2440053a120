using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>A function that is applied to each element. The implementations are structs, so that the loops inline them.</summary>
internal interface IActivation
{
    F Apply<F>(F x)
        where F : struct, IFloats<F>;

    /// <summary>Returns the delta of x, given y = f(x) and the delta of y. At a kink, it is PyTorch's.</summary>
    F PropagateBack<F>(F x, F y, F delta)
        where F : struct, IFloats<F>;

    Tensor ApplyTorch(Tensor x);
}

/// <summary>The operator of an activation function.</summary>
internal class ActivationOperator<TActivation>(TActivation activation) : Operator
    where TActivation : struct, IActivation
{
    protected TActivation Activation => activation;

    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 1);
        return GraphCheck.RequireFloats(inputs[0]);
    }

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var input = lowering.Read(node.Input);
        lowering.Add(new ActivationLayer<F, TActivation>(lowering.CreateResult(node, input.Layout), input, activation));
    }

    public override Tensor ApplyTorch(Node node, TorchCall call) => activation.ApplyTorch(call.Input);
}

/// <summary>Applies an activation function. The last vector reaches into the buffers' <see cref="ValueStorage.Slack"/>.</summary>
internal sealed unsafe class ActivationLayer<F, TActivation>(Value output, Value input, TActivation activation) : GraphLayer(output, input)
    where F : struct, IFloats<F>
    where TActivation : struct, IActivation
{
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Forward(in Pass pass)
    {
        var function = activation;
        nint length = Input.Data.Length;
        fixed (float* x = Input.Data, y = Output.Data)
        {
            for (nint i = 0; i < length; i += F.Count)
                F.Store(function.Apply(F.Load(x[i])), ref y[i]);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Backward(in Pass pass)
    {
        var function = activation;
        nint length = Input.Data.Length;
        fixed (float* x = Input.Data, y = Output.Data, deltas = Output.Deltas)
        {
            for (nint i = 0; i < length; i += F.Count)
                F.Store(function.PropagateBack(F.Load(x[i]), F.Load(y[i]), F.Load(deltas[i])), ref deltas[i]);
        }

        Input.Storage.ReceiveDeltas(Output.Storage);
    }
}
