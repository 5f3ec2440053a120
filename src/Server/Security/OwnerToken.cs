using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Starling.Server.Security;

/// <summary>The administrator's token that a process draws for the account that started it. It is valid until the process ends.</summary>
internal sealed class OwnerToken : IDisposable
{
    private readonly string _token = Tokens.Draw();
    private readonly List<(int Port, OwnerTokenFile File)> _files = [];

    /// <summary>Why a file could not be written, or null.</summary>
    public string? Failure { get; private set; }

    public bool Matches(string token) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(token), Encoding.UTF8.GetBytes(_token));

    /// <summary>Returns an address that signs the owner in to the dashboard. Browsers never send its fragment.</summary>
    public string SignIn(Uri dashboard) => $"{dashboard.GetLeftPart(UriPartial.Authority)}/#token={_token}";

    /// <summary>Returns the path of the file for an address of this process, or null if there is none.</summary>
    public string? FindFile(Uri address) => _files.Find(entry => entry.Port == address.Port).File?.FilePath;

    /// <summary>Makes a server write the files after it has bound each port, and before it accepts the first client.</summary>
    public void Announce(SocketTransportOptions sockets) => sockets.CreateBoundListenSocket = endpoint =>
    {
        var socket = SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
        WriteFiles((IPEndPoint)socket.LocalEndPoint!);
        return socket;
    };

    public void Dispose()
    {
        _files.ForEach(entry => entry.File.Dispose());
        _files.Clear();
    }

    private static IPAddress[] ListAddresses(IPAddress bound)
    {
        if (bound.Equals(IPAddress.IPv6Any))
            return [IPAddress.Loopback, IPAddress.IPv6Loopback];
        return [bound.Equals(IPAddress.Any) ? IPAddress.Loopback : bound];
    }

    // A container may have no home directory. Its server still works with stored tokens.
    private void WriteFiles(IPEndPoint bound)
    {
        try
        {
            foreach (var address in ListAddresses(bound.Address))
                _files.Add((bound.Port, OwnerTokenFile.Write(new(address, bound.Port), _token)));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Failure = e.Message;
        }
    }
}
