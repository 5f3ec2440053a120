using System.Text;
using Xunit;

namespace Starling.Server.Tests.External;

/// <summary>Parts of a model under every algorithm: what runs, and what is refused.</summary>
[Slow]
public sealed class PartsTableTests : IDisposable
{
    private const int Clients = 2;
    private const string Compression = "compression: { up: { kind: top_k, fraction: 0.2, error_feedback: true }, down: { kind: qsgd } }";

    private const string Head =
        """
        Parts of a model: what runs (yes) and what is refused (-). The first five columns are in one process. The others are with the last
        of these that runs, and compressed where that runs; on a server and with external clients, yes is the hashes of one process.


        """;

    private static readonly string[] _columns = ["frozen", "adapters", "personal", "its steps", "together", "compressed", "server", "external"];

    private static readonly string[] _parts =
    [
        "frozen: 1", "adapters: { rank: 2 }", "personal: 1", "personal: 1, personal_steps: 2",
        "adapters: { rank: 2, on: '0.*' }, personal: 1, personal_steps: 2",
    ];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [Fact(Timeout = 600_000)]
    public async Task EveryAlgorithm_RunsToTheSameHashesEverywhere_OrIsRefused()
    {
        await using var host = await FederationHost.Start(_folder["server"]);
        var (entries, table) = (AlgorithmCatalogue.All, new StringBuilder(Head).AppendLine(Line("", _columns)));
        foreach (var some in entries.Chunk(4))
        {
            foreach (var line in await Task.WhenAll(some.Select(entry => Task.Run(() => LineOf(host, entry)))))
                table.AppendLine(line);
        }

        Snapshot.Matches("parts", table.ToString());
    }

    [Fact(Timeout = 120_000)]
    public async Task ClientsThatShareNothing_RunOnAServer()
    {
        await using var host = await FederationHost.Start(_folder["server"]);
        var yaml = Text(AlgorithmCatalogue.All.Named("fedavg"), "personal: '*'");

        Assert.True(await Serves(host, yaml, InProcess(yaml)!, []));
        yaml += "evaluation: { personalised: true, client_test_fraction: 0.2 }";
        Assert.True(await Serves(host, yaml, InProcess(yaml)!, []));
    }

    private static string Line(string name, IEnumerable<string> cells) => $"{name,-20}{string.Concat(cells.Select(cell => $"{cell,-12}"))}";

    private static string Text(AlgorithmEntry entry, string parts)
    {
        var model = entry.NeedsModel is { } kind ? $"{kind}, components: 2" : "mlp, hidden: [4]";
        var lines = Digits.Of(entry.Name, rounds: 2).Split('\n').Select(line => line.Split(':')[0] switch
        {
            "data" => $"data: {{ source: digits, clients: {Clients}, partition: {{ kind: pool, samples: {(entry.NeedsSharedData ? 1438 : 30)} }} }}",
            "model" => $"model: {{ kind: {model}, parts: {{ {parts} }} }}",
            "participation" => entry.NeedsSingleUploads ? "devices: { kind: durations, seconds: [2, 3] }\nschedule: { kind: asynchronous }" : "",
            _ => line,
        });
        return $"parallelism: 1\n{string.Join('\n', lines)}\n";
    }

    // Null where it is refused.
    private static RunSetup? Loaded(string yaml, bool forServer = false)
    {
        try
        {
            var setup = ExperimentSetup.Load(ExperimentFile.Parse(yaml, "test.yaml"), ComputeTarget.Host);
            if (forServer)
                SubmissionRules.Check(setup.Experiment, ComputeTarget.Host);
            return setup;
        }
        catch (InputException)
        {
            return null;
        }
    }

    // The hashes of all rounds, then that of the model; null where it is refused.
    private static string[]? InProcess(string yaml)
    {
        if (Loaded(yaml) is not { } setup)
            return null;
        var rounds = new RoundLoop(setup).Rounds;
        string[] hashes = [.. Enumerable.Range(1, setup.Experiment.Rounds).Select(round => rounds.Run(round, CancellationToken.None).StateHash)];
        if (setup.HasPersonalPart)
            Assert.Contains(Enumerable.Range(0, Clients), i => rounds.Models.PersonalModel(i)!.Values[^1] != rounds.Models.Model.Values[^1]);
        return [.. hashes, ModelFiles.Hash(rounds.Models)];
    }

    private async Task<string> LineOf(FederationHost host, AlgorithmEntry entry)
    {
        var (cells, yaml, hashes) = (new List<bool>(), Text(entry, _parts[0]), Array.Empty<string>());
        void Try(string text)
        {
            var found = InProcess(text);
            cells.Add(found is not null);
            (yaml, hashes) = found is null ? (yaml, hashes) : (text, found);
        }

        Array.ForEach(_parts, parts => Try(Text(entry, parts)));
        Try(entry.Compression == CompressionUse.Own ? yaml : yaml + Compression);
        cells.Add(await Serves(host, yaml, hashes, []));
        var files = cells[^1] ? ExternalDigits.Export(yaml, Directory.CreateDirectory(_folder[entry.Name]).FullName) : [];
        cells.Add(await Serves(host, ExternalDigits.Of(yaml, clients: Clients), hashes, files));
        return Line(entry.Name, cells.Select(runs => runs ? "yes" : "-"));
    }

    private async Task<bool> Serves(FederationHost host, string yaml, string[] hashes, string[] files)
    {
        if (Loaded(yaml, forServer: true) is null)
            return false;
        var id = host.Submit(yaml);
        await host.Service<IGrainFactory>().GetGrain<IExperimentGrain>(id).Touch();
        await Task.WhenAll(files.Select((path, client) =>
            Task.Run(() => new Joiner(new(host.Address, id, client, ExternalDigits.Read(path), _folder["states"])).Run(CancellationToken.None))));
        var status = await host.End(id);

        // The noise for real sites is secret, so it must differ from that of the simulation.
        var isSecret = files.Length > 0 && yaml.Contains("dp_fedavg");
        Assert.Equal((id, ExperimentPhase.Complete, !isSecret), (id, status.Phase, status.FinalHash == hashes[^1]));
        if (isSecret)
            return true;
        Assert.Equal(hashes[..^1], Enumerable.Range(1, hashes.Length - 1).Select(round => host.Store.Commit(id, round)!.Record.StateHash));
        return true;
    }
}
