using Starling.Experiments.Setup.Data;
using Starling.Training.Data;

namespace Starling.Runs.Studies.Loading;

/// <summary>An experiment file that was read and checked.</summary>
/// <param name="Path">The file.</param>
/// <param name="Sets">Assignments that it was read with.</param>
/// <param name="Experiment">What it says.</param>
internal sealed record CheckedFile(string Path, string[] Sets, Experiment Experiment)
{
    /// <summary>This file and all files that the experiment reads, which a command must not overwrite.</summary>
    public InputGuard Inputs => InputGuard.For(Path, Experiment);

    /// <param name="command">The command that reads it, for messages.</param>
    /// <param name="sets">The overrides.</param>
    /// <param name="catalogue">What it may name.</param>
    /// <param name="recent">Reads the data, to check, too, what only they can tell of a run in this process; null: not checked.</param>
    /// <exception cref="InputException">The file is invalid. All its errors are reported together.</exception>
    public static CheckedFile Load(string command, string path, string[] sets, Catalogue catalogue, RecentSource? recent = null)
    {
        try
        {
            var file = new CheckedFile(path, sets, ExperimentFile.Load(path, sets, catalogue) with { Recent = recent });
            if (recent is not null)
                file.Naming(() => Simulator.Load(file.Experiment));
            return file;
        }
        catch (InputException e) when (e.HasUnknownName && catalogue.Program is null)
        {
            if (ProgramOf(path) is not { } program)
                throw;
            var hint = $"if the unknown name is defined in {System.IO.Path.GetFileName(program)}, "
                + $"run `starling {command} {program} {path}`.";
            throw InputException.From([.. e.Details, new(path, "", hint)]);
        }
    }

    /// <summary>Like <see cref="Load"/>, for a command that takes several experiments. A file with arms gives one for each.</summary>
    public static IReadOnlyList<CheckedFile> LoadArms(
        string command, string[] paths, string[] sets, Catalogue catalogue, RecentSource? recent = null)
    {
        var (files, faults) = (new List<CheckedFile>(), new List<InputFault>());
        var arms = from path in paths
                   from arm in ArmFiles.ListSources(path, System.IO.Path.GetFileNameWithoutExtension(path), sets)
                   select arm;
        foreach (var arm in new SharedKeys(catalogue, notes: []).RemoveForeign([.. arms]))
        {
            try
            {
                files.Add(Load(command, arm.Path, arm.Sets, catalogue, recent));
            }
            catch (InputException e)
            {
                faults.AddRange(e.Details.Select(fault => arm.IsEntry ? fault.AddContext($"in {arm.Name}") : fault));
            }
        }

        return faults.Count == 0 ? files : throw InputException.From(faults);
    }

    /// <summary>Returns the file as one process runs it, which ignores <c>federation.test_bed</c>.</summary>
    public CheckedFile ToSimulation() => this with { Experiment = Naming(() => TestBedSetup.ToSimulation(Experiment)) };

    /// <summary>Does something with the experiment; what is found wrong gets its place in this file.</summary>
    public T Naming<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (InputException e)
        {
            throw ExperimentPlaces.Name(e, Path, Sets);
        }
    }

    // `starling new algorithm` writes them side by side; a run keeps its program in inputs.
    private static string? ProgramOf(string path)
    {
        var folder = new RunFolder(System.IO.Path.GetDirectoryName(path)!);
        var beside = System.IO.Path.ChangeExtension(path, ".cs");
        return File.Exists(beside) ? beside
            : !RunFolder.Lacks(folder.Manifest) && Manifest.Read(folder.Manifest).Program is { } program
                ? System.IO.Path.Combine(folder.Inputs, program.Name)
            : null;
    }
}
