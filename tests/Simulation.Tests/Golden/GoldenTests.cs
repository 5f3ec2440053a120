namespace Starling.Simulation.Tests.Golden;

/// <summary>Recorded trajectories, many of them from the authors' own code, are met within the tolerance that each states.</summary>
[Integration]
public class GoldenTests
{
    private const double TightLoss = 1e-4;

    public static TheoryData<string> Cases => [.. GoldenCase.Names];

    [Fact]
    public void AllCases_AreThere() => Assert.Equal(254, GoldenCase.Names.Count);

    [Theory]
    [InlineData("p1-fedavg-weighted-trace")]
    [InlineData("p1-fedau-trace-k4")]
    [InlineData("p1-fedspeed-trace")]
    [InlineData("p1-dfedsam-exp-q4")]
    [InlineData("p1-onebit-paper")]
    [InlineData("p1-econtrol-topk10-h0full")]
    public void ACoreAlgorithm_MeetsTheRecordedTrajectory(string name) => Run_MeetsTheRecordedTrajectory(name);

    [Long]
    [Theory]
    [MemberData(nameof(Cases))]
    public void Run_MeetsTheRecordedTrajectory(string name)
    {
        var golden = GoldenCase.Read(name);
        using var folder = new TempFolder();
        var recorder = new Recorder();
        var records = recorder.Run(ExperimentFile.Load(golden.Experiment, ["output.directory=" + folder.Path]));
        var losses = records.Select(r => r.TrainLoss).OfType<double>().Take(golden.TrainLoss.Length).ToArray();
        var flip = golden.Tolerance.TightBeforeRound ?? int.MaxValue;

        Assert.Equal(golden.TrainLoss.Length, losses.Length);
        Assert.All(losses.Zip(golden.TrainLoss), (loss, i) =>
            Assert.InRange(Math.Abs((loss.First / loss.Second) - 1), 0, i + 1 < flip ? TightLoss : golden.Tolerance.LossRtolAfter));
        var trajectory = Trajectory(recorder.Directory);
        Assert.All(golden.Rounds.Where(round => round < flip), (round, i) =>
            Assert.InRange(trajectory[round - 1].Zip(golden.Params[i], (a, b) => Math.Abs(a - b)).Max(), 0, golden.Tolerance.Atol));
        GoldenTimes.Check(Path.GetDirectoryName(golden.Experiment)!, recorder.Directory, records);
        GoldenState.Check(Path.GetDirectoryName(golden.Experiment)!, recorder.Directory, golden.Tolerance.State ?? []);
        if (golden.Tolerance.Mean is { } mean)
            GoldenTimes.CheckMean(Path.GetDirectoryName(golden.Experiment)!, trajectory, mean);
    }

    private static float[][] Trajectory(string directory)
    {
        using var npz = NpzReader.Open(Path.Combine(directory, "trajectory.npz"));
        var rounds = npz.ReadAsInt64("rounds").Data;
        Assert.Equal(Enumerable.Range(1, rounds.Length).Select(round => (long)round), rounds);
        return GoldenCase.RowsOf(npz.ReadAsSingle("params").Data, rounds.Length);
    }
}
