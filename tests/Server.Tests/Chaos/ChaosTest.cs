using System.Collections.Concurrent;
using Xunit;
using Xunit.Abstractions;

namespace Starling.Server.Tests.Chaos;

/// <summary>Experiments on a server that is a process of its own end in the hashes of undisturbed runs, whatever happens to it.</summary>
/// <remarks>xUnit runs the tests of one class in series, so these long tests are in three.</remarks>
public abstract class ChaosTest(ITestOutputHelper output)
{
    private static readonly ConcurrentDictionary<string, string> _hashes = [];

    // A server commits some hundred rounds a second, but few between two kills: the last disturbance must find experiments that still run.
    protected static IReadOnlyList<string> LongExperiments { get; } = SixExperiments.Of(rounds: 250);

    protected static IReadOnlyList<string> Experiments { get; } = SixExperiments.Of(rounds: 120);

    protected async Task AssertSame(ChaosPlan plan)
    {
        var expected = plan.Experiments.Select(text => (ExperimentPhase.Complete, (string?)_hashes.GetOrAdd(text, Undisturbed.FinalHash))).ToArray();

        var result = await new ChaosRun(plan, output.WriteLine).Run();

        Assert.Equal(plan.Disturbances, result.Disturbances);
        Assert.Equal(expected, result.Ends.Select(end => (end.Phase, end.FinalHash)));
        Assert.Empty(result.CommittedTwice);
        if (plan.WithClients)
            Assert.Equal(expected.Select(end => end.Item2), result.Clients);
        if (plan.FullDisks + plan.DatabaseStops + (plan.Silos == 1 ? plan.NetworkCuts : 0) > 0)
            Assert.Contains(" is paused: ", result.Logs, StringComparison.Ordinal);
        if (plan.Partitions > 0)
            Assert.Contains(" cannot reach ", result.Logs, StringComparison.Ordinal);
        if (plan.WithBackup)
            Assert.Equal(expected, result.RestoredEnds!.Select(end => (end.Phase, end.FinalHash)));
    }
}
