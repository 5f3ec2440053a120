namespace Starling.Algorithms.Tests.Federated;

[Slow]
public sealed class ProxSkipVipTests
{
    private static readonly Quadratic[] _clients = Quadratics.Heterogeneous();
    private static readonly Algorithms.Runtime.RuntimeSettings _settings = Hosts.Dense(Hosts.Steps(1, 0.1));

    [Fact]
    public void Probability1_IsAStepAlongTheMean() => Near.Equal(
        [new FederatedRun("dsgd", _settings, _clients).Full(30).X],
        [new FederatedRun("proxskip_vip", _settings, _clients, ("probability", 1.0)).Full(30).X]);

    [Theory]
    [InlineData(1)]
    [InlineData(0.9)]
    public void Controls_AddUpToZero_InEveryRound(double decay)
    {
        var settings = Hosts.Dense(Hosts.Steps(1, 0.1) with { LearningRateDecay = decay });
        new FederatedRun("proxskip_vip", settings, _clients, ("probability", 0.3)).Rounds(20, _ => [0, 1, 2, 3, 4, 5, 6, 7], run =>
        {
            var controls = Enumerable.Range(0, 8).Select(i => run.ClientVector(i, 1)).ToArray();
            Assert.All(controls[0], (_, j) => Assert.Equal(0, controls.Sum(h => (double)h[j]), 1e-4));
            Assert.Equal(run.Round > 1, controls[0].Any(h => Math.Abs(h) > 0.01));
        });
    }

    [Fact]
    public void Controls_OfEqualClients_StayZero()
    {
        var run = new FederatedRun("proxskip_vip", _settings, [_clients[0], _clients[0], _clients[0], _clients[0]], ("probability", 0.3)).Full(20);

        Assert.All(run.ClientVector(2, 1), h => Assert.Equal(0, h, 1e-5f));
    }

    [Fact]
    public void AReferencePoint_OfFullBatches_ChangesNothingButTheCoins()
    {
        // With q 1, coins u and u' take turns; p 1 makes them irrelevant.
        var (without, with) = (
            new FederatedRun("proxskip_vip", _settings, _clients, ("probability", 1.0)).Full(30),
            new FederatedRun("proxskip_vip", _settings, _clients, ("probability", 1.0), ("reference_probability", 0.3)).Full(30));

        Near.Equal([without.X], [with.X]);
        Assert.Equal(without.ClientState(0).Length + (2 * 4 * 20), with.ClientState(0).Length);
    }

    [Fact]
    public void ReferencePoints_TakeAwayTheNoiseOfBatches()
    {
        var settings = Hosts.Dense(new() { Steps = 1, BatchSize = 10, LearningRate = 0.02 });
        var optimum = Quadratics.Optimum(_clients);
        var without = new FederatedRun("proxskip_vip", settings, _clients, ("probability", 0.3)).Full(1500);
        var with = new FederatedRun("proxskip_vip", settings, _clients, ("probability", 0.3), ("reference_probability", 0.2)).Full(1500);

        Assert.True(Quadratics.Distance(with.X, optimum) < 1e-3);
        Assert.True(Quadratics.Distance(without.X, optimum) > 0.05);
    }
}
