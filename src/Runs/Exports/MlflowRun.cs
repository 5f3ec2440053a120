using System.Text.Json;
using System.Text.RegularExpressions;

namespace Starling.Runs.Exports;

/// <summary>
/// A run in MLflow's file store: <c>mlruns/EXPERIMENT/RUN</c> with <c>meta.yaml</c> and a file for each parameter, tag and metric. The
/// store is in the output directory, so that all its runs can be compared. Ids follow from names: a resumed run finds its own.
/// </summary>
/// <remarks>
/// <c>mlflow gc</c> erases the artifact directory of a deleted run, so no path in the store may lead to the run directory.
/// </remarks>
internal sealed class MlflowRun
{
    // JSON is YAML.
    private static readonly JsonSerializerOptions Yaml =
        new() { WriteIndented = true, PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };

    private readonly RunFolder _run;
    private readonly long _start;
    private readonly string _experiment;
    private readonly string _folder;
    private readonly Dictionary<string, StreamWriter> _metrics = [];

    /// <summary>Begins the run, without metrics.</summary>
    /// <param name="run">The run directory, OUTPUT/NAME/ID.</param>
    /// <param name="parameters">Names and values.</param>
    /// <param name="start">When the run began.</param>
    public MlflowRun(RunFolder run, IEnumerable<(string Name, string Value)> parameters, DateTimeOffset start)
    {
        (_run, _start) = (run, start.ToUnixTimeMilliseconds());
        var parent = Path.GetDirectoryName(run.Path)!;
        var (name, id) = (Path.GetFileName(parent), Path.GetFileName(run.Path));
        // MLflow's databases, into which a store can be copied, have numbers for experiments and 32 characters for runs.
        _experiment = $"{100_000_000_000_000_000 + (BitConverter.ToUInt64(Hash(name)) % 900_000_000_000_000_000)}";
        var experiment = Path.Combine(Path.GetDirectoryName(parent)!, "mlruns", _experiment);
        _folder = Path.Combine(experiment, Convert.ToHexStringLower(Hash($"{name}/{id}"))[..32]);
        if (Directory.Exists(In("metrics")))
            Directory.Delete(In("metrics"), recursive: true);
        foreach (var kind in (string[])["artifacts", "metrics", "params", "tags"])
            Directory.CreateDirectory(In(kind));
        foreach (var (key, value) in parameters)
            File.WriteAllText(In("params", key), value);
        File.WriteAllText(In("tags", "mlflow.runName"), id);
        WriteMeta(Status.Running, end: null);
        WriteExperiment(experiment, name);
    }

    // MLflow's numbers.
    private enum Status
    {
        Running = 1,
        Finished = 3,
        Failed = 4,
        Killed = 5,
    }

    /// <summary>Adds a round's values, a line in the file of each.</summary>
    public void Append(DateTimeOffset time, int round, (string Name, double Value)[] values)
    {
        foreach (var (name, value) in values)
        {
            if (!_metrics.TryGetValue(name, out var file))
                _metrics[name] = file = new StreamWriter(In("metrics", name));
            file.Write(string.Create(CultureInfo.InvariantCulture, $"{time.ToUnixTimeMilliseconds()} {value} {round}\n"));
        }
    }

    public void Flush()
    {
        foreach (var file in _metrics.Values)
            file.Flush();
    }

    /// <summary>Closes the files, copies the run's files as artifacts, and records how the run ended.</summary>
    public void End(DateTimeOffset time)
    {
        foreach (var file in _metrics.Values)
            file.Dispose();
        foreach (var path in Directory.GetFiles(_run.Path).Where(IsArtifact))
        {
            using var source = SharedFile.OpenRead(path);
            using var copy = new AtomicFile(In("artifacts", Path.GetFileName(path)), In("artifact.tmp"));
            source.CopyTo(copy.Stream);
            copy.Commit(toDisk: false);
        }

        var status = Manifest.Read(_run.Manifest).Status switch
        {
            "complete" => Status.Finished,
            "interrupted" => Status.Killed,
            _ => Status.Failed,
        };
        WriteMeta(status, time.ToUnixTimeMilliseconds());
    }

    // TensorBoard searches the output directory, and would show a copied event file as a second run.
    private static bool IsArtifact(string path) => !Path.GetFileName(path).Contains(".tfevents.", StringComparison.Ordinal);

    // MLflow rewrites the file as YAML when the user edits the experiment. A file that names the runs' parent directory is replaced.
    private void WriteExperiment(string folder, string name)
    {
        var (path, former) = (Path.Combine(folder, "meta.yaml"), new Uri(Path.GetDirectoryName(_run.Path)!).AbsoluteUri);
        if (File.Exists(path) && !File.ReadAllText(path).Contains(JsonSerializer.Serialize(former), StringComparison.Ordinal))
            return;
        Write(path, new
        {
            ExperimentId = _experiment,
            Name = name,
            ArtifactLocation = new Uri(folder).AbsoluteUri,
            LifecycleStage = "active",
            CreationTime = _start,
            LastUpdateTime = _start,
        });
    }

    private static byte[] Hash(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));

    // Names may come from a server that is not trusted: none may lead out of the folder. MLflow takes these characters.
    private string In(string kind, string name) => Path.Combine(_folder, kind, Regex.Replace(name, "[^A-Za-z0-9_. -]", "_"));

    private string In(string name) => Path.Combine(_folder, name);

    private void WriteMeta(Status status, long? end) => Write(In("meta.yaml"), new
    {
        RunId = Path.GetFileName(_folder),
        RunUuid = Path.GetFileName(_folder),
        RunName = Path.GetFileName(_run.Path),
        ExperimentId = _experiment,
        UserId = "",
        Status = status,
        StartTime = _start,
        EndTime = end,
        LifecycleStage = "active",
        ArtifactUri = new Uri(In("artifacts")).AbsoluteUri,
    });

    // The temporary name is this run's own: others of the experiment may begin at the same time.
    private void Write(string path, object content)
    {
        using var file = new AtomicFile(path, In("meta.tmp"));
        JsonSerializer.Serialize(file.Stream, content, Yaml);
        file.Commit(toDisk: false);
    }
}
