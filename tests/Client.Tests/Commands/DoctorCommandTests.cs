using Starling.Client.Doctor;
using Starling.Client.Tests.Shipping;

namespace Starling.Client.Tests.Commands;

/// <summary>The checks that need PyTorch are tested in python/tests/test_doctor.py.</summary>
public sealed class DoctorCommandTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [LinuxFact]
    public void WithoutPython_ReportsThatAndPasses_AndLeavesNothingBehind()
    {
        var (code, output, errors) = StartWithoutPythonAndGpu("doctor");

        Assert.True(code == ExitCode.Done, output + errors);
        Assert.Matches("(?m)^unavailable Python: cannot start .*no-python.*STARLING_PYTHON", output);
        Assert.Equal(7, output.Split('\n').Count(line => line.StartsWith("ok ", StringComparison.Ordinal) && line.Contains("known hash")));
        Assert.Matches("(?m)^ok +repeat: .*\nok +resume: .*\nok +server: ", output);
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Slow]
    [LinuxFact]
    public void AMissingGpu_Fails_AndNothingRunsOnTheCpuInstead()
    {
        var (code, output, _) = StartWithoutPythonAndGpu("doctor", "--device", "cuda");

        Assert.Equal(ExitCode.Failed, code);
        Assert.Matches("\nFAILED +cuda:0: .*is not available.*STARLING_PYTHON.*\n[0-9]+ passed, 1 failed", output);
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Theory]
    [InlineData("auto")]
    [InlineData("cuda:-1")]
    [InlineData("cuda:0,cuda:1")]
    public async Task ADeviceThatIsNotOneGpu_IsRejected(string device)
    {
        var (code, output, error) = await Captured.RunAsync("doctor", "--device", device);

        Assert.Equal((ExitCode.BadInput, ""), (code, output));
        Assert.Contains("--device: expected cpu, cuda or one GPU", error);
    }

    [Theory]
    [InlineData(101.001f, 50f, 1.0, true)]
    [InlineData(101.1f, 50f, 1.0, false)]
    [InlineData(101f, 52f, 1.0, false)]
    [InlineData(float.NaN, 50f, 1.0, false)]
    [InlineData(101f, 50f, 1.1, false)]
    public void Parameters_Buffers_AndTheLoss_AreEachComparedWithTheirOwnSize(float parameter, float buffer, double loss, bool passes)
    {
        var native = new TrainedModel([100, 0], [101, 50], Parameters: 1, new() { TrainLoss = 1 });
        var other = native with { End = [parameter, buffer], Last = new() { TrainLoss = loss } };

        Assert.Equal(passes ? CheckStatus.Ok : CheckStatus.Failed, other.CompareWith(native, tolerance: 0.01).Status);
    }

    private (int Code, string Output, string Errors) StartWithoutPythonAndGpu(params string[] arguments) => ShippedTool.Start(
        "dotnet", _folder.Path, [PublishedTool.Assembly, .. arguments],
        ("STARLING_PYTHON", _folder["no-python"]), ("CUDA_VISIBLE_DEVICES", "-1"), ("TMPDIR", _folder.Path));
}
