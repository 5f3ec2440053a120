namespace Starling.Runs.Results;

/// <summary>What <c>resume</c> and <c>verify</c> find when they load a run's own experiment again.</summary>
internal static class StoredChanges
{
    /// <summary>Lists the inputs that now differ from those with which the run started, apart from the machine.</summary>
    public static IReadOnlyList<RunInput> List(RunFolder folder, Manifest manifest, RunSetup setup)
    {
        var current = RunInputs.From(setup);
        var changes = RunInputs.Read(folder, manifest, File.ReadAllText(folder.Experiment)).ListChanges(current);

        // The keys are the run's own. A later version may hash them and the samples differently, and loading has checked the samples.
        return
        [
            .. changes.Where(change => change is { IsOfMachine: false, Kind: not (InputKind.Keys or InputKind.Edits) })
                .Where(change => manifest.Inputs is not null || change.Kind is not (InputKind.Samples or InputKind.Partition))
                .Where(change => current.CallsPlugIn || !change.IsOfPlugIn),
        ];
    }

    /// <summary>Says why a repetition of the run may differ from it, one sentence each.</summary>
    public static IEnumerable<string> Describe(RunFolder folder, Manifest manifest, RunSetup setup)
    {
        foreach (var warning in manifest.Inputs?.Warnings ?? [])
            yield return warning;
        if (List(folder, manifest, setup) is [_, ..] changes)
            yield return $"{RunInput.JoinLabels(changes.Select(change => change.Label))} changed since this run started.";
        if (!HasOtherPython(manifest, setup))
            yield break;
        yield return manifest.Inputs!.Python == OpenedFiles.Mixed
            ? "Several PyTorch versions or processors computed parts of this run."
            : $"This run was computed with '{manifest.Inputs.Python}', but this machine has '{setup.File.Program!.PythonSignature}'.";
    }

    /// <summary>Whether Python computed a part of the run with another PyTorch version or processor than it has here.</summary>
    public static bool HasOtherPython(Manifest manifest, RunSetup setup) =>
        manifest.Inputs?.Python is { } recorded && setup.File.Program?.PythonSignature is { } current && recorded != current;

    /// <summary>Whether Python computed a part of the run, and nothing records with which PyTorch version and processor.</summary>
    public static bool HasUnknownPython(Manifest manifest, RunSetup setup) =>
        manifest.Inputs?.Python is null && manifest.KernelSignature.Torch is null
        && setup.File.Program?.PythonSignature is not null && InputDescription.IsPlugInCalled(setup);
}
