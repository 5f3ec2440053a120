using System.Net;
using Microsoft.Extensions.Logging;
using Starling.Python;
using Starling.Python.Workers;

namespace Starling.Client.Commands.Remote;

/// <summary><c>starling serve</c>: a server in this process.</summary>
internal sealed class ServeCommand(Terminal terminal, Catalogue catalogue)
{
    private readonly StorageOptions _storage = new();
    private readonly Option<string?> _urls = new("--urls")
    {
        Description = "Addresses to listen on: first gRPC, then JSON over HTTP. Default: ports 5080 and 5081 on localhost.",
        HelpName = "GRPC,HTTP",
    };
    private readonly Option<bool> _insecure = new("--insecure")
    {
        Description = "Accept remote connections and other silos without TLS. Use this only on a private network that you control.",
    };
    private readonly Option<string?> _certificate = new("--cert")
    {
        Description = "TLS certificate: a PEM file, or a .pfx file whose password is in STARLING_CERT_PASSWORD.",
        HelpName = "FILE",
    };
    private readonly Option<string?> _key = new("--key") { Description = "Private key of the certificate, PEM.", HelpName = "FILE" };
    private readonly Option<string> _devices = new("--device")
    {
        Description = "Compute devices: auto, cpu, or GPUs such as cuda:0,cuda:1.",
        DefaultValueFactory = _ => "auto",
    };
    private readonly Option<string[]> _hosts = new("--hosts")
    {
        Description = "Additional host names that the server accepts in HTTP requests.",
        HelpName = "NAME",
        AllowMultipleArgumentsPerToken = true,
    };
    private readonly Option<bool> _acceptCode = new("--accept-code")
    {
        Description = "Run the Python plug-ins and TorchScript modules that administrators submit. There is no sandbox: the code has all "
            + "rights of the server. Set it on every server of a cluster.",
    };
    private readonly ClusterOption _cluster = new();
    private readonly Option<bool> _reflection =
        new("--reflection") { Description = "Let gRPC clients with a token list services and messages (gRPC server reflection)." };
    private readonly Option<bool> _dashboard = new("--dashboard")
    {
        Description = "Also serve the Orleans dashboard (silos and grains, not experiments) to administrators at /dashboard on the HTTP "
            + "port. Set it on every server of a cluster.",
    };
    private readonly Option<bool> _clientGrains = new("--client-grains")
    {
        Description = "Run each simulated client or node as an Orleans grain: slower, same results. Set it on every server of a cluster.",
    };
    private readonly Option<LogLevel> _level = new("--log-level")
    {
        Description = "Minimum log level: debug, information, warning or error.",
        HelpName = "LEVEL",
        DefaultValueFactory = _ => LogLevel.Information,
    };
    private readonly Option<bool> _json = new("--json") { Description = "Write the log as JSON." };

    public Command Create() => new ExampleCommand(
        "serve",
        "Start a server that accepts experiments over gRPC and HTTP, runs them, and resumes them after a restart. Starling's dashboard is "
        + "at its HTTP address. To serve a Python or C# plug-in, name its file first: `starling serve net.py`.",
        "starling serve",
        "starling serve --accept-code",
        "starling serve --data /var/lib/starling --urls https://0.0.0.0:5080,https://0.0.0.0:5081 --cert server.pem --key server.key")
    {
        _storage.All, _urls, _insecure, _certificate, _key, _devices, _hosts, _reflection, _dashboard, _clientGrains, _level, _json,
        _acceptCode, _cluster.All,
    }.Does(ExecuteAsync);

