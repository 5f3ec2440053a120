using TorchSharp;
using static TorchSharp.torch;

namespace Starling.Training.TorchModules;

/// <summary>Describes a TorchSharp module as a flat vector: its parameters, followed by the buffers that training changes.</summary>
internal static class ModuleArchitecture
{
    /// <exception cref="InputException">The module fails its trial, or libtorch is missing.</exception>
    public static Architecture Create(ModuleDefinition definition)
    {
        definition.Task.RequireBias(definition.Name);
        TorchRuntime.Prepare();
        return NativeAbort.RunTrial(() => TryAndDescribe(definition));
    }

    private static Architecture TryAndDescribe(ModuleDefinition definition)
    {
        try
        {
            var module = definition.CreateModule();
            var second = definition.CreateModule();

            // Instances that fail this check may still belong to the user, so they are not disposed.
            CheckInstances(definition.Check, module, second);
            using (module)
            using (second)
            {
                var traits = new ModuleTrial(definition, second).Run();
                var model = Describe(definition, module, traits);

                // A result that another instance does not repeat would make every run look outdated.
                if (new ModuleTrial(definition, module).ComputeHash() != traits.Hash)
                    return model;
                return model with { Module = model.Module! with { Trial = new(TrialConditions.ComputeHash(definition), traits.Hash) } };
            }
        }
        catch (StarlingException e) when (e is not InputException)
        {
            throw new InputException(e.Message);
        }
    }

    private static void CheckInstances(ModuleCheck check, nn.Module first, nn.Module second)
    {
        const string Remedy = "create all layers and tensors inside the factory, because each thread needs its own";
        if (first.modules().Append(first).Intersect(second.modules().Append(second)).Any())
            throw check.Reject("the factory returned the same module or layer twice", Remedy);

        // The getter of TorchSharp's Embedding returns a new handle each time, which hides the tie.
        check.CheckParameters(
            first, "call RegisterComponents() at the end of its constructor", "use float32",
            "to tie them, swap the two sides of the assignment, as in embedding.weight = head.weight");
        using var scope = NewDisposeScope();
        var others = second.state_dict();
        foreach (var (name, value) in first.state_dict())
        {
            if (value.device_type != DeviceType.CPU)
                throw check.Reject($"'{name}' is on {value.device}", "create the module on the CPU, and set device in the experiment");
            var other = others.GetValueOrDefault(name);
            if (other is not null && ShareMemory(value, other))
                throw check.Reject($"two instances of the module share '{name}'", Remedy);
            if (other is null || !ModuleCheck.AreSame(value, other))
            {
                throw check.Reject(
                    $"'{name}' differs between two instances with the same seed",
                    "initialise every tensor, and draw random numbers only from libtorch's default generator");
            }
        }
    }

    private static bool ShareMemory(Tensor a, Tensor b)
    {
        if (a.Handle == b.Handle)
            return true;
        return a.dtype == float32 && b.dtype == float32 && a.numel() > 0 && a.storage<float>().data_ptr() == b.storage<float>().data_ptr();
    }

    private static Architecture Describe(ModuleDefinition definition, nn.Module module, ModuleTraits traits)
    {
        using var scope = NewDisposeScope();
        var task = definition.Task;
        var isInVector = task.Context.Buffers != BufferMode.Constant;
        var buffers = module.named_buffers().ToLookup(pair => isInVector && traits.ChangingBuffers.Contains(pair.name));
        var changing = buffers[true];
        var parameters = module.named_parameters().Select(pair => (pair.name, (Tensor)pair.parameter));
        var (layout, initial) = ModuleLayout.Describe(parameters.Concat(changing));
        SafeTensor[] constants = [.. buffers[false].Select(pair => StateDict.Export(pair.name, pair.buffer))];

        // Each name of a constant gets its own entry, because only tensors of the flat vector can be tied.
        var ties = StateDict.ListTied(module).ToLookup(tie => Array.Find(constants, constant => constant.Name == tie.Original));
        var aliases = ties.Where(tied => tied.Key is not null).SelectMany(tied => tied.Select(tie => tied.Key! with { Name = tie.Name }));
        var model = task.ByTorch(layout, initial, device => new ModuleReplica(definition, traits, device).CreateModel());

        // The inputs of a task include its targets, and its outputs are losses.
        if (definition.TaskLoss is not null)
            model = model with { HasInputGradients = false, Layers = [] };
        return model with
        {
            Buffers = [.. changing.Select(pair => new ChangingBuffer(pair.name, !pair.buffer.is_floating_point(), IsSaved: true))],
            HasBatchNorm = traits.HasBatchNorm,
            Frozen = ModuleLayout.ListFrozen(module),
            Findings = traits.Findings,
            BufferLoader = new(ExportBuffers(module), given => Create(definition with { InitialBuffers = given })),
            Module = new(definition.Options, [.. ties[null]], [.. constants, .. aliases], ReadParameters: _ => null)
            {
                HasOwnLoss = definition.Loss is not null,
                Unused = traits.Unused,
            },
        };
    }

    // Unlike named_buffers, this has every name of a shared buffer.
    private static SafeTensor[] ExportBuffers(nn.Module module)
    {
        var handles = module.buffers().Select(buffer => buffer.Handle).ToHashSet();
        var entries = module.state_dict().Where(entry => handles.Contains(entry.Value.Handle));
        return [.. entries.Select(entry => StateDict.Export(entry.Key, entry.Value))];
    }
}
