using Starling.Python;
using Starling.Python.Workers;

namespace Starling.Client.Tests.Routes;

/// <summary>The inputs of all experiments, and one server that accepts their code.</summary>
public sealed class RouteFixture : IAsyncLifetime
{
    private readonly ServedFolder _served = new()
    {
        Catalogue = Catalogue.BuiltIn with { CodeLoader = (path, code) => new PlugInWorkers(path, PlugInOrigin.Submission, code) },
    };

    internal RouteExperiments Experiments { get; } = new();

    /// <summary>The options with which a command uses the server.</summary>
    internal string[] ServerOptions => ["--server", _served.Url, "--token-file", _served.In("token")];

    public async Task InitializeAsync()
    {
        var (code, token, error) = await Captured.RunAsync("token", "create", "--role", "admin", "--data", _served.Data);
        Assert.True(code == ExitCode.Done, error);
        _served.Write("token", token);
        await _served.InitializeAsync();
    }

    public async Task DisposeAsync()
    {
        await _served.DisposeAsync();
        Experiments.Dispose();
    }
}
