namespace Starling.Simulation.Tests.Claims;

/// <summary>Algorithms that know the blocks of a problem with two levels, on the example of <see cref="TwoLevelsExample"/>.</summary>
[Slow]
public sealed class LevelsByBlocksTests : IDisposable
{
    private const int P = 1, Q = 2, D = P + (2 * Q);

    private readonly TwoLevelsExample _example = new();

    public void Dispose() => _example.Dispose();

    [Long]
    [Theory]
    [InlineData(2, 9.6e-2)]
    [InlineData(5, 1.0e-2)]
    [InlineData(10, 1.9e-4)]
    public void FedMbo_IsTheNearerToTheOptimum_TheMoreTermsItsSeriesHas(int terms, double off) => Assert.Equal(
        off, Math.Abs(Mbo($"{{ name: fedmbo, inner_rounds: 2, adjoint_rounds: {terms} }}") - TwoLevelsExample.Optimum), 0.05 * off);

    [Fact]
    public void FedMbo_WithAWarmStart_NeedsFewTerms() => Assert.Equal(
        TwoLevelsExample.Optimum, Mbo("{ name: fedmbo, inner_rounds: 2, adjoint_rounds: 2, warm_start: true }"), 1e-5);

    [Fact]
    public void FedMbo_VariesTheLess_TheMoreClientsTakePart()
    {
        const int cycle = 5 + 15 + 1, cycles = 400;
        using var folder = new TempFolder();
        using (var npz = new NpzWriter(folder["clients.npz"]))
        {
            // Targets of the upper level are half as large, so that a ridge helps.
            var random = new RandomKey(1).Stream(Purpose.Synthetic);
            foreach (var (name, slope) in Enumerable.Range(0, 32).SelectMany(i => ((string, float)[])[($"client{i}_", 2), ($"client{i}_upper_", 1)]))
            {
                float[] x = [.. Enumerable.Range(0, 8 * Q).Select(_ => (float)random.NextNormal())];
                npz.Add<float>(name + "X", [8, Q], x);
                npz.Add<float>(name + "y", [8], [.. x.Chunk(Q).Select(row => (slope * row.Sum()) + (float)random.NextNormal())]);
            }

            npz.Complete();
        }

        Assert.InRange(Variance(1) / Variance(4), 3, 6);

        double Variance(int clients)
        {
            var z = Trajectory(
                "{ name: fedmbo, inner_rounds: 5, adjoint_rounds: 15 }", $"rounds={cycle * cycles}", $"data.path={folder["clients.npz"]}",
                $"participation={{ kind: uniform, count: {clients} }}", "bilevel.upper_rate=5");
            double[] x = [.. z.Chunk(cycle).Skip(cycles / 10).Select(rounds => rounds[^1][0])];
            return x.Average(value => value * value) - (x.Average() * x.Average());
        }
    }

    [Fact]
    public void Adjoint_IsTheTruncatedSeries()
    {
        const double eta = 0.2;
        var z = Trajectory("{ name: fedmbo, inner_rounds: 3, adjoint_rounds: 4 }", "rounds=7");
        var (y, r) = (z[2][P..(P + Q)], 5 * 0.5);                       // x is 0 yet, and the ridge half of the largest

        // Means of XᵀX/n on the lower level, and of Xᵀ(Xy − t)/n on the upper one.
        double[,] h = { { 0.5 + r, 0.25 }, { 0.25, 1.5 + r } };
        double[] term = [
            ((y[0] + y[0] + y[1] - 1) + (y[0] - 1)) / 4,
            ((y[0] + y[1]) + (y[1] - 0.5)) / 4,
        ];
        double[] u = [0, 0];
        for (var k = 0; k < 4; k++)
        {
            (u[0], u[1]) = (u[0] + (eta * term[0]), u[1] + (eta * term[1]));
            term = [
                term[0] - (eta * ((h[0, 0] * term[0]) + (h[0, 1] * term[1]))),
                term[1] - (eta * ((h[1, 0] * term[0]) + (h[1, 1] * term[1]))),
            ];
        }

        Assert.Equal(u[0], z[6][P + Q], 1e-5);
        Assert.Equal(u[1], z[6][P + Q + 1], 1e-5);
        Assert.Equal(z[2][..(P + Q)], z[6][..(P + Q)]);
    }

