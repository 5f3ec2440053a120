namespace Starling.Files.Inputs;

/// <summary>
/// Finds the test files in a directory of training files. They are recognised by their content, because links give a file several paths,
/// and because a run directory or a server has separate copies of both inputs.
/// </summary>
/// <param name="testPath">The test file, a directory or archive of test files, or null.</param>
/// <param name="excludes">Whether the files are left out of training. Runs of earlier versions train on them.</param>
internal sealed class HeldOutFiles(string? testPath, bool excludes)
{
    private bool _areAllTested;

    /// <summary>The names of the test files that <see cref="SelectTraining"/> has found beside other files.</summary>
    public IReadOnlyList<string> Found { get; private set; } = [];

    /// <summary>The files below the test directory that are evaluated, or null for all of them.</summary>
    public IReadOnlyList<string>? TestNames { get; set; }

    /// <summary>Returns those of a directory's files that may be trained on. If all are test files, all are returned.</summary>
    /// <exception cref="InputException">A file cannot be read.</exception>
    public IReadOnlyList<string> SelectTraining(InputFolder folder, IReadOnlyList<string> names)
    {
        if (testPath is null)
            return names;
        var tests = HashTestFiles(testPath);
        string[] found = [.. names.Where(name => tests.Contains(folder.Read(name, ComputeHash)))];
        _areAllTested = found.Length == names.Count;
        Found = _areAllTested ? [] : found;
        return excludes ? [.. names.Except(Found)] : names;
    }

    /// <summary>Returns the notes on what was found, given the key or option that names the test files.</summary>
    public IEnumerable<string> ListNotes(string key)
    {
        if (_areAllTested)
            yield return $"{key}: every training file is also a test file, so the test metrics are too good; use separate files.";
        if (excludes && Found.Count > 0)
            yield return $"{key}: training leaves out {Names.List(Found, "files")}, which the test set contains.";
    }

    private static string ComputeHash(Stream file) => Convert.ToHexString(SHA256.HashData(file));

    private HashSet<string> HashTestFiles(string path)
    {
        if (!InputFolder.IsAt(path))
            return [InputFile.Read(path, ComputeHash)];
        using var folder = InputFolder.Open(path);
        return [.. (TestNames ?? folder.Files).Select(name => folder.Read(name, ComputeHash))];
    }
}