    private async Task ExecuteAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var options = Read(parsed);
        var isWatched = terminal.IsErrorInteractive && options is { LogsJson: false, LogLevel: >= LogLevel.Information };
        using var display = isWatched ? new ServerDisplay(terminal) : null;
        await using var server = await StarlingServer.StartAsync(options with { LogProvider = display }, cancellation);
        terminal.Out.WriteLine($"gRPC: {Text(server.GrpcUrl)}");
        terminal.Out.WriteLine($"HTTP: {Text(server.HttpUrl)}");
        terminal.Out.WritePath("data: ", options.Data);
        terminal.Out.WriteLine($"devices: {server.Devices}");
        var address = new DashboardAddress(server.HttpUrl, server.Owner, terminal.IsInteractive);
        if (terminal.IsInteractive)
            terminal.Out.WriteValue("dashboard: ", address.Text);
        address.WriteTokenFile(terminal.Out);
        await terminal.Out.FlushAsync(CancellationToken.None);
        if (display is not null && options.LogLevel == LogLevel.Information)
            await display.FollowAsync(server, cancellation);
        var over = new TaskCompletionSource();
        await using var registration = cancellation.Register(over.SetResult);
        await over.Task;
    }

    private ServerOptions Read(ParseResult parsed)
    {
        var certificate = parsed.GetValue(_certificate) is { } path
            ? new CertificateFiles(path, parsed.GetValue(_key), Environment.GetEnvironmentVariable("STARLING_CERT_PASSWORD"))
            : null;
        var scheme = certificate is null ? "http" : "https";
        var urls = Urls(parsed.GetValue(_urls) ?? $"{scheme}://127.0.0.1:5080,{scheme}://127.0.0.1:5081");
        return _storage.Read(parsed) with
        {
            Catalogue = parsed.GetValue(_acceptCode) ? catalogue with { CodeLoader = CreateWorkers } : catalogue,
            Cluster = _cluster.Read(parsed),
            GrpcUrl = urls[0],
            HttpUrl = urls[1],
            Hosts = parsed.GetValue(_hosts)!,
            IsInsecure = parsed.GetValue(_insecure),
            Certificate = certificate,
            Devices = parsed.GetValue(_devices)!,
            HasReflection = parsed.GetValue(_reflection),
            HasDashboard = parsed.GetValue(_dashboard),
            UsesClientGrains = parsed.GetValue(_clientGrains),
            LogLevel = parsed.GetValue(_level),
            LogsJson = parsed.GetValue(_json),
        };
    }

    private static PlugInWorkers CreateWorkers(string path, PlugInCode code) => new(path, PlugInOrigin.Submission, code);

    private static Uri[] Urls(string text)
    {
        Uri?[] urls = [.. text.Split(',').Select(url => Uri.TryCreate(url, UriKind.Absolute, out var read) ? read : null)];
        return urls is [{ } grpc, { } http]
            ? [grpc, http]
            : throw new InputException("--urls: expected two addresses, for gRPC and HTTP, such as "
                + "http://127.0.0.1:5080,http://127.0.0.1:5081");
    }

    private static string Text(Uri url) => url.GetLeftPart(UriPartial.Authority);
}

/// <summary>The options by which a server joins a cluster.</summary>
internal sealed class ClusterOption
{
    private readonly Option<string?> _cluster = new("--cluster")
    {
        Description = "Join the cluster with this name. Its servers share one --database, and each has its own --data. Requires "
            + "--cert or --insecure.",
        HelpName = "NAME",
    };
    private readonly Option<string> _advertise = new("--advertise")
    {
        Description = "Address at which the other servers of the cluster reach this one.",
        HelpName = "IP",
        DefaultValueFactory = _ => $"{IPAddress.Loopback}",
    };
    private readonly Option<int> _silo = Port(
        "--silo-port", "Port for traffic between silos (Orleans server processes). Expose it only within the cluster.", 11111);
    private readonly Option<int> _gateway = Port(
        "--gateway-port", "Port of the Orleans gateway. Expose it only within the cluster.", 30000);
    private readonly Option<string?> _authority = new("--cluster-authority")
    {
        Description = "Certificate of the certificate authority that issues the servers' certificates. Without it, all servers of the "
            + "cluster must use the same --cert.",
        HelpName = "FILE",
    };

    public Option[] All => [_cluster, _advertise, _silo, _gateway, _authority];

    /// <summary>The server's place in a cluster, or null where none is named.</summary>
    /// <exception cref="InputException">Address or ports cannot be used.</exception>
    public ClusterPlace? Read(ParseResult parsed)
    {
        if (parsed.GetValue(_cluster) is not { } name)
        {
            return Array.Find(All, option => parsed.GetResult(option) is { Implicit: false }) is { } unused
                ? throw new InputException($"{unused.Name}: this option is for a server of a cluster; add --cluster NAME, or remove it.")
                : null;
        }

        var text = parsed.GetValue(_advertise);
        return IPAddress.TryParse(text, out var address)
            ? new(name, address, Checked(parsed, _silo), Checked(parsed, _gateway), parsed.GetValue(_authority))
            : throw new InputException($"--advertise: '{text}' is not an IP address.");
    }

    private static Option<int> Port(string name, string description, int usual) =>
        new(name) { Description = description, HelpName = "PORT", DefaultValueFactory = _ => usual };

    private static int Checked(ParseResult parsed, Option<int> option) => parsed.GetValue(option) is > 0 and <= 65535 and var port
        ? port
        : throw new InputException($"{option.Name}: expected a port from 1 to 65535.");
}
