namespace Starling.Simulation.Tests.Claims;

/// <summary>
/// On the example of <see cref="TwoLevelsExample"/>, algorithms that reach the optimum of any problem reach this one's, and the others stop
/// where they do elsewhere.
/// </summary>
[Slow]
public sealed class BilevelClaimTests : IDisposable
{
    private const double Optimum = TwoLevelsExample.Optimum;

    private readonly TwoLevelsExample _example = new();

    public void Dispose() => _example.Dispose();

    [Fact]
    public void FedAvg_WithOneStep_EndsAtTheOptimum()
    {
        double[] expected = [Optimum, 0.41037758, 0.36549559, -0.03966106, 0.04453134];

        Assert.All(expected.Zip(Run(0.2, "fedavg")), pair => Assert.Equal(pair.First, pair.Second, 1e-5));
    }

    [Long]
    [Theory]
    [InlineData("fedavg", 5, 0.2, -0.49634106)]
    [InlineData("scaffold", 5, 0.2, Optimum)]
    [InlineData("fedavg", 1, 0.1, Optimum)]
    [InlineData("fedadam", 1, 0.1, Optimum)]
    [InlineData("mifa", 1, 0.1, Optimum, "participation={ kind: uniform, count: 1 }")]
    [InlineData("fedvarp", 1, 0.1, Optimum, "participation={ kind: uniform, count: 1 }")]
    [InlineData("ef21", 1, 0.1, Optimum, "compression.up={ kind: top_k, k: 1 }")]
    [InlineData("gradient_tracking", 1, 0.1, Optimum, "topology={ kind: complete }")]
    [InlineData("feddyn", 5, 0.1, Optimum)]
    [InlineData("fedavg", 5, 0.1, Optimum - 0.21, "rounds=3000", 5e-3)]
    [InlineData("dpsgd", 1, 0.1, Optimum - 0.074, "topology={ kind: complete }", 5e-4)]
    public void EveryAlgorithm_EndsWhereItDoesOnOtherProblems(
        string algorithm, int steps, double rate, double expected, string set = "rounds=3000", double within = 1e-5) =>
        Assert.Equal(expected, Run(rate, algorithm, $"local.steps={steps}", set)[0], within);

    [Long]
    [Theory]
    [InlineData(1, -1.7e-2)]
    [InlineData(3, -4.5e-3)]
    [InlineData(10, -1.2e-3)]
    [InlineData(30, -3.8e-4)]
    public void APenalty_EndsTheNearer_TheLargerItIs(double penalty, double off) =>
        Assert.Equal(off, Run(0.2, "fedavg", $"bilevel.direction={{ kind: penalty, penalty: {penalty} }}", "rounds=20000")[0] - Optimum, 0.05 * -off);

    [Fact]
    public void ARidgeThatDoesNotMove_IsARegulariser()
    {
        string[] squares =
        [
            $"data.path={Path.Combine(GoldenCase.Root, "data/p3-levels.npz")}", "model.init=kaiming_uniform", "rounds=20", "local.steps=5",
        ];
        var learned = Run(0.05, "fedavg", [.. squares, "bilevel={ upper: { kind: ridge }, upper_rate: 1.0e-30 }"]);
        var given = Run(0.05, "fedavg", [.. squares, "bilevel=null", $"model.regulariser={{ kind: l2, lambda: {1 / (1 + Math.Exp(2)):R} }}"]);

        Assert.Equal(50, given.Length);
        Assert.All(given.Zip(learned.Skip(50)), pair => Assert.Equal(pair.First, pair.Second, 1e-5));
    }

    [Long]
    [Fact]
    public void ClientsWithWrongLabels_AreFoundByTheOthers()
    {
        var run = _example.Run(
            $"data.path={Path.Combine(GoldenCase.Root, "data/p1-levels.npz")}", "model={ kind: linear }", "rounds=120", "local.steps=5",
            "bilevel={ upper: { kind: weights, ridge: 0.01 }, upper_rate: 20 }");
        var rows = File.ReadLines(Path.Combine(run.Directory, "clients.csv")).Select(line => line.Split(',')).ToArray();

        Assert.Equal("learned_weight", rows[0][^1]);
        Assert.All(rows.Skip(1), (row, client) =>
            Assert.InRange(double.Parse(row[^1]), client is 2 or 5 ? 0 : 0.85, client is 2 or 5 ? 0.05 : 1));
    }

    private float[] Run(double rate, string algorithm, params string[] sets) => TwoLevelsExample.Model(
        _example.Run([$"local.learning_rate={rate}", $"algorithm={{ name: {algorithm} }}", .. sets]));
}
