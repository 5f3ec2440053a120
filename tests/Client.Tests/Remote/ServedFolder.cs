using Microsoft.Extensions.Logging;
using Starling.Server.Tests.Storage;

namespace Starling.Client.Tests.Remote;

/// <summary>A server in this process, and a folder for the files of its users.</summary>
public sealed class ServedFolder : IAsyncLifetime
{
    private readonly TempFolder _folder = new();
    private StarlingServer _server = null!;

    public string Url => _server.GrpcUrl.GetLeftPart(UriPartial.Authority);

    public Uri HttpUrl => _server.HttpUrl;

    public string Data => In("data");

    internal CommitHold Hold { get; } = new(int.MaxValue);

    /// <summary>What the server's experiments may name. Set it before the server starts.</summary>
    internal Catalogue Catalogue { get; init; } = Catalogue.BuiltIn;

    /// <summary>The gRPC port. Set it to keep the address after <see cref="RestartAsync"/>.</summary>
    internal int Port { get; init; }

    public Task InitializeAsync() => StartAsync(Catalogue);

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    public string In(string name) => Path.Combine(_folder.Path, name);

    public string Write(string name, string text)
    {
        File.WriteAllText(In(name), text);
        return In(name);
    }

    /// <summary>Runs a command on the server.</summary>
    internal Task<(int Code, string Out, string Error)> RunAsync(params string[] args) => Captured.RunAsync([.. args, "--server", Url]);

    /// <summary>Starts a command on the server, whose output is looked at while it runs.</summary>
    internal RunningCommand Start(params string[] args) => new(In($"{Guid.NewGuid()}.txt"), [.. args, "--server", Url]);

    internal async Task RestartAsync(Catalogue catalogue)
    {
        await _server.DisposeAsync();
        await StartAsync(catalogue);
    }

    private async Task StartAsync(Catalogue catalogue) => _server = await StarlingServer.StartAsync(new()
    {
        Catalogue = catalogue,
        Data = Data,
        GrpcUrl = new($"http://127.0.0.1:{Port}"),
        HttpUrl = new("http://127.0.0.1:0"),
        Devices = "cpu",
        LogLevel = LogLevel.None,
        ReplaceServices = Hold.AddToServices,
    });

    /// <summary>A command that runs.</summary>
    internal sealed class RunningCommand
    {
        private readonly string _file;

        public RunningCommand(string file, string[] args)
        {
            _file = file;
            Code = Run(args, new StreamWriter(file) { AutoFlush = true });
        }

        /// <summary>Its exit code, once it ends.</summary>
        public Task<int> Code { get; }

        /// <summary>What it has written so far.</summary>
        public string Output
        {
            get
            {
                using var reader = new StreamReader(new FileStream(_file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
                return reader.ReadToEnd();
            }
        }

        private static async Task<int> Run(string[] args, StreamWriter output)
        {
            await using (output)
                return await CommandLine.RunAsync(args, new Terminal(output, TextWriter.Null, IsInteractive: false));
        }
    }
}
