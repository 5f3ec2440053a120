using System.Net;
using System.Net.Http.Headers;

namespace Starling.Training.Data.Catalogue;

/// <summary>Finds public data sets on this machine and downloads those that are not there.</summary>
public sealed class DataStore
{
    private readonly DataFolders _folders;

    // Made once in a long while. Until then, no run loads what speaks HTTP.
    private readonly Func<Downloader>? _connect;

    /// <summary>A store that downloads what is not there.</summary>
    /// <param name="folders">Where the data sets lie.</param>
    /// <param name="connect">Makes what downloads them; null forbids downloads.</param>
    /// <param name="progress">Is told of a download.</param>
    public DataStore(DataFolders folders, Func<HttpClient>? connect = null, IProgress<DownloadProgress>? progress = null)
        : this(folders, connect is null ? null : () => new Downloader(connect(), progress))
    {
    }

    internal DataStore(DataFolders folders, Func<Downloader>? connect) => (_folders, _connect) = (folders, connect);

    /// <summary>The folder that holds a data set, or null where none does. A set without files needs no folder and has none.</summary>
    /// <param name="entry">The data set.</param>
    public string? Locate(CatalogueEntry entry) => entry.Files.Count == 0 ? null : _folders.For(entry.Name).FirstOrDefault(entry.IsIn);

    /// <summary>The folder that holds a data set, downloaded if need be.</summary>
    /// <param name="entry">The data set; one that has files.</param>
    /// <param name="cancellation">Stops the download; what has come is kept and used by the next attempt.</param>
    /// <exception cref="InputException">It is not on this machine and could not be downloaded.</exception>
    public string Fetch(CatalogueEntry entry, CancellationToken cancellation = default)
    {
        if (Locate(entry) is { } found)
            return found;
        var folder = Path.Combine(_folders.Home, entry.Name);
        if (_connect is null)
            throw new InputException($"Dataset '{entry.Name}' has not been downloaded. {Remedy(entry, folder)}");
        try
        {
            using var downloader = _connect();
            foreach (var file in entry.Files.Where(file => !File.Exists(Path.Combine(folder, file.Name))))
                downloader.Fetch(file, folder, cancellation);
            return folder;
        }
        catch (InputException e)
        {
            throw new InputException($"Dataset '{entry.Name}': {e.Message} {Remedy(entry, folder)}");
        }
    }

    private static string Remedy(CatalogueEntry entry, string folder)
    {
        var urls = string.Join(" , ", entry.Files.Select(file => file.Url));
        return $"Run `starling data fetch {entry.Name}` with network access, or download {urls} and put the files into {folder} (set "
            + $"{DataFolders.Variable} to change the data directory).";
    }
}

/// <summary>
/// Downloads a file to a temporary name, goes on where an earlier attempt stopped, checks length and SHA-256, and only then gives it its
/// name.
/// </summary>
internal sealed class Downloader(HttpClient http, IProgress<DownloadProgress>? progress = null) : IDisposable
{
    public void Dispose() => http.Dispose();

    /// <summary>Downloads a file into a folder.</summary>
    /// <exception cref="InputException">It could not be downloaded, or is not what it should be.</exception>
    public void Fetch(RemoteFile file, string folder, CancellationToken cancellation)
    {
        var path = Path.Combine(folder, file.Name);
        var part = path + ".part";
        using (var target = Open(part, folder))
        {
            if (target.Length != file.Bytes)
                Receive(file, target, cancellation);
            if (!IsRight(file, target))
            {
                target.SetLength(0);
                throw new InputException(
                    $"{file.Url}: the download does not match the expected file ({file.Bytes} bytes, SHA-256 {file.Sha256}).");
            }

            target.Flush(flushToDisk: true);
        }

        File.Move(part, path, overwrite: true);
    }

    private static FileStream Open(string path, string folder)
    {
        try
        {
            Directory.CreateDirectory(folder);
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        // A file that is there and does not open is being downloaded by somebody else.
        catch (Exception e) when (e is UnauthorizedAccessException || (e is IOException && !File.Exists(path)))
        {
            throw new InputException($"cannot write to the data directory ({e.Message.TrimEnd('.')}).");
        }
    }

    private void Receive(RemoteFile file, FileStream target, CancellationToken cancellation)
    {
        var resumeAt = target.Length < file.Bytes ? target.Length : 0;
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, file.Url);
            request.Headers.Range = resumeAt > 0 ? new RangeHeaderValue(resumeAt, null) : null;
            using var response = http.Send(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
            response.EnsureSuccessStatusCode();
            var resumes = response.StatusCode == HttpStatusCode.PartialContent && response.Content.Headers.ContentRange?.From == resumeAt;
            target.SetLength(resumes ? resumeAt : 0);
            target.Seek(0, SeekOrigin.End);
            using var source = response.Content.ReadAsStream(cancellation);
            Copy(file, source, target, cancellation);
        }
        catch (Exception e) when (e is HttpRequestException || (e is TaskCanceledException && !cancellation.IsCancellationRequested))
        {
            throw new InputException($"{file.Url}: cannot be downloaded ({e.Message.TrimEnd('.')}).{Proxy.Hint(new Uri(file.Url))}");
        }
    }

    private void Copy(RemoteFile file, Stream source, FileStream target, CancellationToken cancellation)
    {
        var buffer = new byte[1 << 16];
        while (target.Position <= file.Bytes && Read(source, buffer) is > 0 and var count)
        {
            cancellation.ThrowIfCancellationRequested();
            target.Write(buffer, 0, count);
            progress?.Report(new DownloadProgress(file, target.Position));
        }
    }

    // A broken connection and a full disk are both IOExceptions; only the former is the server's.
    private static int Read(Stream source, byte[] buffer)
    {
        try
        {
            return source.Read(buffer);
        }
        catch (IOException e)
        {
            throw new HttpRequestException(e.Message, e);
        }
    }

    private static bool IsRight(RemoteFile file, FileStream content)
    {
        content.Seek(0, SeekOrigin.Begin);
        return content.Length == file.Bytes && Convert.ToHexStringLower(SHA256.HashData(content)) == file.Sha256;
    }
}

/// <summary>How far the download of a file is.</summary>
/// <param name="File">The file.</param>
/// <param name="Done">Bytes on the disk.</param>
public readonly record struct DownloadProgress(RemoteFile File, long Done);

/// <summary>A file of a public data set.</summary>
/// <param name="Name">Its name in the data set's folder.</param>
/// <param name="Url">Where it is downloaded from.</param>
/// <param name="Bytes">Its length in bytes.</param>
/// <param name="Sha256">SHA-256 of its content, lower-case hexadecimal.</param>
public sealed record RemoteFile(string Name, string Url, long Bytes, string Sha256);
