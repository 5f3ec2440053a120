using Experiment = Starling.Protos.V1.Experiment;

namespace Starling.Client.Remote;

/// <summary>Downloads the run directory of a complete experiment, atomically.</summary>
internal static class FetchedRun
{
    /// <param name="root">Folder of run directories; the run goes to ROOT/NAME/ID.</param>
    /// <param name="report">Is told when the connection breaks; then the download begins again.</param>
    /// <returns>The run directory.</returns>
    /// <exception cref="StarlingException">The folder is taken, cannot be written, or the server sent a name that leaves it.</exception>
    public static async Task<string> FetchAsync(
        ServerConnection server, Experiment experiment, string root, Action<string> report, CancellationToken cancellation)
    {
        var (name, id) = (FileName(experiment.Name), FileName(experiment.Id));
        var folder = Path.GetFullPath(Path.Combine(root, name, id));
        if (Path.Exists(folder))
            throw new InputException($"{folder} already exists; move it, or choose another directory with --out.");
        var patience = new RetryPolicy(TimeProvider.System);
        while (!await TryAsync())
            await patience.PauseAsync(cancellation);
        new RunExports(new RunFolder(folder)).Dispose();
        return folder;

        async Task<bool> TryAsync()
        {
            try
            {
                await DownloadAsync(server, id, folder, cancellation);
                return true;
            }
            catch (ServerException e) when (e.IsAway && patience.IsLeft)
            {
                report($"The download was interrupted and is restarting. {e.Message}");
                return false;
            }
        }
    }

    private static async Task DownloadAsync(ServerConnection server, string id, string folder, CancellationToken cancellation)
    {
        var parent = Directory.CreateDirectory(Path.GetDirectoryName(folder)!);
        var coming = Directory.CreateDirectory(Path.Combine(parent.FullName, $".{id}.{Environment.ProcessId}.tmp"));
        try
        {
            var last = "";
            await foreach (var chunk in server.FetchRun(id, cancellation))
            {
                var path = Path.Combine([coming.FullName, .. chunk.Name.Split('/').Select(FileName)]);
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                // A file whose chunks do not follow each other has been sent twice, and is refused.
                await using var file = new FileStream(path, chunk.Name == last ? FileMode.Append : FileMode.CreateNew);
                await file.WriteAsync(chunk.Data.Memory, cancellation);
                last = chunk.Name;
            }

            Directory.Move(coming.FullName, folder);
        }
        catch
        {
            coming.Delete(recursive: true);
            throw;
        }
    }

    // The server is not trusted: no name that it sends may lead out of the folder.
    private static string FileName(string name) =>
        name is not ("" or "." or "..") && name.AsSpan().IndexOfAny("/\\:\0") < 0
            ? name
            : throw new StarlingException(
                $"The server sent an invalid file name: '{name}'. Nothing was saved. Do not trust this server.");
}
