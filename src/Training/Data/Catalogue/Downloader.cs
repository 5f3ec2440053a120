using System.Net;
using System.Net.Http.Headers;

namespace Starling.Training.Data.Catalogue;

/// <summary>
/// Downloads a file to a temporary name, resuming an earlier attempt, and renames it once its length and SHA-256 match.
/// </summary>
internal sealed class Downloader(HttpClient http, IProgress<DownloadProgress>? progress = null) : IDisposable
{
    /// <summary>How often a download that stalls or breaks is tried in all.</summary>
    public const int Attempts = 4;

    /// <summary>How long to wait for the response, and for each read of its content.</summary>
    public static TimeSpan Deadline { get; } = TimeSpan.FromSeconds(20);

    /// <summary>The clock that measures <see cref="Deadline"/>.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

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

            DiskFlush.FlushStream(target);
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
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                Request(file, target, cancellation);
                return;
            }
            catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
            {
                cancellation.ThrowIfCancellationRequested();

                // An error status or a refused connection would only be repeated.
                var isInterruption = e is OperationCanceledException
                    or HttpRequestException { HttpRequestError: HttpRequestError.ResponseEnded };
                if (isInterruption && attempt < Attempts)
                    continue;
                var cause = e is OperationCanceledException ? $"no data arrived for {Deadline.TotalSeconds} s" : e.Message.TrimEnd('.');
                var state = isInterruption ? $" {attempt} attempts received {target.Length} of {file.Bytes} bytes, which are kept." : "";
                throw new InputException($"{file.Url}: cannot be downloaded ({cause}).{state}{Proxy.Hint(new Uri(file.Url))}");
            }
        }
    }

    private void Request(RemoteFile file, FileStream target, CancellationToken cancellation)
    {
        var resumeAt = target.Length < file.Bytes ? target.Length : 0;
        using var deadline = new CancellationTokenSource(Deadline, Time);
        using var forwarding = cancellation.Register(deadline.Cancel);
        using var request = new HttpRequestMessage(HttpMethod.Get, file.Url);
        request.Headers.Range = resumeAt > 0 ? new RangeHeaderValue(resumeAt, null) : null;
        using var response = http.Send(request, HttpCompletionOption.ResponseHeadersRead, deadline.Token);
        response.EnsureSuccessStatusCode();
        var resumes = response.StatusCode == HttpStatusCode.PartialContent && response.Content.Headers.ContentRange?.From == resumeAt;
        target.SetLength(resumes ? resumeAt : 0);
        target.Seek(0, SeekOrigin.End);
        using var source = response.Content.ReadAsStream(deadline.Token);
        var buffer = new byte[1 << 16];
        while (target.Position <= file.Bytes && Read(source, buffer, deadline) is > 0 and var count)
        {
            target.Write(buffer, 0, count);
            progress?.Report(new DownloadProgress(file, target.Position));
        }
    }

    // Only an asynchronous read can be cancelled. A broken connection and a full disk are both IOExceptions, so the former is wrapped.
    private static int Read(Stream source, byte[] buffer, CancellationTokenSource deadline)
    {
        try
        {
            deadline.CancelAfter(Deadline);
            return source.ReadAsync(buffer, deadline.Token).AsTask().GetAwaiter().GetResult();
        }
        catch (IOException e)
        {
            throw new HttpRequestException(HttpRequestError.ResponseEnded, e.Message, e);
        }
    }

    private static bool IsRight(RemoteFile file, FileStream content)
    {
        content.Seek(0, SeekOrigin.Begin);
        return content.Length == file.Bytes && Convert.ToHexStringLower(SHA256.HashData(content)) == file.Sha256;
    }
}
