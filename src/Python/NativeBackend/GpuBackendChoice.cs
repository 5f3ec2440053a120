using System.Collections.Concurrent;
using System.Text.Json;

namespace Starling.Python.NativeBackend;

/// <summary>Decides whether a class of the plug-in trains on a GPU as a layer graph or in Python.</summary>
/// <param name="program">Lends the processes.</param>
/// <param name="definition">The class or function.</param>
/// <param name="onCpu">Translates it.</param>
internal sealed class GpuBackendChoice(PythonProgram program, PythonDefinition definition, BackendChoice onCpu)
{
    // Each of them holds a copy of a task's datasets.
    private const int MostReaders = 4;

    // An experiment is loaded more than once, and creating a task on the CPU only to reject it may take minutes.
    private readonly ConcurrentDictionary<string, string> _rejectedTasks = [];

    /// <inheritdoc cref="BackendChoice.Create"/>
    public Architecture Create(OptionValues options, ModelTask task, InPythonFactory create)
    {
        var context = task.Context;
        var wanted = onCpu.ReadKey(options);
        var isStored = context.StoredGraph is not null;
        if (isStored ? context.Origin.KeepsPython : BackendChoice.KeepsPython(wanted, context))
            return create(task).InPython;

        var reason = (isStored ? null : onCpu.FindObstacle(wanted, model: null, task)) ?? program.Gpus.FindLaneObstacle(task);
        if (reason is not null)
            return isStored ? create(task).InPython : onCpu.FallBack(wanted, reason, create(task).InPython);

        var key = $"{JsonSerializer.Serialize(definition.Arguments(options))} {context.Seed} {context.LargestBatch} {context.Buffers}";
        if (!_rejectedTasks.TryGetValue(key, out reason) && TryTranslate(task, create, mustSucceed: isStored, out reason) is { } translated)
            return translated;
        if (task.Input.Task is not null)
            _rejectedTasks[key] = reason!;
        return onCpu.FallBack(wanted, reason!, create(task).InPython);
    }

    private Architecture? TryTranslate(ModelTask task, InPythonFactory create, bool mustSucceed, out string? reason)
    {
        // The graph is traced and checked in float32, and the lanes apply the precision.
        var readers = Math.Clamp(Environment.ProcessorCount / 2, 1, MostReaders);
        var onHost = task with { Target = ComputeTarget.Host, Context = task.Context with { Precision = null, Workers = readers } };
        var onGpu = task with { CreateInWorkers = (graph, placed, initial) => PythonGraphModel.Create(program, graph, placed, initial) };
        try
        {
            var (model, inPython) = create(onHost);
            if (onCpu.TryCreateGraph(model, inPython, onHost, onGpu, out reason) is { } translated)
                return translated;
            program.Pool.Limited.EndIdle(process => process.Gpu is null && process.Model == model);
        }
        catch (InputException) when (!mustSucceed)
        {
            // If the fault is not one of the CPU alone, the GPU's worker reports it.
            reason = "it cannot be created on the CPU";
        }

        return null;
    }
}
