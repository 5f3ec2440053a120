using System.Net;
using System.Net.Sockets;

namespace Starling.Testing;

/// <summary>
/// Ports for servers that must know theirs before they start. Prefer port 0. These ports are below the ephemeral range, so no outgoing
/// connection takes one. A process owns a block of them by listening on its first port, so no other test process takes one either.
/// </summary>
public static class FreePort
{
    private const int First = 20_000;
    private const int End = 32_000;
    private const int BlockSize = 100;

    private static readonly List<TcpListener> _ownedBlocks = [];
    private static int _next = First;

    /// <summary>Returns a loopback port on which nothing listens, and which no running test process has been given.</summary>
    public static int Next()
    {
        lock (_ownedBlocks)
        {
            while (_next < End)
            {
                var port = _next++;
                var listener = TryListen(port);
                if (port % BlockSize == 0)
                {
                    if (listener is null)
                        _next = port + BlockSize;
                    else
                        _ownedBlocks.Add(listener);
                }
                else if (listener is not null)
                {
                    listener.Dispose();
                    return port;
                }
            }
        }

        throw new InvalidOperationException($"No port from {First} to {End} is left; run fewer test processes at once.");
    }

    private static TcpListener? TryListen(int port)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException)
        {
            listener.Dispose();
            return null;
        }
    }
}
