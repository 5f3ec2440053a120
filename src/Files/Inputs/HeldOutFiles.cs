namespace Starling.Files.Inputs;

/// <summary>
/// Finds the test files in a directory of training files. Those that the user names are recognised by their content, because links give a
/// file several paths, and because a run directory or a server has separate copies of both inputs. Others are recognised by their names.
/// </summary>
/// <param name="testPath">The test file, a directory or archive of test files, or null.</param>
internal sealed class HeldOutFiles(string? testPath, RunOrigin origin)
{
    private readonly bool _excludes = !origin.Reads(EarlierReading.WithTestFiles);
    private string[] _otherSplits = [];
    private bool _areAllTested;

    /// <summary>The names of the test files that <see cref="SelectTraining"/> has found beside other files.</summary>
    public IReadOnlyList<string> Found { get; private set; } = [];

    /// <summary>Whether names keep files out of training that a stored run may train on.</summary>
    public bool HasSplitFiles { get; set; }

    /// <summary>The files that their names make the test set, each with its client. There are none if the user names a test set.</summary>
    public IReadOnlyList<(string Name, string Client)> Tests { get; private set; } = [];

    /// <summary>The files below the test directory that are evaluated, or null for all of them.</summary>
    public IReadOnlyList<string>? TestNames { get; set; }

    /// <summary>Returns the files of a directory that may be trained on.</summary>
    /// <exception cref="InputException">A file cannot be read.</exception>
    public IReadOnlyList<string> SelectTraining(InputFolder folder)
    {
        var names = RemoveNamedTests(folder, folder.Files);
        var splits = new FileSplits([.. names.Except(Found)]);
        string[] others = [.. names.Except(Found).Except(splits.Training)];
        HasSplitFiles = others.Length > 0;
        if (origin.Reads(EarlierReading.WithSplitFiles))
            return names;
        _otherSplits = others;
        Tests = testPath is null ? [.. splits.Tests.Select(name => (name, splits.FindOwner(name)))] : [];
        return [.. names.Except(others)];
    }

    /// <summary>Returns some files without those of the test set that the user names. If all are test files, all are returned.</summary>
    /// <exception cref="InputException">A file cannot be read.</exception>
    public IReadOnlyList<string> RemoveNamedTests(InputFolder folder, IReadOnlyList<string> names)
    {
        if (testPath is null)
            return names;
        var tests = HashTestFiles(testPath);
        string[] found = [.. names.Where(name => tests.Contains(folder.Read(name, ComputeHash)))];
        _areAllTested = found.Length == names.Count;
        Found = _areAllTested ? [] : found;
        return _excludes ? [.. names.Except(Found)] : names;
    }

    /// <summary>Returns the notes on what was found, given the key or option that names the test files.</summary>
    public IEnumerable<string> ListNotes(string key)
    {
        if (_areAllTested)
            yield return $"{key}: every training file is also a test file, so the test metrics are too good; use separate files.";
        if (_otherSplits.Length > 0)
            yield return $"training leaves out {Names.List(_otherSplits, "files")}, whose names mark them as test or validation files.";
        if (_excludes && Found.Count > 0)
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
