namespace Starling.Client.Tests;

public sealed class TopologyTests
{
    [Theory]
    [InlineData("ring", "0.05075")]
    [InlineData("torus", "0.4")]
    [InlineData("exponential", "0.4")]
    [InlineData("complete", "1")]
    public async Task Topology_OfSixteenNodes_HasTheKnownSpectralGap(string kind, string gap)
    {
        var (code, output, _) = await Captured.RunAsync("topology", kind, "--nodes", "16");

        Assert.Equal(ExitCode.Done, code);
        Assert.Contains($"spectral gap  {gap}\n", output);
    }

    [Theory]
    [InlineData("1000", "0.99998684", "1.316e-5")]
    [InlineData("300", "0.9999", "0.0001462")]
    public async Task Topology_OfALongRing_ShowsItsSmallGap(string nodes, string lambda, string gap)
    {
        var (_, output, _) = await Captured.RunAsync("topology", "ring", "--nodes", nodes);

        Assert.Contains($"lambda        {lambda}\nspectral gap  {gap}\n", output);
    }

    [Fact]
    public async Task Topology_OfOnePeer_IsExactOverACycle()
    {
        var (_, output, _) = await Captured.RunAsync("topology", "one-peer-exponential", "--nodes", "16");

        Assert.Contains("over a cycle  lambda 0 in 4 mixing steps\n", output);
    }

    [Theory]
    [InlineData("rng", "error: topology: kind: 'rng' is unknown (did you mean ring?); ")]
    [InlineData("random-regular", "error: topology: degree: missing; ")]
    public async Task Topology_ThatIsWrong_IsBadInput(string kind, string fault)
    {
        var (code, _, error) = await Captured.RunAsync("topology", kind, "--nodes", "16");

        Assert.Equal(ExitCode.BadInput, code);
        Assert.StartsWith(fault, error);
    }
}
