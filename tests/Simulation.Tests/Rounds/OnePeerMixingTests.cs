namespace Starling.Simulation.Tests.Rounds;

/// <summary>Several mixings per round on a graph that changes with every mixing. Training happens in round 1 alone; then there is only mixing.</summary>
[Slow]
public sealed class OnePeerMixingTests
{
    [Fact]
    public void TwoMixingsPerRound_OfSixteenNodes_AgreeAfterTwoRounds()
    {
        using var folder = new TempFolder();
        var records = new Recorder().Run(Digits.In(folder.Path, "dfedavg", Mixing(16, 2)));

        Assert.True(records[0].ConsensusDistance > 1e-4);
        Assert.All(records.Skip(1), record => Assert.InRange(record.ConsensusDistance!.Value, 0, 1e-12));
    }

    [Long]
    [NumPyTheory(OnEveryPython = false)]
    [InlineData(16)]
    [InlineData(256)]
    public void OneToFiveMixingsPerRound_AreTheProductsThatNumPyForms(int nodes)
    {
        for (var mixings = 1; mixings <= 5; mixings++)
        {
            using var folder = new TempFolder();
            var recorder = new Recorder();
            recorder.Run(Digits.In(folder.Path, "dfedavg", [.. Mixing(nodes, mixings), "output.trajectory=true", "rounds=4"]));
            var script = $"""
                x = np.load('trajectory.npz')['params'].astype(float)
                n, q, powers = {nodes}, {mixings}, {(int)Math.Log2(nodes)}
                def w(number): return (np.eye(n) + np.roll(np.eye(n), 2 ** (number % powers), axis=1)) / 2
                for t in range(2, len(x) + 1):
                    y = x[t - 2]
                    for number in range((t - 1) * q, t * q): y = w(number) @ y
                    assert abs(x[t - 1] - y).max() < 1e-6, t
                    if t * q >= powers: assert abs(x[t - 1] - x[t - 1].mean(axis=0)).max() < 1e-6, t
                print('same')
                """;
            Assert.Equal("same", NumPy.Run(recorder.Directory, script));
        }
    }

    private static string[] Mixing(int nodes, int mixings) =>
    [
        $"data.clients={nodes}", "data.partition={ kind: iid }", "local.learning_rate_decay=1e-30", "topology={ kind: one-peer-exponential }",
        $"algorithm.gossip_steps={mixings}",
    ];
}
