namespace Starling.Runs.Reuse;

/// <summary>Decides which stored runs an experiment may reuse, and explains why it replaces the others.</summary>
internal sealed class ReuseCheck(RunSetup setup)
{
    private const string Version = "the version of Starling";

    public RunSetup Setup => setup;

    /// <summary>Loads the experiment again in the way in which <see cref="Setup"/> was loaded.</summary>
    public Func<Experiment, RunSetup> Load { get; init; } = experiment => ExperimentSetup.Load(experiment);

    /// <summary>A note if a run was accepted although its initial parameters differ, and otherwise null.</summary>
    public string? Note { get; private set; }

    private RunInputs Current => field ??= RunInputs.From(setup);

    /// <summary>Whether a run's inputs are those of the experiment. The caller compares the keys and the kernels.</summary>
    public bool IsUnchanged(StoredRun run) => !run.IsOutdated
        && !Heterogeneity.HasOtherGap(run.Manifest, setup) && !run.ListMissingCopies(setup).Any() && IsUnchanged(run.Inputs);

    /// <inheritdoc cref="IsUnchanged(StoredRun)"/>
    public bool IsUnchanged(RunInputs inputs)
    {
        var changes = ListChanges(inputs);
        if (changes is not [{ Kind: InputKind.InitialParameters }])
            return changes.Count == 0;

        // If the hash says nothing, only the code can show an edit of the initialisation.
        if (inputs.ListPlugInChanges(Current).Count > 0 || InitialRepeatability.IsRepeatable(setup, Load))
            return false;
        Note = $"The initial parameters of {setup.Experiment.Model.Kind} differ each time that it is created. Its stored runs are kept, "
            + "but they are not repeatable, and a change of its weights may go unnoticed. Draw only from the global random generators.";
        return true;
    }

    /// <summary>Says why a run can be neither kept nor extended, in a few words for each reason.</summary>
    public IReadOnlyList<string> ListReasons(StoredRun run)
    {
        var changed = IsUnchanged(run.Inputs) ? [] : NameCauses(run.Inputs);
        if (changed.Count == 0)
            changed.AddRange(run.ListMissingCopies(setup).Select(name => name == GraphFile.Name ? "the model" : name));
        if (changed.Count == 0 && run.IsOutdated)
            return ["round 1 gives another result"];
        if (changed.Count == 0 && run.IsShorterThan(setup) && run.HasKernelsOf(setup))
            return [$"more rounds, and {DescribeObstacle(run)}"];

        // A changed input explains the keys that follow from it.
        string[] keys = [.. run.ListChangedKeys(setup).Select(key => key.Key).Where(key => changed.Count == 0 || key == "rounds")];
        changed.AddRange(keys.Select(key => key == Configuration.Corrections ? Version : key));
        if (changed.Count == 0)
            changed.Add(run.HasKernelsOf(setup) ? Version : "the kernel signature");
        return [.. changed.Distinct().Select(name => $"{name} changed")];
    }

    /// <summary>The same for a record of the experiment that is not <see cref="IsUnchanged(RunInputs)"/>.</summary>
    public IReadOnlyList<string> ListReasons(RunInputs inputs) => [.. NameCauses(inputs).Distinct().Select(name => $"{name} changed")];

    private List<RunInput> ListChanges(RunInputs inputs) => [.. RunVersions.Compare(inputs, Current)];

    // A file explains what set-up has computed from it.
    private List<string> NameCauses(RunInputs inputs)
    {
        var changes = ListChanges(inputs);
        var causes = changes.FindAll(change => change.IsFile || change.Kind == InputKind.Edits);
        if (causes.Count == 0)
            causes.AddRange(inputs.ListPlugInChanges(Current));
        if (causes.Count == 0)
            causes.Add(changes[0]);

        // Which of the opened files holds weights is not obvious.
        if (causes.TrueForAll(cause => cause.Kind == InputKind.OpenedFile))
            causes.AddRange(changes.Where(change => change.Kind == InputKind.InitialParameters));
        return causes.ConvertAll(cause => cause.Label);
    }

    private string DescribeObstacle(StoredRun run)
    {
        if (RunExtension.FindObstacle(setup) is { } key)
            return $"{key} depends on their number";
        return run.IsComplete ? "no checkpoint from --keep-checkpoints" : "the shorter run did not finish";
    }
}
