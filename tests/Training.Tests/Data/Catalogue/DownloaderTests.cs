using System.Net;
using System.Security.Cryptography;
using Microsoft.Extensions.Time.Testing;

namespace Starling.Training.Tests.Data.Catalogue;

/// <summary>Downloads from a server that sends a part of the file and then stalls.</summary>
public sealed class DownloaderTests : IDisposable
{
    private const int BytesPerRequest = 20;

    private static readonly byte[] Content = [.. Enumerable.Range(0, 100).Select(i => (byte)i)];
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void AStalledDownload_IsResumedAFewTimes_AndThenKeptForTheNextFetch()
    {
        var time = new FakeTimeProvider();
        var file = new RemoteFile("a.bin", "http://127.0.0.1/a.bin", 100, Convert.ToHexStringLower(SHA256.HashData(Content)));
        using var downloader = new Downloader(new(new StallingServer(time))) { Time = time };

        var failure = Assert.Throws<InputException>(() => downloader.Fetch(file, _folder.Path, default));
        downloader.Fetch(file, _folder.Path, default);

        Assert.Contains("(no data arrived for 20 s). 4 attempts received 80 of 100 bytes", failure.Message, StringComparison.Ordinal);
        Assert.Equal(Content, File.ReadAllBytes(_folder["a.bin"]));
    }

    private sealed class StallingServer(FakeTimeProvider time) : HttpMessageHandler
    {
        protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var from = (int)(request.Headers.Range?.Ranges.Single().From ?? 0);
            var content = new StreamContent(new SlowStream(from, time)) { Headers = { ContentRange = new(from, 99, 100) } };
            return new(HttpStatusCode.PartialContent) { Content = content };
        }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(Send(request, cancellationToken));
    }

    // Each byte arrives just within the deadline.
    private sealed class SlowStream(int from, FakeTimeProvider time) : MemoryStream(Content, from, BytesPerRequest)
    {
        private readonly bool _isLast = from + BytesPerRequest == Content.Length;

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var stalls = Position == Length && !_isLast;
            time.Advance(TimeSpan.FromSeconds(stalls ? 20 : 19));
            return base.ReadAsync(buffer[..1], cancellationToken);
        }
    }
}
