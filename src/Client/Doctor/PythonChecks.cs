using System.Text.Json;
using Starling.Python;
using Starling.Python.Workers;

namespace Starling.Client.Doctor;

/// <summary>Describes the Python that runs plug-ins, and trains a task and an algorithm with it.</summary>
/// <param name="workspace">Has the plug-in.</param>
internal sealed class PythonChecks(Workspace workspace)
{
    private const string PlugIn =
        $$"""
        import os
        from pathlib import Path

        import numpy as np
        import starling
        import torch

        class Images(starling.Task):
            def model(self):
                return torch.nn.Linear(3 * 32 * 32, 10)

            def data(self, train):
                prefix = "" if train else "test_"
                with np.load(Path(__file__).with_name("{{Workspace.Images}}")) as arrays:
                    x = torch.from_numpy(arrays[prefix + "X"]).flatten(1)
                    return torch.utils.data.TensorDataset(x, torch.from_numpy(arrays[prefix + "y"]))

        {{AttentionCheck.Classes}}
        """;

    private const double Tolerance = 0.01;

    private JsonElement _description;

    public Finding DescribePython()
    {
        try
        {
            _description = DoctorScript.Run(["describe"], gpu: null, workspace.Folder, workspace.Cancellation);
        }
        catch (StarlingException e)
        {
            return Finding.Unavailable(e.Message, "For Python plug-ins, install Python, or set STARLING_PYTHON to an interpreter.");
        }

        return Finding.Ok(_description.GetProperty("python").GetString()!);
    }

    /// <summary>Call this after <see cref="DescribePython"/> has passed.</summary>
    public Finding DescribePyTorch() => _description.GetProperty("fault").GetString() is { } fault
        ? Finding.Unavailable(fault)
        : Finding.Ok(_description.GetProperty("pytorch").GetString()!);

    /// <summary>Compares FedSpeed's Python template, with its tensors on a GPU, with the built-in on the native kernels.</summary>
    /// <remarks>It trains the task, because the CUDA build gives built-in models to libtorch.</remarks>
    public Finding CheckAlgorithm(int gpu)
    {
        var path = workspace.GetPath("doctor_algorithm.py");
        File.WriteAllText(path, $"{CoreTemplate.Find("fedspeed")!.CreateCode("Copy")}\n{PlugIn}");
        using var pool = new PlugInWorkers(path, PlugInOrigin.Command);
        var catalogue = pool.OpenCatalogue(workspace.Cancellation);
        var setup = Workspace.Load(workspace.Parse(FormatWithTask("Copy", clients: 1, steps: 3), $"cuda:{gpu}", catalogue));
        return workspace.Train(setup).CompareWith(TrainNatively("fedspeed", clients: 1, steps: 3), Tolerance);
    }

    /// <summary>Compares a task with the same model on the native kernels, and runs the <see cref="AttentionCheck"/>.</summary>
    /// <param name="gpu">The index of the GPU, or null for the CPU.</param>
    /// <param name="isOptional">Whether built-in models reach the GPU without PyTorch.</param>
    public Finding CheckTask(int? gpu, bool isOptional)
    {
        var path = workspace.GetPath("doctor_task.py");
        File.WriteAllText(path, PlugIn);
        using var pool = new PlugInWorkers(path, PlugInOrigin.Command) { Loaders = AttentionCheck.Loaders };
        var catalogue = pool.OpenCatalogue(workspace.Cancellation);
        try
        {
            if (gpu is { } index)
                catalogue.Program!.RequireGpus!([index]);
        }
        catch (InputException e) when (isOptional)
        {
            return Finding.Unavailable(e.Message);
        }

        var device = gpu is null ? "cpu" : $"cuda:{gpu}";
        var setup = Workspace.Load(workspace.Parse(FormatWithTask("fedavg", clients: 2, steps: 1), device, catalogue));
        if (gpu is not null && VectorCheck.Run(setup.Start.Storage) is { Status: CheckStatus.Failed } failed)
            return failed;
        var native = TrainNatively("fedavg", clients: 2, steps: 1);
        var compared = workspace.Train(setup).CompareWith(native, Tolerance);
        if (compared.Status != CheckStatus.Ok)
            return compared;
        return new AttentionCheck(workspace).FindFault(device, catalogue) is { } fault
            ? Finding.Failed(fault)
            : Finding.Ok($"{compared.Detail}; two runs with attention and dropout give the same hash");
    }

    // With full batches, the order of the samples does not matter for one client, nor for one step of FedAvg on equal shares.
    private static string FormatTraining(string algorithm, int steps) =>
        $$"""
        rounds: 3
        local: { steps: {{steps}}, batch_size: full, learning_rate: 0.01 }
        algorithm: { name: {{algorithm}} }
        """;

    private static string FormatWithTask(string algorithm, int clients, int steps) =>
        $$"""
        {{FormatTraining(algorithm, steps)}}
        data: { source: Images, clients: {{clients}}, partition: { kind: iid } }
        model: { kind: Images, init: zeros, cpu_backend: python }
        """;

    private TrainedModel TrainNatively(string algorithm, int clients, int steps)
    {
        var text = $$"""
            {{FormatTraining(algorithm, steps)}}
            data: { source: npz, path: {{Workspace.Images}}, clients: {{clients}}, partition: { kind: iid } }
            model: { kind: linear, init: zeros }
            """;
        return workspace.Train(Workspace.Load(workspace.Parse(text, "cpu")));
    }
}
