using System.Runtime.InteropServices;
using Starling.Python.Workers;
using Starling.Training.Devices;
using Starling.Training.Kernels;
using Starling.Training.Natives;

namespace Starling.Client.Doctor;

/// <summary>The checks of <c>starling doctor</c>, in order.</summary>
/// <param name="workspace">Has their files.</param>
/// <param name="report">Runs and prints them.</param>
internal sealed class DoctorChecks(Workspace workspace, DoctorReport report)
{
    private const string Reinstall = "Reinstall Starling. If that does not help, report this output.";
    private const string ReinstallPyTorch = "Reinstall PyTorch, or set STARLING_PYTHON to another interpreter.";
    private const string AvoidGpu = "Do not train on this GPU. Try another driver or PyTorch version, and report this output.";
    private const string AvoidDeviceTensors = "Remove device_tensors from your algorithms, and report this output.";
    private const string ChooseFolder = "Set TMPDIR to a writable directory with free space.";

    private readonly PythonChecks _python = new(workspace);

    public void RunOnCpu()
    {
        var installation = ListInstallation();
        if (!installation.HasFolder)
            return;
        foreach (var training in TrainingCase.Algorithms.Append(TrainingCase.BatchNorm))
            report.Run(training.Name, Reinstall, () => training.CheckHash(TrainNatively(training)));
        if (installation.HasLibtorch)
        {
            var tensors = new ComputeTarget("cpu", UsesTensors: true);
            report.Run("libtorch vectors", Reinstall, () => VectorCheck.Run(tensors.Place([0]).Storage));
            report.Run("libtorch training", Reinstall, () => Compare(TrainingCase.Algorithms[0], "cpu", keys: "", tensors));
        }

        if (installation.HasPyTorch)
            report.Run("Python task", ReinstallPyTorch, () => _python.CheckTask(gpu: null, isOptional: false));
        CheckRepeats("cpu", Reinstall);
    }

    /// <param name="gpu">Its index, as in cuda:N.</param>
    public void RunOnGpu(int gpu)
    {
        var device = $"cuda:{gpu}";
        var installation = ListInstallation();
        RunSetup? setup = null;
        var isOpen = installation.HasFolder && report.Run(device, "No check has run on this device.", () =>
        {
            setup = Workspace.Load(workspace.Parse(TrainingCase.Algorithms[0].Text, device));
            var route = setup.Start.Storage is WorkerStorage ? "PyTorch" : "TorchSharp";
            return Finding.Ok($"built-in models train with {route} ({setup.Kernels.Torch})");
        });
        if (!isOpen)
            return;
        var storage = setup!.Start.Storage;
        report.Run("vectors", AvoidGpu, () => VectorCheck.Run(storage));

        // PyTorch's convolutions use TF32 by default, which could exceed the tolerance. TorchSharp's never do.
        var keys = storage is WorkerStorage ? "precision: float32" : "";
        foreach (var training in TrainingCase.Algorithms.Append(TrainingCase.BatchNorm))
            report.Run(training.Name, AvoidGpu, () => Compare(training, device, keys));
        CheckRepeats(device, "Runs on this GPU cannot be reproduced bit for bit. Report this output.");
        CheckLanes(setup.Architecture, device);

        // A GPU in exclusive mode admits only one process.
        workspace.Catalogue.GraphWorkers?.TryReleaseGpus();
        var runsTasks = installation.HasPyTorch
            && report.Run("Python task", AvoidGpu, () => _python.CheckTask(gpu, isOptional: storage is not WorkerStorage));
        if (runsTasks)
            report.Run("Python algorithm", AvoidDeviceTensors, () => _python.CheckAlgorithm(gpu));
        var speed = new SpeedCheck(workspace, gpu);
        report.Run("speed", "Check with nvidia-smi that 4 GB of the GPU's memory are free.", () => speed.Run(runsTasks));
    }

    private Installation ListInstallation()
    {
        report.Run("Starling", Reinstall, DescribeStarling);
        var hasFolder = report.Run("temporary files", ChooseFolder, () =>
        {
            workspace.WriteImages();
            return Finding.Ok($"{Path.GetDirectoryName(workspace.Folder)} is writable");
        });
        report.Run("NVIDIA driver", "Check the driver with nvidia-smi.", DescribeDriver);
        var hasLibtorch = report.Run("libtorch", Reinstall, DescribeLibtorch);
        var hasPyTorch = hasFolder
            && report.Run("Python", ReinstallPyTorch, _python.DescribePython)
            && report.Run("PyTorch", ReinstallPyTorch, _python.DescribePyTorch);
        return new(hasFolder, hasLibtorch, hasPyTorch);
    }

    private void CheckRepeats(string device, string remedy)
    {
        var checks = new RepeatChecks(workspace, device);
        report.Run("repeat", remedy, checks.CheckRepeat);
        report.Run("resume", remedy, checks.CheckResume);
        report.Run("server", "Check that processes may listen on 127.0.0.1, and report this output.", checks.CheckServer);
    }

    private void CheckLanes(Training.Models.Architecture model, string device)
    {
        const string Remedy = "Runs that notice this train one client at a time, without replays. Report this output.";
        if (model.Lanes is null)
        {
            report.Run("lanes", Remedy, () => Finding.Unavailable(model.LaneObstacle ?? "this build trains on libtorch"));
            return;
        }

        var checks = new LaneChecks(workspace, device);
        report.Run("replays", Remedy, checks.CheckReplays);
        report.Run("lanes", Remedy, checks.CheckLanes);
    }

    private Finding Compare(TrainingCase training, string device, string keys, ComputeTarget? target = null)
    {
        var native = TrainNatively(training);
        var known = training.CheckHash(native);
        if (known.Status != CheckStatus.Ok)
            return known;
        var setup = Workspace.Load(workspace.Parse($"{keys}\n{training.Text}", device), target);
        return workspace.Train(setup).CompareWith(native, training.Tolerance);
    }

    private TrainedModel TrainNatively(TrainingCase training) => workspace.Train(Workspace.Load(workspace.Parse(training.Text, "cpu")));

    private static Finding DescribeStarling()
    {
        var kernels = KernelSignature.Here(usesTorch: false, ComputeTarget.Host);
        var version = BuildIdentity.FullVersion;
        return Finding.Ok(
            $"{version}, {kernels}, {RuntimeInformation.FrameworkDescription}, {Libtorch.Platform}, {Environment.ProcessorCount} cores");
    }

    private static Finding DescribeDriver()
    {
        var (description, fault) = NvidiaDriver.Describe();
        return description is null ? Finding.Unavailable(fault!) : Finding.Ok(description);
    }

    private static Finding DescribeLibtorch()
    {
        if (Libtorch.Fault is { } fault)
            return Finding.Unavailable(fault);
        return Finding.Ok($"{TorchRuntime.Signature}, {(Libtorch.CudaFault is null ? "with" : "without")} CUDA");
    }

    private sealed record Installation(bool HasFolder, bool HasLibtorch, bool HasPyTorch);
}
