using System.IO.Compression;
using System.Security.Cryptography;
using System.Text.Json.Nodes;

namespace Starling.Client.Tests.Routes;

/// <summary>Reads the results of a run by name: each column of a table, each array of an archive, each view and each exported metric.</summary>
internal static class RunOutputs
{
    private static readonly string[] _measuredTimes = ["wall_seconds", "evaluation_seconds"];

    public static Dictionary<string, string> Read(string run)
    {
        var outputs = new Dictionary<string, string> { ["the final hash"] = new Run(run).Manifest.Hashes.Final! };
        foreach (var path in Directory.GetFiles(run))
        {
            foreach (var (part, value) in ReadFile(path).ExceptBy(_measuredTimes, part => part.Name))
                outputs.Add($"{Path.GetFileName(path)}: {part}", value);
        }

        foreach (var (metric, values) in ReadMlflow(Path.Combine(run, "../../mlruns")).ExceptBy(_measuredTimes, part => part.Name))
            outputs.Add($"mlruns: {metric}", values);
        return outputs;
    }

    public static void AssertEqual(Dictionary<string, string> expected, Dictionary<string, string> actual, string route) =>
        AssertEqual(expected.Keys.Union(actual.Keys), expected, actual, route);

    public static void AssertEqual(IEnumerable<string> names, Dictionary<string, string> expected, Dictionary<string, string> actual, string route)
    {
        string[] differences =
        [
            .. from name in names
               let right = expected.GetValueOrDefault(name, "missing")
               let found = actual.GetValueOrDefault(name, "missing")
               where right != found
               select $"{name} is {found} instead of {right}",
        ];
        Assert.True(differences is [], $"{route}:\n{string.Join('\n', differences)}");
    }

    /// <summary>Returns the hash of every file below a directory.</summary>
    public static Dictionary<string, string> HashFiles(string directory) => Directory.GetFiles(directory, "*", SearchOption.AllDirectories)
        .ToDictionary(path => path, path => Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path))));

    private static IEnumerable<(string Name, string Value)> ReadFile(string path) => Path.GetFileName(path) switch
    {
        _ when Path.GetExtension(path) == ".csv" => ReadColumns(path),
        _ when Path.GetExtension(path) == ".npz" => ReadArrays(path),
        "views.json" => ReadViews(path),
        "best.safetensors" => [("hash", Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path))))],
        "timeline.json" => [("text", File.ReadAllText(path))],

        // The events have measured times, but those have a fixed width.
        "events.out.tfevents.starling" => [("length", $"{new FileInfo(path).Length}")],
        _ => [("presence", "present")],
    };

    private static IEnumerable<(string, string)> ReadColumns(string path)
    {
        var rows = Array.ConvertAll(File.ReadAllLines(path), line => line.Split(','));
        return rows[0].Select((name, column) => (name, string.Join(',', rows.Skip(1).Select(row => row[column]))));
    }

    private static IEnumerable<(string, string)> ReadArrays(string path)
    {
        using var archive = ZipFile.OpenRead(path);
        foreach (var entry in archive.Entries.Where(entry => Path.GetExtension(entry.Name) == ".npy"))
            yield return (entry.Name, $"{entry.Length} bytes with CRC {entry.Crc32}");
    }

    private static IEnumerable<(string, string)> ReadViews(string path)
    {
        var views = JsonNode.Parse(File.ReadAllText(path))!.AsObject();
        foreach (var (name, view) in views.Where(view => view.Key != "accuracies"))
            yield return (name, view?.ToJsonString() ?? "null");
        foreach (var view in views["accuracies"]!.AsArray())
            yield return ($"accuracy of the {view!["model"]} model on {view["samples"]} samples", view.ToJsonString());
    }

    // Each line begins with a measured time.
    private static IEnumerable<(string Name, string Value)> ReadMlflow(string store) =>
        from folder in Directory.Exists(store) ? Directory.GetDirectories(store, "metrics", SearchOption.AllDirectories) : []
        from file in Directory.GetFiles(folder)
        select (Path.GetFileName(file), string.Join(',', File.ReadLines(file).Select(line => line.Split(' ', 2)[1])));
}
