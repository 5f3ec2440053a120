using System.Collections.Concurrent;
using Xunit;

namespace Starling.Server.Tests.Secure;

/// <summary>Clients that mask give the results and the bytes of simulated ones, which do not.</summary>
[Slow]
public sealed class SameHashTests : IDisposable
{
    private const string Section = "secure_aggregation: { max_samples: 1000 }\n";
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    // Side by side, since a server looks for new experiments once a second.
    [Long]
    [Fact(Timeout = 180_000)]
    public async Task ExternalClients_GiveTheHashAndTheBytesOfSimulatedOnes_WithEveryAllowedAlgorithm()
    {
        var fedavg = Digits.Of("fedavg", 3, Section);
        string[] files =
        [
            .. AlgorithmCatalogue.All.Where(entry => !entry.RulesOut(Trait.SecureSum) && entry is { NeedsLevels: false, NeedsFullParticipation: false })
                .Select(entry => Digits.Of(entry.Name, 3, Section)),
            fedavg.Replace("max_samples: 1000", "max_samples: 1000, bits: 16, range: 0.01"),
            fedavg + "compression: { down: { kind: top_k, fraction: 0.2 } }\n",
            fedavg.Replace("[16]", "[16], parts: { personal: 1 }"),
            fedavg.Replace("{ kind: uniform, count: 4 }", "{ kind: bernoulli, probability: 0.45 }").Replace("rounds: 3", "rounds: 8"),
        ];
        await using var host = await FederationHost.Start(_folder["server"]);
        var ids = Array.ConvertAll(files, yaml => host.Submit(ExternalDigits.Of(yaml)));

        await Task.WhenAll(files.Zip(ids, (yaml, id) => Join(host, id, yaml, 0)));

        Assert.True(files.Length > 20);
        Assert.All(files.Zip(ids), pair => AssertSame(host, pair.Second, pair.First));
        Assert.Contains(Records(host, ids[^1]), record => record.Participants == 0);
    }

    [Fact(Timeout = 120_000)]
    public async Task SimulatedClientsOnAServer_GiveTheFilesOfOneProcess()
    {
        var yaml = Digits.Of("scaffold", 8, "secure_aggregation: { drop_out: 0.1 }\n").Replace("count: 4", "count: 6");
        const string time = "devices: { kind: log-normal, per_sample: 1ms, sigma: 1 }\n";
        string[] files = [yaml, yaml + time, yaml + time + "schedule: { kind: rounds, wait_for: 5 }\n"];
        await using var host = await FederationHost.Start(_folder["server"]);

        foreach (var (file, id) in files.Zip(Array.ConvertAll(files, host.Submit)))
        {
            await host.End(id);
            AssertSame(host, id, file);
            var experiment = ExperimentFile.Parse(file, _folder["test.yaml"]);
            var run = new Simulator(TimeProvider.System).Run(experiment with { Output = experiment.Output with { Directory = _folder[id] } }, new Nobody(), default);
            var number = host.Store.RunFiles(id)!.Index().Single(stored => stored.Item.Name == "clients.csv").Index;
            Assert.Equal(
                File.ReadAllBytes(Path.Combine(run.Directory, "clients.csv")), host.Resources.Files.Read(id, Table.RunFile, number).SelectMany(piece => piece));
        }
    }

    [Fact(Timeout = 120_000)]
    public async Task SimulatedClientsBesideExternalOnes_AreAddedWithoutMasks()
    {
        // The server deals out all its samples, so the external clients bring some of the same.
        var mixed = Digits.Of("fedavg", 3, Section).Replace("participation: { kind: uniform, count: 4 }\n", "")
            .Replace("clients: 6", "clients: 3, external_clients: 3");
        await using var host = await FederationHost.Start(_folder["server"]);
        var (secure, plain) = (host.Submit(mixed), host.Submit(mixed.Replace(Section, "")));

        await Task.WhenAll(Join(host, secure, Digits.Of("fedavg"), 3), Join(host, plain, Digits.Of("fedavg"), 3));

        Assert.All(Records(host, secure), record => Assert.Equal(6, record.Participants));
        Assert.All(Records(host, secure).Zip(Records(host, plain)), pair => Assert.Equal(pair.Second.TestLoss!.Value, pair.First.TestLoss!.Value, 1e-4));
    }

    private static RoundRecord[] Records(FederationHost host, string id) =>
        [.. Enumerable.Range(1, host.Store.RoundsDone(id)).Select(round => host.Store.Commit(id, round)!.Record)];

    private static void AssertSame(FederationHost host, string id, string yaml)
    {
        var expected = Digits.InProcess(yaml);
        Assert.Equal((id, "", expected.FinalHash), (id, host.Store.Status(id).Message, host.Store.Status(id).FinalHash));
        Assert.Equal(expected.Records.Select(Counts), Records(host, id).Select(Counts));

        // External clients record real times, which a simulation without devices lacks.
        object Counts(RoundRecord record) => (
            record.Participants, record.BytesUp, record.BytesDown, host.Store.Commit(id, 1)!.Measured is null ? record.SimulatedSeconds : null,
            record.Extra?.GetValueOrDefault("cut"), record.Extra?.GetValueOrDefault("silent"));
    }

    private sealed class Nobody : IRunObserver
    {
        public void Started(RunSetup setup, string directory, int roundsDone)
        {
        }

        public void RoundFinished(RoundRecord record)
        {
        }
    }

    private async Task Join(FederationHost host, string id, string yaml, int first)
    {
        var (data, told) = (ExternalDigits.Export(yaml, Directory.CreateDirectory(_folder[id]).FullName), new ConcurrentQueue<string>());
        var joined = Task.WhenAll(data.Index().Skip(first).Select(client => Task.Run(() =>
            new Joiner(new(host.Address, id, client.Index, ExternalDigits.Read(client.Item), _folder["states"]) { Report = told.Enqueue }).Run(default))));
        await Task.WhenAny(joined.WaitAsync(TimeSpan.FromSeconds(110)));
        Assert.True(joined.IsCompleted, $"{id} is stuck.\n{string.Join('\n', host.Store.All().Select(Progress).Concat(told))}");
        var ends = await joined;
        Assert.True(Array.TrueForAll(ends, end => end.Reason == JoinEndReason.Complete), $"{id}: {ends[0]} {string.Join('\n', told)}");

        string Progress(string other) => $"{other}: {host.Store.RoundsDone(other)} rounds, {host.Store.Status(other).State}";
    }
}
