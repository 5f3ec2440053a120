using System.Net.Sockets;
using System.Reflection;
using System.Text.Json;

/// <summary>
/// Turns the tool into the resident engine of python/tests/resident_engine.py. The runtime finds this class by its name, through
/// DOTNET_STARTUP_HOOKS. A request is a line of JSON with the working directory and the arguments, and its reply is the exit code.
/// </summary>
internal static class StartupHook
{
    public static void Initialize()
    {
        // Processes that the engine starts are ordinary ones.
        Environment.SetEnvironmentVariable("DOTNET_STARTUP_HOOKS", null);
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Connect(new UnixDomainSocketEndPoint(Environment.GetCommandLineArgs()[1]));
        using var requests = new StreamReader(new NetworkStream(socket));
        while (requests.ReadLine() is { } line)
        {
            var request = JsonSerializer.Deserialize<string[]>(line)!;
            Directory.SetCurrentDirectory(request[0]);
            var code = (int)Assembly.GetEntryAssembly()!.EntryPoint!.Invoke(null, [request[1..]])!;
            socket.Send([(byte)code]);
        }

        Environment.Exit(0);
    }
}
