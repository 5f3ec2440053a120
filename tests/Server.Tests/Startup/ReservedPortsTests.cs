using Xunit;

namespace Starling.Server.Tests.Startup;

public sealed class ReservedPortsTests
{
    // The system chooses at random among about 7,000 ports, so 400 released ones would contain a duplicate.
    [LinuxFact]
    public void AReservedPort_IsNotGivenOutAgain()
    {
        using var ports = new ReservedPorts();

        Assert.Distinct(Enumerable.Range(0, 400).Select(_ => ports.Reserve()).ToArray());
    }
}
