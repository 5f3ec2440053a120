using System.Text.Json;
using Starling.Training.Graphs;
using MemoryMarshal = System.Runtime.InteropServices.MemoryMarshal;

namespace Starling.Python.Networks;

/// <summary>Layer graphs on the GPUs of Python workers: built-in models, and translated modules and tasks.</summary>
internal static class PythonGraphModel
{
    // Program.definition in Python knows this name. No class of a plug-in can have it.
    public const string Kind = "starling.graph";

    /// <inheritdoc cref="GraphModelFactory"/>
    public static Architecture Create(PythonProgram program, LayerGraph graph, ModelTask task, IReadOnlyList<InitialValues> initial)
    {
        var model = CreateModel(graph, task);
        program.Register(graph.Layout, model);
        PythonNetwork CreateModule() => new(program, model, graph.ParameterDim);
        var architecture = program.OnDevices(model, new(graph.Layout, initial, "python", CreateModule)) with { CheckSaved = null };
        if (program.Gpus.FindLaneObstacle(task) is { } obstacle)
            return architecture with { LaneObstacle = obstacle };

        var sizes = LaneSizes.Choose(graph, model, task.Context.LargestBatch);
        var pool = new LanePool(program, model, sizes, architecture.GpuBytes!.Value / (program.Pool.Place?.RunsOnGpu ?? 1));
        return architecture with
        {
            CreateNetwork = () => new LaneNetwork(graph, task, sizes, pool, CreateModule()),
            Lanes = pool,
            Dependencies = $"{architecture.Dependencies}; lanes",
            GpuIdleShare = null,
        };
    }

    private static PythonModel CreateModel(LayerGraph graph, ModelTask task)
    {
        var options = new Dictionary<string, object?>
        {
            ["graph"] = graph.Source?.Json ?? GraphWriter.Write(graph),
            ["constants"] = graph.Source?.Constants.ToDictionary(constant => constant.Key, constant => Encode(constant.Value)) ?? [],
        };

        // The rules and the version of a plug-in's workers do not apply to a graph. The graph of a task gets samples, and not references.
        var context = task.Context with { Run = new() { NotesOwner = task.Context.Run } };
        var input = task.Input.Task is null ? task.Input : new(graph.Features, graph.Outputs, Image: null);
        return new PythonModel(Kind, options, task with { Context = context, Input = input }).With(Describe(graph, context), []);
    }

    private static string Encode(float[] values) => Convert.ToBase64String(MemoryMarshal.AsBytes<float>(values));

    // For a user's module, probe.py finds these facts by trial. The names of the buffers are those of graph_module.py.
    private static JsonElement Describe(LayerGraph graph, ModuleContext context)
    {
        var buffers = graph.Layout.Slots.Skip(graph.ParameterCount).ToArray();
        return JsonSerializer.SerializeToElement(new
        {
            traits = new { buffers = buffers.Select((_, number) => $"statistics.buffer{number}"), draws_torch = graph.IsRandom },
            changing = buffers.Select(slot => new object[] { slot.Name, slot.Shape }),
            width = graph.RepresentationWidth,
            whole_batch = graph.Training.MixesSamples && (context.Buffers == BufferMode.Moving || graph.Frozen.MixesSamples),
            whole_evaluation = graph.Evaluation.MixesSamples,
        });
    }
}
