using System.Diagnostics;
using Starling.Python.Workers;
using Starling.Training.Devices;

namespace Starling.Client.Doctor;

/// <summary>Times the steps of the built-in ResNet-18 on a GPU against a bare PyTorch loop. No speed fails this check.</summary>
/// <param name="workspace">Has the images.</param>
/// <param name="gpu">The index of the GPU.</param>
/// <param name="keys">Further lines of the experiment file.</param>
internal sealed class SpeedCheck(Workspace workspace, int gpu, string keys)
{
    private const int BatchSize = Workspace.ImageCount;
    private const int Steps = 100;

    /// <param name="hasPyTorch">Whether PyTorch can use the GPU. If not, there is no ratio.</param>
    public Finding Run(bool hasPyTorch)
    {
        var bare = hasPyTorch ? TimeBareLoop() : null;
        var batchSize = bare?.BatchSize ?? BatchSize;
        var steps = bare?.Steps ?? Steps;
        var setup = Workspace.Load(workspace.Parse(CreateExperiment(batchSize, steps), $"cuda:{gpu}"));

        // The first round warms up. The second one also hashes and aggregates the model, as every round does.
        var stepSeconds = workspace.Train(setup).Last.WallSeconds / steps;
        var ratio = bare is null
            ? "no PyTorch for this GPU to compare with"
            : $"{stepSeconds / bare.Seconds:0.00} times a bare PyTorch loop ({1000 * bare.Seconds:0.0} ms)";
        var share = TimeSamples(setup.Data.Train, batchSize) / stepSeconds;
        return Finding.Ok(
            $"{1000 * stepSeconds:0.0} ms per ResNet-18 step with {batchSize} images, {ratio}; "
            + $"{100 * share:0.0} % of the time on samples; {DescribeMemory(setup)}");
    }

    private string CreateExperiment(int batchSize, int steps) =>
        $$"""
        {{keys}}
        rounds: 2
        data: { source: npz, path: {{Workspace.Images}}, clients: 1, loss_samples: 2, augment: { flip: true, crop: 4 } }
        model: { kind: resnet18 }
        local: { steps: {{steps}}, batch_size: {{batchSize}}, learning_rate: 0.001 }
        algorithm: { name: fedavg }
        evaluation: { every: 0 }
        """;

    private BareLoop TimeBareLoop()
    {
        var answer = DoctorScript.Run(["time", $"{BatchSize}", $"{Steps}"], gpu, workspace.Folder, workspace.Cancellation);
        return new(
            answer.GetProperty("batch_size").GetInt32(), answer.GetProperty("steps").GetInt32(), answer.GetProperty("seconds").GetDouble());
    }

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

    private sealed record BareLoop(int BatchSize, int Steps, double Seconds);
}
