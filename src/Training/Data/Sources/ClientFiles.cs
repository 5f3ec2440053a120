namespace Starling.Training.Data.Sources;

/// <summary>Samples of one file.</summary>
/// <param name="Client">Whose they are; null: nobody's.</param>
/// <param name="Train">The samples, or the training samples.</param>
/// <param name="Test">Test samples of the same client, or null.</param>
internal sealed record ClientSamples(string? Client, StoredSamples Train, StoredSamples? Test = null);

/// <summary>What a source reads in place of one file: a folder, or a zip archive of it, with a file for each client.</summary>
internal static class ClientFiles
{
    /// <summary>Reads the file, or all files of the folder in the order of their names.</summary>
    /// <param name="path">File or folder.</param>
    /// <param name="read">Gets a file's path, for messages, and its content.</param>
    /// <param name="asStored">As in <see cref="InputFolder.Open"/>.</param>
    /// <param name="heldOut">The test files, which are skipped in a folder, or null.</param>
    /// <returns>Path, client (null where there is no folder) and content of each, at least one.</returns>
    /// <exception cref="InputException">There is no file, or one cannot be read.</exception>
    public static IReadOnlyList<(string Path, string? Client, T Content)> Read<T>(
        string path, Func<string, Stream, T> read, bool asStored = false, HeldOutFiles? heldOut = null)
    {
        if (!InputFolder.IsAt(path))
            return [(path, null, InputFile.Read(path, file => read(path, file)))];
        using var folder = InputFolder.Open(path, asStored);
        var names = heldOut?.SelectTraining(folder) ?? folder.Files;
        return names.Count > 0
            ? [.. names.Select(name => (folder.Where(name), name, ReadFile(folder, name, read)))]
            : throw new InputException($"{path}: the directory has no training files; it must contain one file per client.");
    }

    /// <summary>After <see cref="Read"/>, reads the files of the folder whose names make them the test set. There may be none.</summary>
    /// <exception cref="InputException">A file cannot be read.</exception>
    public static IReadOnlyList<(string Path, string? Client, T Content)> ReadTests<T>(
        string path, Func<string, Stream, T> read, HeldOutFiles? heldOut)
    {
        if (heldOut?.Tests is not [_, ..] tests)
            return [];
        using var folder = InputFolder.Open(path);
        return [.. tests.Select(test => (folder.Where(test.Name), test.Client, ReadFile(folder, test.Name, read)))];
    }

    /// <summary>The samples of all files together.</summary>
    /// <param name="rules">How they are read.</param>
    /// <param name="files">The samples of each; at least one.</param>
    /// <param name="testFiles">The samples of each test file. They are used where no file has test samples of its own.</param>
    /// <exception cref="InputException">Samples of two files do not belong together, or a file pools others.</exception>
    public static SourceData Load(FileRules rules, IReadOnlyList<ClientSamples> files, IReadOnlyList<ClientSamples>? testFiles = null)
    {
        ClientSamples[] own = [.. files.Where(file => file.Test is not null).Select(file => file with { Train = file.Test! })];
        var tests = own.Length > 0 ? own : testFiles ?? [];
        var testPath = own.Length > 0 ? rules.Path : "data.test_path";
        var test = tests.Count == 0 ? null : Join(testPath, tests);
        var source = Labelling.Load(rules, Join(rules.Path, files), test) with { HeldOut = rules.HeldOut };
        if (PooledFile.Describe(files) is { } pooled)
            rules.Run.Reject($"{rules.Path}: {pooled}");
        if (files[0].Client is null)
            return source;
        source = source.OwnedBy(ClientsOf(files), $"{rules.Path}, files", rules.Run, own.Length == 0 ? null : ClientsOf(own));
        var areNamed = own.Length == 0 && tests is [{ Client: not null }, ..];
        return areNamed ? TestTables.AssignClients(source, tests, rules.NeedsClientTests) : source;
    }

    // Of an archive, a reader cannot see the beginning twice.
    private static T ReadFile<T>(InputFolder folder, string name, Func<string, Stream, T> read) =>
        InputFile.Guard(folder.Where(name), () => read(folder.Where(name), new MemoryStream(folder.ReadBytes(name))));

    private static string[] ClientsOf(IReadOnlyList<ClientSamples> files) =>
        [.. files.SelectMany(file => Enumerable.Repeat(file.Client!, file.Train.Labels.Count))];

    /// <exception cref="InputException">The samples of two files have different shapes or types of labels.</exception>
    public static StoredSamples Join(string path, IReadOnlyList<ClientSamples> files)
    {
        var (first, at) = (files[0].Train, 0);
        if (files.Count == 1)
            return first;
        var features = DenseFeatures.Allocate<float>(path, files.Sum(file => file.Train.Labels.Count), first.Width);
        foreach (var (_, samples, _) in files)
        {
            var (labels, others) = (samples.Labels, first.Labels);
            if (samples.Width != first.Width || samples.Image != first.Image || labels.Texts is null != others.Texts is null)
            {
                throw new InputException(
                    $"{labels.Where}: samples have {samples.Width} features and labels are {Kind(labels)}, but in {others.Where} samples "
                    + $"have {first.Width} features and labels are {Kind(others)}; all files must match.");
            }

            samples.Features.Gather([.. Enumerable.Range(0, labels.Count)], features.AsSpan(at));
            at += labels.Count * samples.Width;
        }

        var all = files.Select(file => file.Train.Labels).ToArray();
        var texts = first.Labels.Texts is null ? null : all.SelectMany(labels => labels.Texts!).ToArray();
        return new(features, first.Width, first.Image, new($"{path}, labels", [.. all.SelectMany(labels => labels.Numbers)], texts)
        {
            IsInteger = Array.TrueForAll(all, labels => labels.IsInteger),
        })
        {
            Exact = files.Any(file => file.Train.Exact is not null) ? [.. files.SelectMany(file => file.Train.ToDoubles())] : null,
        };
    }

    private static string Kind(StoredLabels labels) => labels.Texts is null ? "numbers" : "text";
}
