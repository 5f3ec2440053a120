using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;

namespace Starling.Training.Graphs.Operators;

/// <summary>Elementwise arithmetic with broadcasting. An input with the shape of the output must also have its layout.</summary>
internal sealed class ArithmeticLayer<F> : GraphLayer
    where F : struct, IFloats<F>
{
    private readonly Arithmetic _operation;
    private readonly StridedLoop _forward;

    // These combine the output's deltas with the first input, the second input, or the output.
    private readonly StridedLoop _withFirst;
    private readonly StridedLoop _withSecond;
    private readonly StridedLoop _withOutput;

    // These are null for an input that is not broadcast.
    private readonly Summation? _sumForFirst;
    private readonly Summation? _sumForSecond;
    private readonly ScratchArray _terms = new();

    public ArithmeticLayer(Value output, Value first, Value second, Arithmetic operation)
        : base(output, first, second)
    {
        _operation = operation;
        var shape = output.Shape;
        var y = StridedView.Of(output);
        var a = StridedView.Broadcast(first, shape.Rank);
        var b = StridedView.Broadcast(second, shape.Rank);
        _forward = new(shape, y, a, b);
        _withFirst = new(shape, y, y, a);
        _withSecond = new(shape, y, y, b);
        _withOutput = new(shape, y, y);
        _sumForFirst = first.Shape.HasSameAxes(shape) ? null : new(output, a);
        _sumForSecond = second.Shape.HasSameAxes(shape) ? null : new(output, b);
    }

    private Value Second => Inputs[1];

    public override void Forward(in Pass pass)
    {
        switch (_operation)
        {
            case Arithmetic.Add:
                Elementwise<F>.Apply<Formulas.Sum>(_forward, pass.Samples, Output.Data, Input.Data, Second.Data);
                break;
            case Arithmetic.Subtract:
                Elementwise<F>.Apply<Formulas.Difference>(_forward, pass.Samples, Output.Data, Input.Data, Second.Data);
                break;
            case Arithmetic.Multiply:
                Elementwise<F>.Apply<Formulas.Product>(_forward, pass.Samples, Output.Data, Input.Data, Second.Data);
                break;
            default:
                Elementwise<F>.Apply<Formulas.Quotient>(_forward, pass.Samples, Output.Data, Input.Data, Second.Data);
                break;
        }
    }

    // The output's deltas turn into those of the first input in place. For y = a / b, ∂a = δ / b and ∂b = −∂a·y.
    public override void Backward(in Pass pass)
    {
        var deltas = Output.Deltas;
        if (_operation == Arithmetic.Divide)
            Elementwise<F>.Apply<Formulas.Quotient>(_withSecond, pass.Samples, deltas, deltas, Second.Data);
        if (Second.NeedsDeltas)
            PropagateToSecond(pass.Samples);
        if (!Input.NeedsDeltas)
            return;
        if (_operation == Arithmetic.Multiply)
            Elementwise<F>.Apply<Formulas.Product>(_withSecond, pass.Samples, deltas, deltas, Second.Data);
        if (_sumForFirst is null)
            Input.Storage.ReceiveDeltas(Output.Storage);
        else
            _sumForFirst.Compute(pass.Samples, deltas, divisor: 1, Input.Storage.TakeDeltas(out var adds), adds);
    }

    private void PropagateToSecond(int samples)
    {
        var into = Second.Storage.TakeDeltas(out var adds);
        if (_sumForSecond is null)
        {
            DifferentiateBySecond(samples, into, adds);
            return;
        }

        var terms = _terms.Take(Output.Deltas.Length);
        DifferentiateBySecond(samples, terms, adds: false);
        _sumForSecond.Compute(samples, terms, divisor: 1, into, adds);
    }

    private void DifferentiateBySecond(int samples, Span<float> into, bool adds)
    {
        var deltas = Output.Deltas;
        switch (_operation)
        {
            case Arithmetic.Add:
                Elementwise<F>.Copy(_withOutput, samples, into, deltas, adds);
                break;
            case Arithmetic.Subtract:
                Elementwise<F>.Apply<Formulas.Negation>(_withOutput, samples, into, deltas, deltas, adds);
                break;
            case Arithmetic.Multiply:
                Elementwise<F>.Apply<Formulas.Product>(_withFirst, samples, into, deltas, Input.Data, adds);
                break;
            default:
                Elementwise<F>.Apply<Formulas.NegatedProduct>(_withOutput, samples, into, deltas, Output.Data, adds);
                break;
        }
    }
}
