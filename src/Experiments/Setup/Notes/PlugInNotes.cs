namespace Starling.Experiments.Setup.Notes;

/// <summary>Notes on a plug-in that depend on the whole set-up.</summary>
internal static class PlugInNotes
{
    /// <summary>Returns what the user should know about the plug-in in this experiment.</summary>
    public static IEnumerable<RunFinding> Collect(RunSetup setup)
    {
        var module = setup.Architecture.Module;
        var ofCode = module?.Findings ?? [];
        return
        [
            .. RunFinding.CreateNotes(module?.Fallback),
            .. RunFinding.CreateAll(Severities.Warning, Topics.PlugIn, [.. PlugInChecks.ListNotes(setup.Experiment), .. ofCode]),
            .. RunFinding.CreateNotes([.. module?.Notes.Except(ofCode) ?? [], .. DescribeAveragedBuffers(setup)]),
            .. RunFinding.CreateAll(Severities.Misleading, Topics.PlugIn, setup.Architecture.Findings),
            .. RunFinding.CreateNotes(DescribeDecay(setup)),
        ];
    }

    private static IEnumerable<string> DescribeDecay(RunSetup setup)
    {
        var (experiment, module) = (setup.Experiment, setup.Architecture.Module);
        var decays = experiment.Local.WeightDecay > 0 || experiment.Local.Optimizer?.NumberOrNull("weight_decay") > 0;
        var unused = module?.Unused.Where(name => setup.Problem.Layout.Slots.Any(slot => slot.Name == name)).ToArray() ?? [];
        if (decays && unused.Length > 0)
        {
            yield return $"local: weight decay also shrinks parameters that get no gradient, such as {unused[0]}, whereas PyTorch's "
                + "optimisers skip them; list them in model.parts.frozen to keep their values";
        }
    }

    /// <summary>Returns a note if the local optimiser moves one of some parameters, which got no gradient in a step.</summary>
    public static string? DescribeUnused(RunSetup setup, IEnumerable<string> names)
    {
        var local = setup.Experiment.Local;
        if (local is { WeightDecay: 0, Momentum: 0, Optimizer: null })
            return null;

        // With weight decay, those that the trial found have a note already. Without it, a parameter that is never used does not move.
        var name = names.Except(setup.Architecture.Module?.Unused ?? [])
            .FirstOrDefault(name => setup.Problem.Layout.Slots.Any(slot => slot.Name == name));
        return name is null ? null
            : $"local: weight decay and momentum also move parameters that get no gradient in a step, such as {name}, whereas PyTorch's "
                + "optimisers skip them; to train as PyTorch does, define optimizer(self, model, rate) in a task.";
    }

    private static IEnumerable<string> DescribeAveragedBuffers(RunSetup setup)
    {
        if (setup.Problem.AveragedBuffers is null)
            yield break;
        var experiment = setup.Experiment;
        var name = experiment.Algorithm.Name;
        if (PlugInChecks.UsesInPython(experiment, "no means") && experiment.Algorithm.Options["weighting"] is not "samples")
        {
            yield return "algorithm.weighting: buffers such as BatchNorm statistics are averaged uniformly, and do not follow the weights "
                + $"in {name}.server; to weight them by the clients' sizes, set this key to samples";
        }

        if (PlugInChecks.UsesInPython(experiment, "no global model"))
        {
            yield return $"model.buffers: {name}.client does not receive the global model, but buffers such as BatchNorm statistics are "
                + "still sent and averaged; to keep them on the clients, set model.buffers: { kind: personal }";
        }
    }
}
