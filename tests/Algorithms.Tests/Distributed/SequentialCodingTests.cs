namespace Starling.Algorithms.Tests.Distributed;

public sealed class SequentialCodingTests
{
    private const int Workers = 6, Rounds = 30;

    private static readonly Quadratic _all = Quadratics.Heterogeneous(clients: 1, samples: 131)[0];

    // Stragglers come in bursts, as the code expects, and no more of them than it tolerates.
    [Theory]
    [InlineData("sr", 2, 3, 4)]
    [InlineData("sr", 1, 3, 2)]
    [InlineData("m", 2, 3, 2)]
    [InlineData("m", 3, 4, 1)]
    [InlineData("m", 1, 1, 2)]
    public void ExpectedStragglers_LeaveEachModelItsGradientDescent(string scheme, int burst, int window, int distinct)
    {
        var delay = scheme == "sr" ? burst : window - 2 + burst;
        var run = Run(scheme, burst, window, distinct).Rounds(Rounds, round =>
        {
            // Every window + burst rounds, the next workers straggle together for a whole burst.
            var (turn, place) = Math.DivRem(round, window + burst);
            return [.. Enumerable.Range(0, Workers).Where(w => place >= burst || (w + turn) % Workers >= distinct)];
        });

        Assert.All(run.X.Zip(Descent(job => job % (delay + 1) == (Rounds - 1 - delay) % (delay + 1), Rounds - delay)), pair =>
            Assert.Equal(pair.Second, pair.First, 1e-5f));
    }

    [Fact]
    public void AJobThatCannotBeDecoded_LeavesItsModel()
    {
        // In rounds 5 and 6 nobody replies: job 4, from 0, has neither its first nor its second chance.
        var run = Run("sr", 1, 3, 2).Rounds(Rounds, round => round is 5 or 6 ? [] : [.. Enumerable.Range(0, Workers)]);

        Assert.All(run.X.Zip(Descent(job => job % 2 == 0 && job != 4, Rounds - 1)), pair => Assert.Equal(pair.Second, pair.First, 1e-5f));
    }

    [Theory]
    [InlineData("sr", 2, 4, 1, "algorithm.window: scheme sr needs a window that is a multiple of burst plus 1; use 5.")]
    [InlineData("m", 3, 2, 1, "algorithm.window: a window of 2 rounds is too short for the burst; use at least 3.")]
    [InlineData("m", 1, 2, 6, "algorithm.distinct: 6 stragglers are too many for 6 workers; use fewer.")]
    public void WhatNoCodeTolerates_IsRefused(string scheme, int burst, int window, int distinct, string message) =>
        Assert.Equal(message, Assert.Throws<InputException>(() => Run(scheme, burst, window, distinct)).Message);

    [Fact]
    public void AMessageWithResultsOfOtherWorkers_IsRefused() => Assert.Throws<CodecException>(() =>
        new SequentialCoding(new RepeatingScheme(new CyclicCode(Workers, 1), burst: 1))
            .Contribute(new(0, 1, 1, 1, new([Vector.Of(1), Vector.Of(2)])), null!));

    private static FederatedRun Run(string scheme, int burst, int window, int distinct)
    {
        var settings = Hosts.Dense(Hosts.Steps(1, 0.1) with { LearningRateDecay = 0.97 });
        var problem = new Problem(Vector.Zeros(_all.Dim), new ParameterLayout().Add("w", _all.Dim), Workers, Survey.None);
        return new(
            Hosts.Federated("sequential_coding", settings, ("scheme", scheme), ("burst", burst), ("window", window), ("distinct", distinct)),
            settings, [.. Enumerable.Repeat(_all, Workers)], problem);
    }

    // Full gradient descent with the rates of some jobs, from 0, of which there are so many.
    private static float[] Descent(Func<int, bool> takes, int jobs)
    {
        var (x, g) = (Vector.Zeros(_all.Dim), Vector.Zeros(_all.Dim));
        foreach (var job in Enumerable.Range(0, jobs).Where(takes))
        {
            _all.Gradient(x, Batch.Full(_all.SampleCount), g);
            x.Add(-0.1 * Math.Pow(0.97, job), g);
        }

        return x.ToArray();
    }
}
