using System.Text.Json;
using Starling.Training.Graphs;
using Starling.Training.Graphs.Nodes;
using Starling.Training.Graphs.Operators;

namespace Starling.Training.Tests.Graphs.Operators;

/// <summary>Builds a graph from the operators and attributes of the file format, with random parameters.</summary>
internal sealed class TestGraph(Random random, params int[] sample)
{
    private readonly ProgramBuilder _program = new(sample);
    private readonly ParameterLayout _layout = new();
    private readonly List<float> _model = [];
    private int _bufferCount;

    public Random Random => random;

    public Operand Input => _program.Input;

    /// <summary>The parameters, followed by the buffers.</summary>
    public float[] Model => [.. _model];

    /// <summary>Returns the shape as a graph file declares it.</summary>
    public static long[] Declare(ValueShape shape) => shape.ToTorch(-1);

    public float[] DrawNumbers(int count, float low = -1, float high = 1) =>
        [.. Enumerable.Range(0, count).Select(_ => low + ((high - low) * random.NextSingle()))];

    public bool DrawBoolean() => random.Next(2) == 0;

    public T Choose<T>(params T[] choices) => choices[random.Next(choices.Length)];

    /// <summary>Returns an axis that is not the batch axis.</summary>
    public int DrawAxis(Operand x) => random.Next(x.Shape.IsBatched ? 1 : 0, x.Shape.Rank);

    public Operand AddParameter(params int[] sizes) => AddTensor(OperandKind.Parameter, sizes, DrawNumbers(CountElements(sizes)));

    public Operand? AddOptionalParameter(params int[] sizes) => random.Next(3) == 0 ? null : AddParameter(sizes);

    /// <summary>Adds a changing buffer. No parameter may follow.</summary>
    public Operand AddBuffer(int[] sizes, float[] numbers)
    {
        _bufferCount++;
        return AddTensor(OperandKind.Buffer, sizes, numbers);
    }

    public Operand DrawConstant(params int[] sizes) => Operand.OfConstant("constant", sizes, DrawNumbers(CountElements(sizes), 0.5f, 2));

    /// <summary>Appends a node whose attributes are the properties of an object.</summary>
    public Operand Add(string op, object attributes, params Operand?[] inputs) =>
        _program.Add(OperatorTable.Create(op, new(JsonSerializer.SerializeToElement(attributes))), inputs);

    public Operand Apply(string op, params Operand?[] inputs) => Add(op, new { }, inputs);

    public Operand Reshape(Operand x, params long[] shape) => Add("reshape", new { shape }, x);

    public LayerGraph Build(Operand scores)
    {
        var program = _program.Build(scores, representation: null);
        return new(_layout, _bufferCount, program, program, program);
    }

    /// <summary>Runs the native kernels with a delta of 1 for every score.</summary>
    public GraphTrial Run(Operand scores, params float[] inputs)
    {
        float[] deltas = [.. Enumerable.Repeat(1f, inputs.Length / Input.Shape.Size * scores.Shape.Size)];
        return GraphTrial.Compute(Build(scores), GraphMode.Training, Model, inputs, deltas);
    }

    private static int CountElements(int[] sizes) => new ValueShape(sizes, isBatched: false).Size;

    private Operand AddTensor(OperandKind kind, int[] sizes, float[] numbers)
    {
        var index = _layout.Slots.Count;
        _layout.Add($"tensor{index}", sizes);
        _model.AddRange(numbers);
        return Operand.OfSlot(_layout, index, kind);
    }
}
