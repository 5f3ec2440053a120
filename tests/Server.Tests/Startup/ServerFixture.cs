using Xunit;

namespace Starling.Server.Tests.Startup;

/// <summary>One server for the tests of a class.</summary>
public sealed class ServerFixture : IAsyncLifetime
{
    private readonly TempFolder _folder = new();

    internal RunningServer Running { get; private set; } = null!;

    internal CommitHold Commits { get; } = new(int.MaxValue);

    internal string Folder => _folder.Path;

    public async Task InitializeAsync() => Running = await RunningServer.Start(_folder.Path, Commits);

    public async Task DisposeAsync()
    {
        await Running.DisposeAsync();
        _folder.Dispose();
    }
}
