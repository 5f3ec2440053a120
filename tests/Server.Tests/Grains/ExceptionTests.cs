using Xunit;

namespace Starling.Server.Tests.Grains;

public sealed class ExceptionTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact(Timeout = 60_000)]
    public async Task AnExceptionOfStarling_ReachesTheCallerOfAGrainAsItself()
    {
        await using var silo = await TestSilo.Start(_folder.Path);
        var address = silo.Of<ILocalSiloDetails>().SiloAddress.ToParsableString();
        var missing = new StoredReply(address, new("nowhere", 0, 1, RemoteWork.Local, 0), 4);

        await Assert.ThrowsAsync<CodecException>(() => silo.Grains.GetGrain<IGatewayGrain>(address).Read(missing));
    }
}
