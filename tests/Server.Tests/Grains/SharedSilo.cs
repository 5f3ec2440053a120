using Xunit;

namespace Starling.Server.Tests.Grains;

/// <summary>One silo for the tests of a class that neither stop nor reconfigure it.</summary>
public sealed class SharedSilo : IAsyncLifetime
{
    private readonly TempFolder _folder = new();

    internal TestSilo Silo { get; private set; } = null!;

    public async Task InitializeAsync() => Silo = await TestSilo.Start(_folder.Path);

    public async Task DisposeAsync()
    {
        await Silo.DisposeAsync();
        _folder.Dispose();
    }
}
