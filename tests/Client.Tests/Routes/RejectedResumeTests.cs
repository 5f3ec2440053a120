namespace Starling.Client.Tests.Routes;

[Integration]
public sealed class RejectedResumeTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task ADamagedOrMissingFile_ChangesNoOther(int interruptedRound)
    {
        string[] sets = ["rounds=4", "algorithm.name=fedau", "output={ trajectory: true, state: true }", OutputOption.PerClient, OutputOption.Clock];
        var experiment = new RouteExperiment(1, _folder.Write("small.yaml", CompareTests.Experiment), sets, PlugIn: null);
        if (interruptedRound > 0)
            await experiment.InterruptAsync(_folder["runs"], interruptedRound);
        else
            await experiment.RunAsync(["run", .. experiment.Arguments, "--out", _folder["runs"]]);
        var run = new RunFolder(Directory.GetDirectories(_folder["runs/small"]).Single());
        string[] growing = [run.GrowingTrajectory, run.GrowingEvents, run.GrowingState, run.GrowingEvaluation];

        // After kill -9, the files have a part of a later round, which an accepted command drops.
        foreach (var path in growing.Append($"{run.Lock}.txt"))
            File.AppendAllText(path, "xx");

        await AssertRejectedAsync(run, "already has", "--rounds", "1");
        foreach (var path in growing)
        {
            var intact = File.ReadAllBytes(path);
            File.WriteAllBytes(path, intact[..^8]);
            await AssertRejectedAsync(run, path);
            await AssertRejectedAsync(run, path, "--rounds", "6");
            File.Delete(path);
            await AssertRejectedAsync(run, path, "--rounds", "6");
            File.WriteAllBytes(path, intact);
        }

        Assert.Equal(ExitCode.Done, (await Captured.RunAsync("resume", run.Path, "--rounds", "6")).Code);
    }

    internal static async Task AssertRejectedAsync(RunFolder run, string reason, params string[] options)
    {
        var before = RunOutputs.HashFiles(run.Path);

        var (code, _, error) = await Captured.RunAsync(["resume", run.Path, .. options]);

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains(reason, error);
        RunOutputs.AssertEqual(before, RunOutputs.HashFiles(run.Path), error);
    }
}
