namespace Starling.Training.Tests.Devices;

public sealed class GpuChoiceTests
{
    private const string NoKernel = "CUDA error: no kernel image is available for execution on the device";

    [Fact]
    public void AGpuWithoutKernels_IsSkippedWithANote_AndRejectedByName()
    {
        var gpus = new GpuChoice(2, index => index == 0 ? NoKernel : null);

        Assert.Equal(1, gpus.First());
        Assert.Equal($"cuda:0 is not used, because libtorch cannot run a kernel on it ({NoKernel}).", Assert.Single(gpus.Notes));
        Assert.Contains(NoKernel, gpus.FaultOf(0));
        Assert.Null(gpus.FaultOf(1));
        Assert.Contains("the last GPU of this machine is cuda:1", gpus.FaultOf(2));
        Assert.Null(new GpuChoice(1, _ => NoKernel).First());
    }

    [LinuxX64Fact]
    public void WithoutAGpu_TheErrorNamesTheCudaBuildOrTheDriver() => Assert.Contains(
        NativeFiles.Find("libtorch_cuda.so") is null ? "TorchSharp-cuda-linux" : "nvidia-smi", new GpuChoice(0, _ => null).FaultOf(0));

    [Fact]
    [Integration]
    public void TheTrialKernel_PassesOnAWorkingDevice_AndReportsTheErrorOfAnother()
    {
        Assert.Null(GpuChoice.Try(TestDevice.Tensors.Device));
        Assert.NotEmpty(GpuChoice.Try("cuda:99")!);
    }
}
