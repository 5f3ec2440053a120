using System.Diagnostics;
using Starling.Python.Workers;
using Starling.Training.Devices;

namespace Starling.Client.Doctor;

/// <summary>Times LeNet-5 and ResNet-18 on a GPU, in a bare PyTorch loop and on the CPU. No speed fails this check.</summary>
/// <param name="workspace">Has the images.</param>
/// <param name="gpu">The index of the GPU.</param>
internal sealed class SpeedCheck(Workspace workspace, int gpu)
{
    private static readonly SpeedRun _full = new("resnet18", Clients: 10, Steps: 16, BatchSize: 32, Samples: 2048);

    // A slow device would take minutes for the full sizes.
    private static readonly SpeedRun _reduced = new("resnet18", Clients: 1, Steps: 2, BatchSize: 2, Samples: 2);

    /// <param name="hasPyTorch">Whether PyTorch can use the GPU. If not, there is no bare loop.</param>
    public Finding Run(bool hasPyTorch)
    {
        var bare = hasPyTorch ? TimeBareLoops() : null;
        var resNet = bare is { IsSlow: true } ? _reduced : _full;
        var leNet = resNet with { Model = "lenet5" };
        var cpuResNet = resNet with { Clients = Math.Min(resNet.Clients, Environment.ProcessorCount), Steps = 2 };
        cpuResNet = cpuResNet with { Samples = cpuResNet.Clients * cpuResNet.BatchSize };
        workspace.WriteImages(SpeedRun.Images, Math.Max(resNet.Samples, Workspace.ImageCount));

        var leNetOnGpu = MeasureOnGpu(leNet);
        var resNetOnGpu = MeasureOnGpu(resNet);
        var setup = resNetOnGpu.Setup;
        var detail = DescribeStep(setup, resNet.BatchSize, resNetOnGpu.Rates, bare?.ResNet);
        var leNetOnCpu = leNet.ComputeRates(workspace.Train(leNet.Load(workspace, "cpu")));
        var resNetOnCpu = cpuResNet.ComputeRates(workspace.Train(cpuResNet.Load(workspace, "cpu")));
        SpeedRow[] rows =
        [
            new("LeNet-5", "steps/s", leNetOnGpu.Rates.Steps, leNetOnGpu.OneLane?.Steps, bare?.LeNet.Steps, leNetOnCpu.Steps),
            new("ResNet-18", "steps/s", resNetOnGpu.Rates.Steps, resNetOnGpu.OneLane?.Steps, bare?.ResNet.Steps, resNetOnCpu.Steps),
            new(
                "ResNet-18", "evaluated samples/s", resNetOnGpu.Rates.Samples, resNetOnGpu.OneLane?.Samples, bare?.ResNet.Samples,
                resNetOnCpu.Samples),
        ];
        var device = $"{setup.Kernels.Torch}; Starling {BuildIdentity.FullVersion}; {Environment.ProcessorCount} cores";
        var table = new SpeedTable(device, DescribeMethod(resNet, cpuResNet), rows, [rows[0].Conclude(), rows[1].Conclude()]);
        return Finding.Ok(detail) with { Table = table };
    }

    private static string DescribeMethod(SpeedRun run, SpeedRun cpuResNet) =>
        $"One round of FedAvg after a warm-up round, with default precision, on random 32 x 32 colour images: {run}, and an evaluation "
        + $"of {run.Samples + Workspace.TestImageCount}. The GPU has as many lanes as fit, up to {IGpuLanes.Default}. "
        + $"The bare loop is plain PyTorch with pinned uploads. The CPU uses all cores, and takes {cpuResNet} with ResNet-18.";

    private (RunSetup Setup, Rates Rates, Rates? OneLane) MeasureOnGpu(SpeedRun run)
    {
        var setup = run.Load(workspace, $"cuda:{gpu}");
        var trained = workspace.Train(setup);
        if (setup.Architecture.Lanes is null)
            return (setup, run.ComputeRates(trained), null);
        var inOneLane = workspace.Train(run.Load(workspace, $"cuda:{gpu}", parallelism: "1"));
        return trained.ComputeHash() == inOneLane.ComputeHash()
            ? (setup, run.ComputeRates(trained), run.ComputeRates(inOneLane))
            : throw new StarlingException($"{run.Model} gives other bits in several lanes than in one; set parallelism: 1");
    }

    private string DescribeStep(RunSetup setup, int batchSize, Rates rates, Rates? bare)
    {
        var ratio = bare is null
            ? "no PyTorch for this GPU to compare with"
            : $"{bare.Steps / rates.Steps:0.00} times a bare PyTorch loop ({1000 / bare.Steps:0.0} ms)";
        var share = TimeSamples(setup.Data.Train, batchSize) * rates.Steps;
        return $"{1000 / rates.Steps:0.0} ms per ResNet-18 step with {batchSize} images, {ratio}; "
            + $"{100 * share:0.0} % of the time on samples; {DescribeMemory(setup)}";
    }

    private BareLoops TimeBareLoops()
    {
        string[] sizes = [.. FormatSizes(_full), .. FormatSizes(_reduced)];
        var answer = DoctorScript.Run(["time", .. sizes], gpu, workspace.Folder, workspace.Cancellation);
        return new(answer.GetProperty("is_slow").GetBoolean(), ReadRates("lenet5"), ReadRates("resnet18"));

        Rates ReadRates(string model) => new(answer.GetProperty(model)[0].GetDouble(), answer.GetProperty(model)[1].GetDouble());
    }

    private static string[] FormatSizes(SpeedRun run) => [$"{run.BatchSize}", $"{run.Clients * run.Steps}", $"{run.Samples}"];

    // Seconds to gather and augment one batch.
    private static double TimeSamples(Dataset data, int batchSize)
    {
        const int repeats = 20;
        int[] rows = [.. Enumerable.Range(0, batchSize)];
        var inputs = new float[batchSize * data.Features];
        var start = Stopwatch.GetTimestamp();
        for (var i = 0; i < repeats; i++)
            data.InStep(rows, draws: default).Gather(rows, inputs);
        return Stopwatch.GetElapsedTime(start).TotalSeconds / repeats;
    }

    private string DescribeMemory(RunSetup setup)
    {
        if (setup.Start.Storage is WorkerStorage vector)
        {
            var peak = vector.Vectors.Compute("peak_bytes", vector);
            return peak > 0 ? $"peak memory {peak / 1e9:0.00} GB" : "the device does not report its peak memory";
        }

        // TorchSharp has no statistics of libtorch's allocator, but that allocator keeps its peak reserved.
        return NvidiaDriver.ReadUsedBytes(gpu) is { } used
            ? $"peak memory {used / 1e9:0.00} GB, including other processes"
            : "the driver does not report the memory in use";
    }

    private sealed record BareLoops(bool IsSlow, Rates LeNet, Rates ResNet);
}
