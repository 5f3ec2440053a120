using Starling.Experiments.Writing;

namespace Starling.Runs.Results;

/// <summary>
/// The files and directories that a command reads, so that it never overwrites one. Paths are compared after resolving symbolic links, and
/// without regard to case on Windows and macOS. Hard links need no check, because outputs replace a name instead of writing into its file.
/// </summary>
/// <param name="inputs">The paths, as the user wrote them.</param>
internal sealed class InputGuard(IEnumerable<string> inputs)
{
    private static readonly StringComparison _comparison =
        OperatingSystem.IsWindows() || OperatingSystem.IsMacOS() ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;

    private readonly string[] _inputs = [.. inputs];

    /// <summary>Guards an experiment file, the files that it refers to and its plug-in.</summary>
    /// <param name="path">The experiment file. If it belongs to a stored run, the whole run directory is guarded.</param>
    /// <param name="experiment">Its content.</param>
    public static InputGuard For(string path, Experiment experiment)
    {
        var run = new RunFolder(Path.GetDirectoryName(Path.GetFullPath(path))!);
        var isStored = Path.GetFullPath(path) == run.Experiment && File.Exists(run.Manifest);
        return For(experiment.Catalogue).With(
        [
            path, .. isStored ? (string[])[run.Path] : [],
            .. ExperimentFiles.Of(experiment).Where(file => file.Key != "output.directory").Select(file => file.Path),
        ]);
    }

    /// <summary>Guards the plug-in of a catalogue and the files that it imports.</summary>
    public static InputGuard For(Catalogue catalogue) => new(catalogue.Program is { } program
        ? [program.Path, .. program.Imported?.ByPath.Keys ?? [],
            .. program.Imports.Select(name => Path.Combine(Path.GetDirectoryName(program.Path)!, name))]
        : []);

    /// <summary>Checks the outputs of a command in a directory where it has not written before.</summary>
    /// <param name="writer">The subject of the message, such as "the study".</param>
    /// <exception cref="InputException">One of them exists.</exception>
    public static void RequireAbsent(IEnumerable<string> outputs, string writer)
    {
        if (outputs.FirstOrDefault(Path.Exists) is { } taken)
            throw new InputException($"--out: {writer} would replace {taken}; move that file, or choose another directory.");
    }

    /// <summary>Returns a guard for these inputs and further ones.</summary>
    public InputGuard With(IEnumerable<string> more) => new(_inputs.Concat(more));

    /// <summary>Returns the input that writing a file would overwrite, or null if there is none.</summary>
    public string? InputAt(string output)
    {
        // No command reads pictures or pages from a directory, so those that Starling wrote there can be written again.
        var isDrawing = Path.GetExtension(output) is ".html" or ".svg";
        string[] written = [.. new[] { output, AtomicFile.TemporaryOf(output) }.Where(File.Exists).Select(RealPath.Resolve)];
        return written.Length == 0 ? null : _inputs.SelectMany(input => FilesOf(input, isDrawing))
            .FirstOrDefault(file => Array.Exists(written, path => path.Equals(RealPath.Resolve(file), _comparison)));
    }

    /// <summary>Checks the files that a command is about to write.</summary>
    /// <param name="option">The option that chose their location, for the message.</param>
    /// <param name="outputs">The files.</param>
    /// <exception cref="InputException">Some of them are inputs. All of those are named.</exception>
    public void Check(string option, params IEnumerable<string> outputs)
    {
        string[] faults =
        [
            .. from output in outputs
               let input = InputAt(output)
               where input is not null
               select $"{option}: writing {output} would overwrite {input}, which is an input of this command; choose another location.",
        ];
        if (faults.Length > 0)
            throw new InputException(faults);
    }

    private static IEnumerable<string> FilesOf(string input, bool skipsDirectories) =>
        !Directory.Exists(input) ? [input]
        : skipsDirectories ? []
        : Directory.EnumerateFiles(input, "*", new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0 });
}
