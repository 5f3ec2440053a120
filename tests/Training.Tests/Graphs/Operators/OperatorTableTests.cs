using System.Text.Json;
using Starling.Training.Graphs.Nodes;

namespace Starling.Training.Tests.Graphs.Operators;

/// <summary>The attributes and inputs that operators reject.</summary>
public sealed class OperatorTableTests
{
    private const string Window = """ "stride": [1, 1], "ceil": false, "counts_padding": true """;

    [Theory]
    [InlineData("add", "", "x, rows", "align the batch axis")]
    [InlineData("mul", "", "x, twice", "align the batch axis")]
    [InlineData("sub", "", "weight, rows", "align the batch axis")]
    [InlineData("div", "", "rows, deep", "align the batch axis")]
    [InlineData("add", "", "x, weight", "cannot be broadcast")]
    [InlineData("add", "", "x, indices", "holds indices")]
    [InlineData("add", "", "x, buffer", "only batch_norm")]
    [InlineData("add", "", "x, null", "is null")]
    [InlineData("tanh", "", "x, x", "needs 1 inputs")]
    [InlineData("hardtanh", """ "low": 1, "high": 0 """, "x", "'high' must be a number from 1")]
    [InlineData("gelu", """ "approximate": "fast" """, "x", "'approximate' must be")]
    [InlineData("softmax", """ "axis": 0 """, "x", "batch axis")]
    [InlineData("log_softmax", """ "axis": 4 """, "x", "has no axis 4")]
    [InlineData("sum", """ "axes": [0], "keep": true """, "x", "batch axis")]
    [InlineData("mean", """ "axes": [2, 2], "keep": true """, "x", "ascending")]
    [InlineData("mean", """ "axes": [], "keep": true """, "x", "not empty")]
    [InlineData("dropout", """ "p": 0, "channels": false """, "x", "above 0")]
    [InlineData("dropout", """ "p": 1.5, "channels": false """, "x", "'p' must be a number")]
    [InlineData("dropout", """ "p": 0.5, "channels": true """, "buffer", "only batch_norm")]
    [InlineData("permute", """ "axes": [1, 0, 2, 3] """, "x", "must stay first")]
    [InlineData("permute", """ "axes": [0, 1, 1, 3] """, "x", "each axis")]
    [InlineData("slice", """ "ranges": [[0, 1, 1], null] """, "rows", "batch axis")]
    [InlineData("slice", """ "ranges": [null, [0, 4, 1]] """, "rows", "stop <= 3")]
    [InlineData("slice", """ "ranges": [null, [2, 2, 1]] """, "rows", "start < stop")]
    [InlineData("slice", """ "ranges": [null, [0, 2, 0]] """, "rows", "positive step")]
    [InlineData("slice", """ "ranges": [null, [0, 2]] """, "rows", "[start, stop, step]")]
    [InlineData("slice", """ "ranges": [null] """, "rows", "each axis")]
    [InlineData("pad", """ "widths": [0, 0, 1, 0] """, "rows", "batch axis")]
    [InlineData("pad", """ "widths": [1] """, "rows", "one pair per axis")]
    [InlineData("pad", """ "widths": [16777216, 0, 16777216, 0] """, "x", "elements")]
    [InlineData("concat", """ "axis": 0 """, "x, x", "batch axis")]
    [InlineData("concat", """ "axis": 1 """, "x, rows", "may only differ")]
    [InlineData("concat", """ "axis": 1 """, "x, twice", "may only differ")]
    [InlineData("embedding", """ "padding": null """, "x, weight", "must hold indices")]
    [InlineData("embedding", """ "padding": 2 """, "indices, weight", "'padding' must be less")]
    [InlineData("embedding", """ "padding": null """, "indices, deep", "two axes")]
    [InlineData("layer_norm", """ "rank": 2, "eps": 0.1 """, "rows, null, null", "besides the batch axis")]
    [InlineData("layer_norm", """ "rank": 2, "eps": 0.1 """, "x, weight, null", "must have [4, 5]")]
    [InlineData("max_pool", """ "kernel": [2, 2], "padding": [2, 0], """ + Window, "x", "at most half")]
    [InlineData("avg_pool", """ "kernel": [5, 2], "padding": [0, 0], """ + Window, "x", "larger than")]
    [InlineData("avg_pool", """ "kernel": [2], "padding": [0], """ + Window, "x", "2 spatial axes")]
    [InlineData("max_pool", """ "kernel": [1, 1], "padding": [0, 0], """ + Window, "deep", "needs a batch axis")]
    [InlineData("adaptive_avg_pool", """ "shape": [-1, 3, 2] """, "x", "cannot be pooled")]
    public void AnInvalidNode_IsRejectedWithItsFault(string op, string attributes, string inputs, string fault)
    {
        var graph = new TestGraph(new(1), 3, 4, 5);
        var operands = new Dictionary<string, Operand?>
        {
            ["null"] = null,
            ["x"] = graph.Input,
            ["rows"] = graph.Add("sum", new { axes = (int[])[2, 3], keep = false }, graph.Input),
            ["twice"] = graph.Reshape(graph.Input, -2, 3, 2, 5),
            ["indices"] = graph.Apply("to_index", graph.Input),
            ["weight"] = graph.AddParameter(2, 3),
            ["deep"] = graph.AddParameter(1, 1, 1, 3),
            ["buffer"] = graph.AddBuffer([], [0]),
        };
        var entries = JsonSerializer.Deserialize<JsonElement>($"{{{attributes}}}");

        var error = Assert.Throws<InputException>(() => graph.Add(op, entries, [.. inputs.Split(", ").Select(name => operands[name])]));

        Assert.Contains(fault, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void APoolingsWork_IsThatOfItsWindowsWithinTheInput()
    {
        var graph = new TestGraph(new(1), 1, 4096, 4096);
        int[] kernel = [Attributes.MaxInteger - 1, Attributes.MaxInteger - 1];
        var window = new { kernel, stride = (int[])[1, 1], padding = kernel.Select(size => size / 2), ceil = false };

        var program = graph.Build(graph.Add("max_pool", window, graph.Input)).Training;

        Assert.Equal(1L << 48, program.CountWork());
    }
}