    [Fact]
    public void FedNest_WithOneStepAndEverybodyThere_StepsAsFedMbo()
    {
        var nest = Trajectory("{ name: fednest }", "rounds=6");
        var mbo = Trajectory("{ name: fedmbo }", "rounds=3");

        for (var t = 0; t < mbo.Length; t++)
            Assert.All(mbo[t].Zip(nest[(2 * t) + 1]), pair => Assert.Equal(pair.First, pair.Second, 1e-6));
    }

    [Fact]
    public void Messages_HaveTheBlocksOfTheirStage()
    {
        var records = _example.Run("algorithm={ name: fednest, inner_rounds: 1, adjoint_rounds: 1 }", "rounds=4").Records;
        var block = TwoLevelsExample.Clients * sizeof(float);

        Assert.Equal([(P + Q) * block, D * block, D * block, D * block], records.Select(record => record.BytesDown));
        Assert.Equal([Q * block, Q * block, Q * block, P * block], records.Select(record => record.BytesUp));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void InterruptedInAnyStage_ItGoesOnWithTheSameBits(int round)
    {
        string[] sets = ["algorithm={ name: fednest, inner_rounds: 1, adjoint_rounds: 1 }", "rounds=8"];
        var whole = _example.Run(sets);
        using var stop = new CancellationTokenSource();
        var part = new Recorder { Then = record => (record.Round == round ? stop : null)?.Cancel() };
        Assert.ThrowsAny<OperationCanceledException>(() => new Simulator(TimeProvider.System).Run(_example.Experiment(sets), part, stop.Token));
        Simulator.Resume(part.Directory, new Recorder(), CancellationToken.None);

        Assert.Equal(File.ReadAllBytes(Path.Combine(whole.Directory, "model.npz")), File.ReadAllBytes(Path.Combine(part.Directory, "model.npz")));
    }

    [Fact]
    public void MultiBlock_GivesEachClientALowerLevelOfItsOwn()
    {
        var run = _example.Run("algorithm={ name: multiblock }", "bilevel.upper_rate=0.5", "rounds=3000", "output.state=true");
        using var state = NpzReader.Open(Path.Combine(run.Directory, "state.npz"));
        double[] own = [0.45530453, 0.22765226, 0.03147550, 0.15547666, 0.56259143, 0.52872465, -0.10315429, 0.01571360];

        Assert.Equal(-0.6665649046, TwoLevelsExample.Model(run)[0], 1e-5);
        Assert.All(own.Zip(state.ReadAsDouble("own").Data.TakeLast(own.Length)), pair => Assert.Equal(pair.First, pair.Second, 1e-5));
    }

    [Fact]
    public void MultiBlock_OfOneClient_IsFedAvg()
    {
        string[] sets = [$"data.path={_example.OneClient}", "rounds=20", "local.steps=3", "output.state=true"];
        var alone = _example.Run([.. sets, "algorithm={ name: multiblock }"]);
        var average = TwoLevelsExample.Model(_example.Run([.. sets, "output.state=false"]));
        using var state = NpzReader.Open(Path.Combine(alone.Directory, "state.npz"));
        double[] z = [TwoLevelsExample.Model(alone)[0], .. state.ReadAsDouble("own").Data.TakeLast(2 * Q)];

        Assert.All(average.Zip(z), pair => Assert.Equal(pair.First, pair.Second, 1e-5));
    }

    private double Mbo(string algorithm) =>
        TwoLevelsExample.Model(_example.Run($"algorithm={algorithm}", "bilevel.upper_rate=5", "rounds=12000"))[0];

    private float[][] Trajectory(string algorithm, params string[] sets)
    {
        var run = _example.Run([$"algorithm={algorithm}", .. sets, "output.trajectory=true"]);
        using var npz = NpzReader.Open(Path.Combine(run.Directory, "trajectory.npz"));
        return [.. npz.ReadAsSingle("params").Data.Chunk(D)];
    }
}
