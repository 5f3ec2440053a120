using System.Net;
using System.Net.Sockets;

namespace Starling.Testing;

/// <summary>
/// Forwards a port of this machine. Connections may fall silent without being closed, as when a cable is pulled, a laptop sleeps or a router
/// forgets them; those that are made later work.
/// </summary>
public sealed class Relay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly List<TcpClient> _open = [];
    private readonly Uri _to;
    private CancellationTokenSource _silence = new();

    /// <param name="to">The server.</param>
    public Relay(Uri to)
    {
        _to = to;
        _listener.Start();
        _ = AcceptAsync();
    }

    /// <summary>The server's address by way of this relay.</summary>
    public Uri Address => new($"{_to.Scheme}://127.0.0.1:{((IPEndPoint)_listener.LocalEndpoint).Port}");

    /// <summary>While true, new connections are accepted and never forwarded.</summary>
    public bool SilencesNewConnections { get; set; }

    /// <summary>A connection is closed once its caller has sent this many bytes.</summary>
    public long MaxUploadBytes { get; init; } = long.MaxValue;

    /// <summary>Forwards nothing more of the connections that there are.</summary>
    public void FallSilent()
    {
        using var old = Interlocked.Exchange(ref _silence, new());
        old.Cancel();
    }

    public void Dispose()
    {
        _listener.Dispose();
        FallSilent();
        _silence.Dispose();
        lock (_open)
            _open.ForEach(socket => socket.Dispose());
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var (caller, server) = (await _listener.AcceptTcpClientAsync(), new TcpClient());
                lock (_open)
                    _open.AddRange([caller, server]);
                await server.ConnectAsync(IPAddress.Loopback, _to.Port);
                var silence = _silence.Token;
                if (SilencesNewConnections)
                    continue;
                _ = ForwardAsync(caller, server, MaxUploadBytes, silence);
                _ = ForwardAsync(server, caller, long.MaxValue, silence);
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The relay is closed.
        }
    }

    private static async Task ForwardAsync(TcpClient from, TcpClient to, long maxBytes, CancellationToken silence)
    {
        try
        {
            var source = from.GetStream();
            var target = to.GetStream();
            var buffer = new byte[1 << 16];
            while (maxBytes > 0 && await source.ReadAsync(buffer, silence) is > 0 and var count)
            {
                await target.WriteAsync(buffer.AsMemory(0, count), silence);
                maxBytes -= count;
            }

            to.Close();
        }
        catch (OperationCanceledException)
        {
            // Both ends stay open, and hear nothing.
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            to.Close();
        }
    }
}
