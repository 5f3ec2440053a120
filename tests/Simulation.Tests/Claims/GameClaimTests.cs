namespace Starling.Simulation.Tests.Claims;

/// <summary>What local steps do to games, and what methods that correct them promise, where the solution is known.</summary>
[Slow]
public sealed class GameClaimTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private double? _least;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void LocalSteps_StopAwayFromTheSolution_AndTrackingTheMeanReachesIt()
    {
        var (descent, extragradient) = (Losses("game1", "local.learning_rate=0.1"), Losses("game1", Extragradient(0.2, 0.3)));

        Assert.Equal(1.04e-5, descent[199], 1e-7);
        Assert.Equal(9.93e-5, extragradient[199], 1e-7);
        Assert.Equal(descent[149], descent[199], 1e-9);
        Assert.InRange(Losses("game1", "local.learning_rate=0.1", "algorithm={ name: fedgda_gt }")[79], 0, 1e-10);
    }

    [Fact]
    public void ABilinearGame_DrivesDescentAway_AndExtragradientToTheSolution()
    {
        var (descent, extragradient) = (Losses("game2", "local.steps=3", "local.learning_rate=0.1"), Losses("game2", "local.steps=3", Extragradient(0.1, 0.1)));

        Assert.True(descent[59] > 10 * descent[0]);
        Assert.True(extragradient[59] < 0.1 * extragradient[0]);
    }

    [Fact]
    public void Extragradient_WithATinyFirstStep_IsDescent() => Assert.All(
        Losses("game1", "local.learning_rate=0.1").Zip(Losses("game1", Extragradient(0.1, 1e-9))),
        losses => Assert.Equal(losses.First, losses.Second, 1e-5 * losses.First));

    [Fact]
    public void ProxSkip_ReachesTheOptimumOfUnequalClients_AndFedAvgStaysAway()
    {
        var optimum = LeastSquares.Optimum();
        string[] squares = ["model={ kind: linear, bias: false, loss: half_squared_error, init: zeros }", "local.learning_rate=0.1", "rounds=277"];
        var proxSkip = Model("p3", [.. squares, "local.steps=1", "algorithm={ name: proxskip_vip, probability: 0.3 }"]);
        var fedAvg = Model("p3", [.. squares, "local.steps=3"]);

        Assert.InRange(LeastSquares.Distance(proxSkip, optimum), 0, 1e-4);
        Assert.Equal(1.39, LeastSquares.Distance(fedAvg, optimum), 0.01);
    }

    [Fact]
    public void Dadao_BringsEveryNodeToTheOptimum_FiveTimesCloserEvery100Seconds()
    {
        // 17.8 events a second.
        var run = Run("p3", [
            "model={ kind: linear, bias: false, loss: half_squared_error, init: zeros, regulariser: { kind: l2, lambda: 1 } }",
            "local={ steps: 1, batch_size: full, learning_rate: 0.028936 }", "rounds=4", "topology={ kind: ring }",
            "algorithm={ name: dadao, mu: 1.005001, events_per_round: 1778 }"]);
        using var npz = NpzReader.Open(Path.Combine(run.Directory, "trajectory.npz"));
        var optimum = LeastSquares.Optimum(ridge: 1);
        double[] farthest = [.. npz.ReadAsSingle("params").Data.Chunk(LeastSquares.Clients * LeastSquares.Dim)
            .Select(nodes => nodes.Chunk(LeastSquares.Dim).Max(x => LeastSquares.Distance(Array.ConvertAll(x, value => (double)value), optimum)))];

        Assert.Equal(100.0, (double)run.Records[0].SimulatedSeconds!.Value, 10.0);
        Assert.All(farthest.Zip(farthest.Skip(1)), pair => Assert.True(pair.Second < pair.First / 5, $"{pair}"));
    }

    [Fact]
    public void DualAveraging_ForgivesARadiusThatIsFarOff_WhereAsynchronousSgdDiverges()
    {
        string[] late =
        [
            "rounds=2000", "local.steps=1", "algorithm.weighting=inverse_probability", "schedule={ kind: asynchronous, staleness: { kind: none } }",
            "devices={ kind: durations, seconds: [20, 17, 15, 12, 10, 8, 5, 4] }",
        ];
        double[] gaps = [.. ((int[])[3, 10, 30, 100]).Select(r => Gap([.. late, "algorithm.name=dual_averaging", $"local.learning_rate={r}"]))];

        Assert.All(gaps.Zip([2.7, 0.27, 0.066, 0.25]), gap => Assert.Equal(gap.Second, gap.First, 0.05 * gap.Second));
        Assert.InRange(Gap([.. late, "local.learning_rate=0.003"]), 0, gaps.Min());
        Assert.Throws<DivergedException>(() => Gap([.. late, "local.learning_rate=1"]));
    }

    [Long]
    [Fact]
    public void FZooS_GetsFurtherThanFedZoWith4800Losses_AndFurtherStillWithItsCorrection()
    {
        var fedZo = Gap("rounds=20", "algorithm={ name: fedzo, directions: 5 }", "local.learning_rate=1");
        var alone = Gap("rounds=20", "algorithm={ name: fzoos, length_scale: 20, correction: 0 }", "local.learning_rate=0.05");
        var together = Gap("rounds=20", "algorithm={ name: fzoos, length_scale: 20, features: 200 }", "local.learning_rate=0.05");

        Assert.True(together < alone / 2 && alone < fedZo / 2, $"{fedZo}, {alone}, {together}");
    }

    // How far the last loss of the least squares is above their minimum.
    private double Gap(params string[] sets)
    {
        string[] squares = ["model={ kind: linear, bias: false, loss: half_squared_error, init: zeros }", "evaluation.every=2000"];
        _least ??= Run("p3", [.. squares, "local.steps=1", "rounds=1000"]).Records[^1].TrainLoss;
        return Run("p3", [.. squares, .. sets]).Records[^1].TrainLoss!.Value - _least!.Value;
    }

    private static string Extragradient(double rate, double first) =>
        $"local={{ steps: 5, batch_size: full, learning_rate: {rate}, optimizer: {{ kind: sgd, extragradient: {{ rate: {first:0.##########} }} }} }}";

    private double[] Losses(string data, params string[] sets) => [.. Run(data, sets).Records.Select(record => record.TrainLoss!.Value)];

    private double[] Model(string data, params string[] sets)
    {
        using var npz = NpzReader.Open(Path.Combine(Run(data, sets).Directory, "trajectory.npz"));
        return [.. npz.ReadAsSingle("params").Data.TakeLast(LeastSquares.Dim)];
    }

    private Recorder Run(string data, string[] sets)
    {
        var recorder = new Recorder();
        recorder.Run(ExperimentFile.Parse(
            $$"""
            seed: 1
            rounds: 200
            device: cpu
            parallelism: 1
            data: { source: federated-npz, path: {{Path.Combine(GoldenCase.Root, "data", data)}}.npz }
            model: { kind: game, init: zeros }
            local: { steps: 5, batch_size: full, learning_rate: 0.1 }
            algorithm: { name: fedavg, weighting: uniform }
            output: { directory: {{_folder.Path}}, trajectory: true }
            """,
            "game.yaml",
            sets));
        return recorder;
    }
}
