namespace Starling.Simulation.Tests.Rounds;

/// <summary>With <c>start: compressed</c>, EControl's first upload is two packets, which may both be dense.</summary>
public sealed class JoinedUploadTests
{
    [Theory]
    [InlineData("{ kind: none }")]
    [InlineData("{ kind: top_k, fraction: 0.5 }")]
    public void TwoDensePackets_AreReceivedAsTheirSum(string compressor)
    {
        using var folder = new TempFolder();

        var joined = new Recorder().Run(Digits.In(folder.Path, "econtrol", "algorithm.start=compressed", $"compression.up={compressor}"));
        var plain = new Recorder().Run(Digits.In(folder.Path, "dsgd"));

        // The second packet holds the half of the gradient that the first one lacks, or nothing.
        Assert.Equal(plain[0].TestLoss!.Value, joined[0].TestLoss!.Value, 1e-6);
        Assert.Equal(2 * plain[0].BytesUp, joined[0].BytesUp);
    }
}
