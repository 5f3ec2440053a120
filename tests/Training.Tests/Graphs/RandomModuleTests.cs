using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using Starling.Training.Graphs;
using Starling.Training.Tests.Threads;
using Xunit.Abstractions;

namespace Starling.Training.Tests.Graphs;

/// <summary>
/// Translates random modules, and compares the native kernels with the modules themselves in float64. STARLING_TEST_MODULES sets their
/// number. random_modules.py generates them, and reference_cases.py says how kinks and ties are treated.
/// </summary>
public sealed class RandomModuleTests(ITestOutputHelper output)
{
    // The largest error in a tensor, relative to the tensor's largest entry.
    private const double Tolerance = 2e-5;

    // BatchNorm sums 256 rows at a time in float32. Its mean can be off by tens of ulps, which matters if the deviation is much smaller.
    private const double ToleranceOfBatchStatistics = 2e-4;
    private const int CasesAtOnce = 50;

    private static readonly int[] _lanes = [1, 4, 8, 16];

    private static readonly int _count =
        int.Parse(Environment.GetEnvironmentVariable("STARLING_TEST_MODULES") ?? "30", CultureInfo.InvariantCulture);

    [Long]
    [PyTorchFact]
    public void RandomModules_HaveTheOutputsGradientsAndBuffersOfPyTorch()
    {
        var results = new List<Comparison>();
        var operators = new HashSet<string>();
        var untranslated = new List<string>();
        var redraws = 0;
        var replacements = 0;
        foreach (var numbers in Enumerable.Range(0, _count).Chunk(CasesAtOnce))
        {
            using var folder = new TempFolder();
            WriteCases(folder.Path, numbers[0], numbers.Length);
            foreach (var number in numbers)
            {
                using var document = JsonDocument.Parse(File.ReadAllText(folder[$"{number}.json"]));
                var reference = document.RootElement;
                var nodes = reference.GetProperty("graph").GetProperty("training").GetProperty("nodes");
                operators.UnionWith(nodes.EnumerateArray().Select(node => node.GetProperty("op").GetString()!));
                untranslated.AddRange(reference.GetProperty("untranslated").EnumerateArray().Select(reason => reason.ToString()));
                redraws += reference.GetProperty("redraws").GetInt32();
                replacements += reference.GetProperty("replacements").GetInt32();
                results.Add(Compare(reference, $"module {number}", _lanes[number / 2 % _lanes.Length]));
            }
        }

        var sorted = results.OrderByDescending(result => result.Error).ToArray();
        output.WriteLine($"{_count} modules with {operators.Count} operators. Fragile: {redraws} batches and {replacements} modules.");
        output.WriteLine($"Median error {sorted[_count / 2].Error:0.0e0}, largest {sorted[0].Error:0.0e0} ({sorted[0].Place}).");
        untranslated.ForEach(output.WriteLine);
        output.WriteLine($"{sorted.Count(result => result.Error > Tolerance)} modules are above {Tolerance:0e0}.");
        var failures = sorted.Where(result => result.Fails).Select(result => $"{result.Place}: {result.Error:0.0e0}").ToArray();
        Assert.True(failures.Length == 0, string.Join('\n', failures));
        // The translation's own numerical check rejects a few modules, such as those whose gradient is only rounding errors.
        Assert.True(untranslated.Count <= _count / 200, string.Join('\n', untranslated));
        Assert.Equal(36, operators.Count);
    }

    private static void WriteCases(string folder, int first, int count)
    {
        string[] paths = [Path.Combine(SourceTree.Root, "python"), Path.Combine(SourceTree.Root, "tests", "Training.Tests", "Graphs")];
        PyTorch.Run(folder, $"""
            import sys
            sys.path[:0] = {JsonSerializer.Serialize(paths)}
            from reference_cases import write_cases
            write_cases({first}, {count})
            """);
    }

    // Returns the largest error of a case.
    private static Comparison Compare(JsonElement reference, string name, int lanes)
    {
        try
        {
            var entries = reference.GetProperty("constants").EnumerateObject();
            var constants = entries.ToDictionary(entry => entry.Name, entry => Decode(entry.Value));
            var graph = GraphReader.Read(reference.GetProperty("graph").GetRawText(), constants, "graph");
            var worst = new[] { GraphMode.Training, GraphMode.Evaluation }
                .SelectMany(mode => CompareMode(reference, graph, mode, lanes))
                .MaxBy(result => (result.Fails, result.Error))!;
            return worst with { Place = $"{name}, {worst.Place}" };
        }
        catch (Exception error) when (error is not Xunit.Sdk.XunitException)
        {
            return new($"{name}, {error}", double.PositiveInfinity, Tolerance);
        }
    }

    private static IEnumerable<Comparison> CompareMode(JsonElement reference, LayerGraph graph, GraphMode mode, int lanes)
    {
        var model = Decode(reference.GetProperty("model"));
        var inputs = Decode(reference.GetProperty("inputs"));
        var actual = Compute();
        var shared = RandomSplits.Run(model.Length, Compute);
        Assert.Equal(Array.ConvertAll(actual, BitConverter.SingleToInt32Bits), Array.ConvertAll(shared, BitConverter.SingleToInt32Bits));
        var tolerance = graph[mode].MixesSamples ? ToleranceOfBatchStatistics : Tolerance;
        var offset = 0;
        foreach (var tensor in reference.GetProperty(mode.ToString()).EnumerateArray())
        {
            var expected = Decode(tensor.GetProperty("values"));
            var difference = 0.0;
            foreach (var value in expected)
                difference = Math.Max(difference, Math.Abs((double)value - actual[offset++]));
            var error = difference == 0 ? 0 : difference / tensor.GetProperty("scale").GetDouble();
            yield return new($"{mode}, {tensor.GetProperty("name")}", double.IsNaN(error) ? double.PositiveInfinity : error, tolerance);
        }

        Assert.Equal(actual.Length, offset);

        float[] Compute()
        {
            var trial = GraphTrial.Compute(graph, mode, model, inputs, Decode(reference.GetProperty("deltas")), lanes);
            return [.. trial.Outputs, .. trial.InputDeltas, .. trial.Gradient];
        }
    }

    private static float[] Decode(JsonElement base64) => MemoryMarshal.Cast<byte, float>(base64.GetBytesFromBase64()).ToArray();

    private sealed record Comparison(string Place, double Error, double Limit)
    {
        public bool Fails => Error > Limit;
    }
}
