using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Rounds;

[Slow]
public sealed class CrashGuardTests
{
    private static readonly string _small = RecoveryServer.Describe("fedavg");
    private static readonly string _nodes = RecoveryServer.Describe("dfedsam");
    private static readonly string _ring = Digits.Of("dfedsam", rounds: 6)
        .Replace("clients: 6, partition: { kind: dirichlet, alpha: 0.5 }", "clients: 32");

    [Fact]
    public async Task TwoFaultySuspects_Fail_AndNeverRunDuringTheTrialOfAHealthyOne()
    {
        await using var server = new CrashingSilo { Crashes = (id, round) => (id, round) is ("a", 1) or ("b", 2) };
        foreach (var id in (string[])["a", "b", "c"])
            server.Add(id, _nodes, CrashingSilo.Suspect);

        await server.Start();
        await server.RunToEnd();

        Assert.Equal(["a", "b", "b", "b"], server.History.Select(crash => crash.Id));
        Assert.Equal(["a", "", "", "b"], server.History.Select(crash => string.Concat(crash.Alone)));
        Assert.Contains("crashed 3 times in round 1,", server.Store.Status("a").Message);
        Assert.Contains("crashed 3 times in round 2,", server.Store.Status("b").Message);
        Assert.Equal(Digits.InProcess(_nodes).FinalHash, server.Store.Status("c").FinalHash);
    }

    [Fact]
    public async Task ARingThatCrashesThreeTimesInARound_RepeatsOnlyThatRound_Fails_AndResumes()
    {
        await using var server = new CrashingSilo { Crashes = (_, round) => round == 4 };
        await server.Start();

        server.Add("ring", _ring);
        await server.RunToEnd();

        Assert.Equal([0, 3, 3], server.History.Select(crash => crash.Committed));
        Assert.Equal(ExperimentPhase.Failed, server.Store.Status("ring").Phase);
        Assert.Contains("may be healthy: run `starling resume ring ", server.Store.Status("ring").Message);
        server.Crashes = (_, _) => false;
        Assert.True(await server.Silo.Grains.GetGrain<IExperimentGrain>("ring").Resume());
        Assert.Equal(Digits.InProcess(_ring).FinalHash, (await server.Silo.End("ring")).FinalHash);
    }

    [Fact]
    public async Task ARingThatFinishesARoundBetweenKills_NeverFails_EvenIfItOnlyRecomputesIt()
    {
        int[] kills = [5, 2, 3, 4];
        await using var server = new CrashingSilo();
        server.Crashes = (_, round) => round == kills.ElementAtOrDefault(server.History.Count);
        await server.Start();

        server.Add("ring", _ring);
        await server.RunToEnd();

        Assert.Equal([0, 1, 2, 3], server.History.Select(crash => crash.Committed));
        Assert.Equal(Digits.InProcess(_ring).FinalHash, server.Store.Status("ring").FinalHash);
    }

    [Long]
    [Fact]
    public async Task SuspectsThatWaitForSitesOrCode_KeepTheirCounts_AndBlockNobody()
    {
        var external = RecoveryServer.DescribeExternal("fedavg");
        var suspended = CrashingSilo.Suspect with { Count = 2, Trial = TrialStage.Suspended };
        await using var server = new CrashingSilo();
        server.Add("code", _small, CrashingSilo.Suspect, program: "missing.py");
        server.Add("sites", external, suspended);
        server.Add("sites-too", external, suspended);
        server.Add("healthy", _small);

        await server.Start();

        Assert.Equal(ExperimentPhase.Complete, (await server.Silo.End("healthy")).Phase);
        await Wait.Until(() => server.Store.ReadLosses("sites") is { Trial: TrialStage.Suspended, Silo: null }, "a loss would not count");
        string[] waiting = ["code", "sites", "sites-too"];
        Assert.Equal([2, 3, 3], waiting.Select(id => server.Store.ReadLosses(id).Count));
        Assert.All(waiting, id => Assert.True(server.Store.Status(id).IsActive));
    }

    [Fact]
    public async Task ALongRound_BlocksTheOthersForFiveMinutes_AndAnOrderlyStopIsNoLoss()
    {
        await using var server = new CrashingSilo();
        server.Calls.Drops = call => call.Result?.At.Experiment == "long";
        server.Add("long", _nodes, CrashingSilo.Suspect);
        server.Add("healthy", _small);
        await server.Start(UseNodeGrains);
        await server.WaitForMessage("healthy", "experiment long is running alone");
        await Wait.Until(() => server.Store.ReadLosses("long").Silo == server.Silo.Resources.Cluster.Here, "the trial begins");

        server.Clock.Advance(seconds: 301);

        Assert.Equal(ExperimentPhase.Complete, (await server.Silo.End("healthy")).Phase);
        await server.Silo.DisposeAsync();
        await Wait.Until(() => server.Store.ReadLosses("long").Silo is null, "the stop is recorded");
        await server.Start(UseNodeGrains);
        var losses = server.Store.ReadLosses("long");
        Assert.Equal((2, TrialStage.Suspended), (losses.Count, losses.Trial));
        Assert.Equal(TrialStage.Unlimited, losses.AddLoss(1).Trial);
        Assert.Equal(TrialStage.Failed, losses.AddLoss(1).AddLoss(1).Trial);
    }

    [Fact]
    public async Task ATrial_InterruptsTheOtherExperimentsOfItsSilo()
    {
        await using var server = new CrashingSilo();
        var begin = new TaskCompletionSource();
        server.Calls.Drops = call => call.Result is not null;
        server.Add("running", _nodes);
        server.Add("suspect", _nodes, LossRecord.Empty.AddLoss(1) with { Count = 2, Trial = TrialStage.Suspended });
        await server.Start(UseNodeGrains);
        await Wait.Until(() => server.Calls.Calls.DistinctBy(call => call.Order?.At.Experiment).Count() == 3, "both are in round 1");
        var suspect = server.Silo.Grains.GetGrain<IAggregatorGrain>("suspect");

        // The suspect loads its run again, and finds that it has lost another silo.
        server.Calls.Before = call => call.Method == "MayContinue" ? begin.Task : Task.CompletedTask;
        await suspect.YieldToSuspect();
        server.Store.SetLosses("suspect", server.Store.ReadLosses("suspect") with { Silo = CrashingSilo.Suspect.Silo });
        begin.SetResult();

        await server.WaitForMessage("running", "experiment suspect is running alone");
        server.Calls.Drops = _ => false;
        await server.RunToEnd();
        Assert.Equal([Digits.InProcess(_nodes).FinalHash], server.Store.All().Select(id => server.Store.Status(id).FinalHash).Distinct());
    }

    // A test can hold a round open by dropping the results of grains.
    private static void UseNodeGrains(ISiloBuilder silo) =>
        silo.Services.AddSingleton(new ExecutionOptions(UsesClientGrains: false) { UsesNodeGrains = true });
}
