using Experiment = Starling.Protos.V1.Experiment;

namespace Starling.Client.Remote;

/// <summary>Downloads the run directory of an experiment, atomically.</summary>
internal static class FetchedRun
{
    private const string IncompleteNote = "incomplete.txt";

    /// <param name="root">Folder of run directories; the run goes to ROOT/NAME/ID, or to ROOT/NAME/ID-round-N if incomplete.</param>
    /// <param name="report">Receives a note if the download restarts, or if the run is incomplete.</param>
    /// <returns>The run directory.</returns>
    /// <exception cref="StarlingException">The folder is taken, cannot be written, or the server sent a name that leaves it.</exception>
    public static async Task<string> FetchAsync(
        ServerConnection server, Experiment experiment, string root, Action<string> report, CancellationToken cancellation)
    {
        var folder = Path.GetFullPath(Path.Combine(root, FileName(experiment.Name), FileName(experiment.Id)));
        RequireFree(folder);
        var run = await DownloadWithRetriesAsync(server, experiment, folder, report, cancellation);
        var isIncomplete = File.Exists(run.In(IncompleteNote));
        if (isIncomplete)
            report($"note: {File.ReadAllText(run.In(IncompleteNote)).Trim()}");

        // If the server could not load the model, it has sent no manifest.
        if (!isIncomplete || File.Exists(run.Manifest))
            new RunExports(run).Dispose();
        return run.Path;
    }

    /// <summary>Downloads a diverged run for a study. It cannot be resumed, so its directory is named like a complete one.</summary>
    /// <param name="target">ROOT/NAME/ID.</param>
    /// <returns>The run directory, or null if the server is too old, has no round of it, or cannot load its model.</returns>
    public static async Task<string?> TryFetchDivergedAsync(
        ServerConnection server, Experiment experiment, RunFolder target, CancellationToken cancellation)
    {
        // The study must not find a download that turns out to be unusable, or that a crash has left.
        var staging = Path.Combine(Path.GetDirectoryName(target.Path)!, $".{FileName(experiment.Id)}.{Environment.ProcessId}.tmp");
        Directory.CreateDirectory(staging);
        try
        {
            var fetched = await DownloadWithRetriesAsync(server, experiment, Path.Combine(staging, "run"), _ => { }, cancellation);
            if (StoredRun.Read(fetched) is not { HasEnded: true })
                return null;
            Directory.Move(fetched.Path, target.Path);
            new RunExports(target).Dispose();
            return target.Path;
        }
        catch (StarlingException e) when (e is not ServerException)
        {
            return null;
        }
        finally
        {
            Directory.Delete(staging, recursive: true);
        }
    }

    private static async Task<RunFolder> DownloadWithRetriesAsync(
        ServerConnection server, Experiment experiment, string folder, Action<string> report, CancellationToken cancellation)
    {
        for (var patience = new RetryPolicy(TimeProvider.System); ; await patience.PauseAsync(cancellation))
        {
            try
            {
                return new(await DownloadAsync(server, experiment, folder, cancellation));
            }
            catch (ServerException e) when (e.IsAway && patience.IsLeft)
            {
                report($"The download was interrupted and is restarting. {e.Message}");
            }
        }
    }

    private static void RequireFree(string folder)
    {
        if (Path.Exists(folder))
            throw new InputException($"{folder} already exists; move it, or choose another directory with --out.");
    }

    private static async Task<string> DownloadAsync(
        ServerConnection server, Experiment experiment, string folder, CancellationToken cancellation)
    {
        var id = experiment.Id;
        var allowsIncomplete = experiment.State != Protos.V1.State.Complete;
        var parent = Directory.CreateDirectory(Path.GetDirectoryName(folder)!);
        var coming = Directory.CreateDirectory(Path.Combine(parent.FullName, $".{id}.{Environment.ProcessId}.tmp"));
        try
        {
            var last = "";
            await foreach (var chunk in server.FetchRun(id, allowsIncomplete, cancellation))
            {
                var path = Path.Combine([coming.FullName, .. chunk.Name.Split('/').Select(FileName)]);
                if (chunk.Name != last && chunk.Name.StartsWith("inputs/", StringComparison.Ordinal))
                    PrivateFiles.CreateFolder(new RunFolder(coming.FullName).Inputs);
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                // A file whose chunks do not follow each other has been sent twice, and is refused.
                await using var file = new FileStream(path, chunk.Name == last ? FileMode.Append : FileMode.CreateNew);
                await file.WriteAsync(chunk.Data.Memory, cancellation);
                last = chunk.Name;
            }

            // The files decide on the name, because the experiment may have been resumed since its status was read.
            var run = new RunFolder(coming.FullName);
            if (File.Exists(run.In(IncompleteNote)))
                folder += $"-round-{File.ReadLines(run.Metrics).Skip(1).Count()}";
            RequireFree(folder);
            Directory.Move(coming.FullName, folder);
            return folder;
        }
        catch
        {
            coming.Delete(recursive: true);
            throw;
        }
    }

    /// <summary>Checks a name that the server has sent, which must not lead out of the folder.</summary>
    /// <exception cref="StarlingException">It is not a plain file name.</exception>
    public static string FileName(string name) =>
        name is not ("" or "." or "..") && name.AsSpan().IndexOfAny("/\\:\0") < 0
            ? name
            : throw new StarlingException(
                $"The server sent an invalid file name: '{name}'. Nothing was saved. Do not trust this server.");
}
