using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace Starling.Training.Tests.Data.Catalogue;

/// <summary>Downloads from a local server that sends a part of the file and then stalls.</summary>
public sealed class DownloaderTests : IDisposable
{
    private static readonly byte[] Content = [.. Enumerable.Range(0, 100).Select(i => (byte)i)];
    private readonly TempFolder _folder = new();
    private readonly TcpListener _server = new(IPAddress.Loopback, 0);
    private readonly List<TcpClient> _connections = [];

    public void Dispose()
    {
        _server.Dispose();
        _connections.ForEach(connection => connection.Dispose());
        _folder.Dispose();
    }

    [Fact]
    [Integration]
    public void AStalledDownload_IsResumedAFewTimes_AndThenKeptForTheNextFetch()
    {
        _server.Start();
        new Thread(() => Serve(bytesPerRequest: 20)) { IsBackground = true }.Start();
        var file = new RemoteFile("a.bin", $"http://{_server.LocalEndpoint}/a.bin", 100, Convert.ToHexStringLower(SHA256.HashData(Content)));
        using var downloader = new Downloader(new(new SocketsHttpHandler { UseProxy = false })) { Deadline = TimeSpan.FromSeconds(0.5) };

        var failure = Assert.Throws<InputException>(() => downloader.Fetch(file, _folder.Path, default));
        Assert.Contains("(no data arrived for 0.5 s). 4 attempts received", failure.Message, StringComparison.Ordinal);
        using var patient = new Downloader(new(new SocketsHttpHandler { UseProxy = false })) { Deadline = TimeSpan.FromSeconds(3) };
        patient.Fetch(file, _folder.Path, default);

        Assert.Equal(Content, File.ReadAllBytes(_folder["a.bin"]));
    }

    // From the fifth request on, the rest of the file is sent, but only to a client that asks for a range.
    private void Serve(int bytesPerRequest)
    {
        for (var request = 1; request <= Downloader.Attempts + 1; request++)
        {
            var connection = _server.AcceptTcpClient();
            _connections.Add(connection);
            var (reader, from) = (new StreamReader(connection.GetStream()), 0);
            while (reader.ReadLine() is { Length: > 0 } line)
                from = line.Split("Range: bytes=") is ["", var range] ? int.Parse(range[..^1], provider: null) : from;
            var head = $"HTTP/1.1 206 Partial Content\r\nContent-Range: bytes {from}-99/100\r\nContent-Length: {100 - from}\r\n\r\n";
            var end = request > Downloader.Attempts && from > 0 ? 100 : from + bytesPerRequest;
            connection.Client.Send([.. Encoding.ASCII.GetBytes(head), .. Content[from..end]], SocketFlags.None, out _);
        }
    }
}
