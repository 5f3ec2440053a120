using Xunit;

namespace Starling.Server.Tests.External;

/// <summary>One server for the tests of a class that neither stop nor reconfigure it.</summary>
public sealed class SharedHost : IAsyncLifetime
{
    private readonly TempFolder _folder = new();

    internal FederationHost Host { get; private set; } = null!;

    public async Task InitializeAsync() => Host = await FederationHost.Start(_folder.Path);

    public async Task DisposeAsync()
    {
        await Host.DisposeAsync();
        _folder.Dispose();
    }
}
