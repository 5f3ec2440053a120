namespace Starling.Server.Api;

/// <summary>
/// Provides the run directories that the APIs send. That of an incomplete experiment is built for each request and never stored, so it
/// cannot be stale after a resume.
/// </summary>
internal sealed class RunDownloads(ExperimentControl control, SiloResources silo, IGrainFactory grains, ILogger<RunDownloads> log)
    : IDisposable
{
    /// <summary>The first file of an incomplete run.</summary>
    public const string FirstFile = "experiment.yaml";

    private const int ChunkBytes = 1 << 20;

    // Building loads the data and the model, of one experiment at a time to bound memory.
    private readonly SemaphoreSlim _building = new(1);

    /// <summary>Returns whether an experiment was cancelled, has failed or has diverged.</summary>
    /// <exception cref="ApiProblem">There is no such experiment.</exception>
    public async Task<bool> IsStopped(string id) => IsStopped((await control.Get(id)).Status);

    /// <summary>Opens the run directory of a complete experiment or, if that is allowed, of one that has stopped early.</summary>
    /// <exception cref="ApiProblem">There is no such experiment, or it has no files in its state.</exception>
    public async Task<RunDownload> Open(string id, bool allowsIncomplete, CancellationToken cancellation) =>
        allowsIncomplete && await IsStopped(id) ? await OpenIncomplete(id, cancellation) : await OpenComplete(id);

    /// <exception cref="ApiProblem">There is no such experiment, or it is not complete.</exception>
    public async Task<RunDownload> OpenComplete(string id)
    {
        var files = await control.Files(id);
        return new(files, number => ReadStored(id, number, files[number]), TemporaryFolder: null);
    }

    /// <exception cref="ApiProblem">The experiment has no committed round, or was resumed or deleted meanwhile.</exception>
    public async Task<RunDownload> OpenIncomplete(string id, CancellationToken cancellation)
    {
        var folder = silo.RunFolders.ChoosePath();
        await _building.WaitAsync(cancellation);
        try
        {
            silo.Experiments.InUse[id] = true;
            var files = await Task.Run(() => Build(id, folder), cancellation);
            return new(files, number => ReadLocal(Path.Combine(folder, files[number].Name)), folder);
        }
        catch
        {
            Folders.DeleteTree(folder);
            throw;
        }
        finally
        {
            silo.Experiments.InUse.TryRemove(id, out _);
            _building.Release();
        }
    }

    public void Dispose() => _building.Dispose();

    private static bool IsStopped(ExperimentStatus status) =>
        status.Phase is ExperimentPhase.Cancelled or ExperimentPhase.Failed or ExperimentPhase.Diverged;

    private static StoredFile DescribeFile(string folder, string path)
    {
        using var content = File.OpenRead(path);
        var name = Path.GetRelativePath(folder, path).Replace(Path.DirectorySeparatorChar, '/');
        return new(name, content.Length, Convert.ToHexStringLower(SHA256.HashData(content)));
    }

    private static async IAsyncEnumerable<byte[]> ReadLocal(string path)
    {
        await using var content = File.OpenRead(path);
        while (content.Position < content.Length)
        {
            var chunk = new byte[Math.Min(ChunkBytes, content.Length - content.Position)];
            await content.ReadExactlyAsync(chunk);
            yield return chunk;
        }
    }

    private async Task<StoredFile[]> Build(string id, string folder)
    {
        var info = await RequireStopped(id);
        if (silo.Store.RoundsDone(id) == 0)
            throw new ApiProblem(ProblemKind.Precondition, $"Experiment {id} has no committed round, so there is nothing to fetch.");
        try
        {
            await IncompleteRun.Write(new(folder), new(id, silo, grains, log), info.Submission, info.Status);
        }
        catch (OperationCanceledException)
        {
            throw new ApiProblem(ProblemKind.Unavailable, $"Experiment {id} was still being stopped; fetch it again.");
        }

        await RequireStopped(id);
        var files = Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories).Select(path => DescribeFile(folder, path));
        return [.. files.OrderBy(file => file.Name != FirstFile).ThenBy(file => file.Name, StringComparer.Ordinal)];
    }

    private async Task<ExperimentInfo> RequireStopped(string id)
    {
        var info = await control.Get(id);
        if (!IsStopped(info.Status))
            throw new ApiProblem(ProblemKind.Precondition, $"Experiment {id} has been resumed; fetch it again when it has ended.");
        return info;
    }

    // Without this check, a deletion during the download would silently truncate the files.
    private async IAsyncEnumerable<byte[]> ReadStored(string id, int number, StoredFile file)
    {
        long length = 0;
        await foreach (var chunk in control.Read(id, number))
        {
            length += chunk.Length;
            yield return chunk;
        }

        if (length < file.Length)
        {
            throw new ApiProblem(
                ProblemKind.Precondition,
                $"Experiment {id}: a part of {file.Name} is missing. Unless the experiment has just been deleted, restore a backup.");
        }
    }
}

/// <summary>The files of a run directory, for one request.</summary>
/// <param name="Read">Reads the file with an index in <paramref name="Files"/>, in chunks of at most 1 MiB.</param>
/// <param name="TemporaryFolder">The folder to delete after the request, or null.</param>
internal sealed record RunDownload(IReadOnlyList<StoredFile> Files, Func<int, IAsyncEnumerable<byte[]>> Read, string? TemporaryFolder)
    : IDisposable
{
    public void Dispose()
    {
        if (TemporaryFolder is not null)
            Folders.DeleteTree(TemporaryFolder);
    }
}
