using Starling.Training.Graphs.Nodes;

namespace Starling.Training.Tests.Graphs.Operators;

/// <summary>Activation functions and the softmax.</summary>
[Integration]
public sealed class ActivationOperatorTests
{
    public static TheoryData<string> Names =>
        ["relu", "sigmoid", "tanh", "silu", "hardswish", "hardsigmoid", "hardtanh", "leaky_relu", "elu", "gelu", "tanh_gelu"];

    [Theory]
    [MemberData(nameof(Names))]
    public void RandomInputs_AgreeWithLibtorch(string name) =>
        OperatorCheck.CheckRandom((graph, x) => Activate(graph, name, x), trials: 12);

    [Theory]
    [MemberData(nameof(Names))]
    public void Kinks_HaveTheGradientOfLibtorch(string name)
    {
        var graph = new TestGraph(new(1), 7);
        OperatorCheck.Check(graph, Activate(graph, name, graph.Input), [-3, -0.5f, -0f, 0, 2, 3, 6]);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void TinyAndHugeArguments_HaveASmallRelativeError_AndNaNStays(string name)
    {
        float[] magnitudes = [1e-30f, 1e-12f, 1e-6f, 1e-3f, 0.1f, 0.34f, 0.35f, 1, 2.5f, 5, 20, 80, 100, 1e4f, 1e20f, 3e38f];
        float[] inputs = [.. magnitudes, .. magnitudes.Select(x => -x)];
        var graph = new TestGraph(new(1), 1);
        var y = Activate(graph, name, graph.Input);
        var expected = TorchReference.Compute(graph.Build(y), [], inputs, [.. inputs.Select(_ => 1f)]);

        var trial = graph.Run(y, inputs);

        for (var i = 0; i < inputs.Length; i++)
        {
            Assert.Equal(expected.Outputs[i], trial.Outputs[i], (1e-5 * Math.Abs(expected.Outputs[i])) + 1e-37);
            Assert.Equal(expected.InputDeltas[i], trial.InputDeltas[i], 1e-6);
        }

        Assert.Equal([float.NaN], graph.Run(y, float.NaN).Outputs);
    }

    // TorchSharp has no such GELU, so its form is compared with the values of PyTorch.
    [Fact]
    public void TanhGelu_HasTheValuesOfPyTorch()
    {
        var graph = new TestGraph(new(1), 1);

        var outputs = graph.Run(Activate(graph, "tanh_gelu", graph.Input), -2, 1).Outputs;

        Assert.Equal(-0.04540231, outputs[0], 1e-7);
        Assert.Equal(0.84119199, outputs[1], 1e-6);
    }

    [Theory]
    [InlineData("softmax")]
    [InlineData("log_softmax")]
    public void Softmax_AgreesWithLibtorch(string op) =>
        OperatorCheck.CheckRandom((graph, x) => graph.Add(op, new { axis = graph.DrawAxis(x) }, x));

    [Theory]
    [InlineData("softmax")]
    [InlineData("log_softmax")]
    public void Softmax_OfExtremeScores_AgreesWithLibtorch(string op)
    {
        var graph = new TestGraph(new(1), 3);
        const float infinity = float.PositiveInfinity;
        float[] inputs = [1e6f, 1e6f + 1, 1e6f - 2, -200, 0, 1, -infinity, 1, 2, 1, float.NaN, 2, infinity, 0, 0];
        OperatorCheck.Check(graph, graph.Add(op, new { axis = 1 }, graph.Input), inputs);
    }

    private static Operand Activate(TestGraph graph, string name, Operand x) => name switch
    {
        "hardtanh" => graph.Add(name, new { low = -0.5, high = 2 }, x),
        "leaky_relu" => graph.Add(name, new { slope = graph.Choose(0.01, 0.2, -0.5) }, x),
        "elu" => graph.Add(name, new { alpha = graph.Choose(0.3, 1.7) }, x),
        "gelu" => graph.Add(name, new { approximate = "none" }, x),
        "tanh_gelu" => graph.Add("gelu", new { approximate = "tanh" }, x),
        _ => graph.Apply(name, x),
    };
}
