using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Grains;

[Slow]
public sealed class RestartTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    // Versions before the list of active experiments have left none.
    [Theory]
    [InlineData("fedspeed", true)]
    [InlineData("dfedsam", false)]
    public async Task AnExperiment_GoesOnByItselfAfterARestart(string algorithm, bool isListed)
    {
        var yaml = Digits.Of(algorithm, rounds: 40);
        var expected = Digits.InProcess(yaml);
        string id;
        int before;
        await using (var silo = await TestSilo.Start(_folder.Path, new CommitHold(3).AddToSilo))
        {
            id = silo.Submit(yaml);
            before = await silo.Reach(id, 3);
        }

        if (!isListed)
            Directory.Delete(Path.Combine(_folder.Path, "experiments", ".active"), recursive: true);
        await using var again = await TestSilo.Start(_folder.Path);
        var status = await again.End(id);

        Assert.Equal(3, before);
        Assert.Equal((ExperimentPhase.Complete, expected.FinalHash), (status.Phase, status.FinalHash));
    }

    [Fact]
    public async Task OnlyExperimentsThatAreNotOver_AreLookedAtAgainAndAgain()
    {
        var reads = new StatusReads(new FileRecordStore(Path.Combine(_folder.Path, "experiments")));
        await using var silo = await TestSilo.Start(_folder.Path, silo => silo.Services.AddSingleton<IRecordStore>(reads));
        var over = silo.Submit(Digits.Of("fedavg", rounds: 1));
        await silo.End(over);
        await Wait.Until(() => silo.Store.Active().Count == 0, "no experiment is active");
        var running = silo.Submit(Digits.Of("fedavg", rounds: 100_000));
        await silo.Reach(running, 1);
        var (ofOver, ofRunning) = (reads.Of(over), reads.Of(running));

        // The supervisor looks once a second.
        await Wait.Until(() => reads.Of(running) >= ofRunning + 2, "the running one is looked at twice");

        Assert.Equal(ofOver, reads.Of(over));
        Assert.True(await silo.Grains.GetGrain<IExperimentGrain>(running).Cancel());
        Assert.Empty(silo.Store.Active());
        Assert.True(await silo.Grains.GetGrain<IExperimentGrain>(running).Resume());
        Assert.Equal([running], silo.Store.Active());
        await silo.Grains.GetGrain<IExperimentGrain>(running).Cancel();
    }

    [Fact]
    public async Task AnExperimentOfAnotherProgram_WaitsForIt_UnlessItUsesNothingFromIt()
    {
        await using var silo = await TestSilo.Start(_folder.Path);
        var builtIn = new Submission(Digits.Of("fedavg", rounds: 1), "other", 1, DateTimeOffset.UnixEpoch, []) { Program = "abc" };
        silo.Store.Add("built-in-0", builtIn);
        silo.Store.Add("other-0", builtIn with { Text = builtIn.Text.Replace("{ kind: mlp, hidden: [16] }", "{ kind: Net }") });

        var aggregator = silo.Grains.GetGrain<IAggregatorGrain>("other-0");
        await Wait.Until(aggregator.Waiting, text => text.Contains("the plug-in with SHA-256 abc"), "the status names the plug-in");

        Assert.True(silo.Store.Status("other-0").IsActive);
        Assert.Equal(ExperimentPhase.Complete, (await silo.End("built-in-0")).Phase);
    }

    /// <summary>Counts how often the status of an experiment is read.</summary>
    private sealed class StatusReads(IRecordStore rows) : ForwardingRows(rows)
    {
        private readonly ConcurrentDictionary<string, int> _reads = [];

        public int Of(string experiment) => _reads.GetValueOrDefault(experiment);

        public override WireBuffer? Read(RecordKey key)
        {
            if (key.Table == Table.Status)
                _reads.AddOrUpdate(key.Experiment, 1, (_, count) => count + 1);
            return base.Read(key);
        }
    }

    [Long]
    [Theory]
    [InlineData("fedspeed", "server")]
    [InlineData("fedspeed", "client")]
    [InlineData("dfedsam", "client")]
    public async Task ADamagedState_IsFoundAndAnEarlierRoundTakenUp(string algorithm, string table)
    {
        var yaml = Digits.Of(algorithm, rounds: 40);
        var expected = Digits.InProcess(yaml);
        string id;
        await using (var silo = await TestSilo.Start(_folder.Path, new CommitHold(5).AddToSilo))
        {
            id = silo.Submit(yaml);
            await silo.Reach(id, 5);
        }

        var newest = new DirectoryInfo(Path.Combine(_folder.Path, "experiments", id, table)).GetFiles($"{5:D9}.row", SearchOption.AllDirectories);
        Assert.NotEmpty(newest);
        foreach (var file in newest)
            Damage(file);
        await using var again = await TestSilo.Start(_folder.Path);
        var status = await again.End(id);

        Assert.Contains("Rolled back from round 5 to round 4.", status.Message);
        Assert.Equal((ExperimentPhase.Complete, expected.FinalHash), (status.Phase, status.FinalHash));
    }

    [Theory]
    [InlineData("status")]
    [InlineData("submission")]
    public async Task ADamagedExperiment_DoesNotKeepTheOthers(string table)
    {
        var yaml = Digits.Of("fedavg", rounds: 40);
        string damaged, other;
        await using (var silo = await TestSilo.Start(_folder.Path, new CommitHold(1).AddToSilo))
        {
            (damaged, other) = (silo.Submit(yaml), silo.Submit(yaml));
            await silo.Reach(damaged, 1);
        }

        Damage(new(Path.Combine(_folder.Path, "experiments", damaged, table, "0", $"{0:D9}.row")));
        Directory.CreateDirectory(Path.Combine(_folder.Path, "experiments", "no experiment"));
        await using var again = await TestSilo.Start(_folder.Path);
        var (status, end) = (await again.End(damaged), await again.End(other));

        Assert.Equal(ExperimentPhase.Failed, status.Phase);
        Assert.Contains($"The {table} record of experiment {damaged}", status.Message, StringComparison.OrdinalIgnoreCase);
        Assert.Equal((ExperimentPhase.Complete, Digits.InProcess(yaml).FinalHash), (end.Phase, end.FinalHash));
        if (table == "submission")
            return;
        Assert.True(await again.Grains.GetGrain<IExperimentGrain>(damaged).Resume());
        Assert.Equal(end, await again.End(damaged));
    }

    private static void Damage(FileInfo file)
    {
        using var content = file.Open(FileMode.Open, FileAccess.ReadWrite);
        content.Position = content.Length - 3;
        var value = content.ReadByte();
        content.Position = content.Length - 3;
        content.WriteByte((byte)(value ^ 0x40));
    }
}
