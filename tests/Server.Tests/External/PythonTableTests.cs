using System.Text;
using System.Text.RegularExpressions;
using Starling.Python;
using Xunit;

namespace Starling.Server.Tests.External;

/// <summary>A PyTorch module with BatchNorm, and a task, under every algorithm: what runs, and what is rejected.</summary>
public sealed class PythonTableTests : IDisposable
{
    private const int Clients = 2;

    private const string Head =
        """
        What runs (yes) and what is rejected (-). The columns before "two workers" are in one process. The others use the first of these
        that runs, and yes means the hashes of one process. The last column is the key of the first rejection.


        """;

    private const string Net =
        """
        import starling
        import torch
        from torch import nn

        class Net(nn.Module):
            def __init__(self):
                super().__init__()
                self.fc1, self.bn, self.fc2 = nn.Linear(64, 4), nn.BatchNorm1d(4), nn.Linear(4, 10)

            def forward(self, x):
                hidden = self.bn(self.fc1(x.flatten(1))).tanh()
                return self.fc2(hidden), hidden

        class Pool(starling.Task):
            def model(self):
                layers = nn.Embedding(9, 4).bfloat16().requires_grad_(False), nn.Dropout(0.1), nn.Linear(4, 4), nn.Linear(4, 3)
                return nn.ModuleList(layers)

            def data(self, train):
                return self.generate(train, 0)

            def generate(self, train, client):
                torch.manual_seed(2 * client + train)
                return [{"tokens": torch.randint(9, (2 + i % 4,)), "class": i % 3} for i in range(17 if train else 6)]

            def labels(self, data):
                return [sample["class"] for sample in data]

            def collate(self, samples):
                return nn.utils.rnn.pad_sequence([s["tokens"] for s in samples], True), torch.tensor(self.labels(samples))

            def outputs(self, model, batch):
                hidden = model[2](model[1](model[0](batch[0]).float()).mean(1)).tanh()
                return model[3](hidden), hidden

            def loss(self, model, batch):
                return nn.functional.cross_entropy(self.outputs(model, batch)[0], batch[1])

        class Sites(Pool):
            def data(self, train, client):
                return self.generate(train, client)
        """;

    private static readonly (string Column, string Keys)[] _buffers =
    [
        ("averaged", ""), ("personal", "buffers: { kind: personal }"), ("frozen", "buffers: { kind: frozen }"),
        ("FedBN", "parts: { personal: 'bn*' }"),
    ];

    private readonly TempFolder _folder = new();
    private Catalogue _catalogue = Catalogue.BuiltIn;

    public void Dispose() => _folder.Dispose();

    [Long]
    [PyTorchFact(Timeout = 600_000, OnEveryPython = false)]
    public Task WithBatchNorm_EveryAlgorithm_HasTheSameHashesEverywhere_OrIsRejected() => AssertTable("buffers", _buffers, isTask: false);

    [Long]
    [PyTorchFact(Timeout = 600_000, OnEveryPython = false)]
    public Task WithATask_EveryAlgorithm_HasTheSameHashesEverywhere_OrIsRejected() => AssertTable("tasks", [("task", "")], isTask: true);

    private static string Line(string name, IEnumerable<string> cells) =>
        $"{name,-20}{string.Concat(cells.Select(cell => $"{cell,-12}"))}".TrimEnd();

    // 17 samples in batches of 8 leave a last batch of one.
    private static string Text(AlgorithmEntry entry, string keys, bool isTask)
    {
        var (kind, data) = (isTask, entry.NeedsSharedData) switch
        {
            (true, false) => ("Sites", $"source: Sites, clients: {Clients}"),
            (true, true) => ("Pool", $"source: Pool, clients: {Clients}, partition: {{ kind: pool, samples: 17 }}"),
            (false, var all) => ("Net", $"source: digits, clients: {Clients}, partition: {{ kind: pool, samples: {(all ? 1438 : 17)} }}"),
        };
        return "evaluation: { every: 0 }\n" + string.Join('\n', Digits.Of(entry.Name, rounds: 2).Split('\n').Select(line => line.Split(':')[0] switch
        {
            "data" => $"data: {{ {data} }}",
            "model" => $"model: {{ kind: {kind}, cpu_backend: python, {keys} }}",
            "participation" => entry.NeedsSingleUploads ? "devices: { kind: durations, seconds: [2, 3] }\nschedule: { kind: asynchronous }" : "",
            _ => line,
        })) + "\n";
    }

    private async Task AssertTable(string name, (string Column, string Keys)[] variants, bool isTask)
    {
        await File.WriteAllTextAsync(_folder["net.py"], Net);
        using var program = new PythonPlugIn(_folder["net.py"]);
        _catalogue = program.AddTo(Catalogue.BuiltIn);
        await using var host = await FederationHost.Start(_folder["server"], catalogue: _catalogue);
        string[] columns = [.. variants.Select(variant => variant.Column), "two workers", "server", "external", "rejected"];
        var table = new StringBuilder(Head).AppendLine(Line("", columns));
        foreach (var entry in AlgorithmCatalogue.All)
            table.AppendLine(await LineOf(host, entry, [.. variants.Select(variant => Text(entry, variant.Keys, isTask))], isTask));

        Snapshot.Matches(name, table.ToString());
    }

    private RunSetup Load(string yaml, int threads = 1) =>
        ExperimentSetup.Load(ExperimentFile.Parse(yaml, "test.yaml", null, _catalogue) with { Parallelism = threads }, ComputeTarget.Host);

    // The hashes of all rounds, then that of the model.
    private static string[] Hashes(RunSetup setup)
    {
        var rounds = new RoundLoop(setup).Rounds;
        string[] hashes = [.. Enumerable.Range(1, setup.Experiment.Rounds).Select(round => rounds.Run(round, CancellationToken.None).StateHash)];
        var buffers = setup.Problem.Parts?.Layout.Buffers;
        if (buffers is not null)
        {
            var models = Enumerable.Range(0, Clients).Select(i => setup.HasPersonalPart ? rounds.Models.PersonalModel(i)! : rounds.Models.Model);
            var haveMoved = models.Any(model => !buffers.Read(model).SequenceEqual(buffers.Read(setup.Start)));
            Assert.True(haveMoved == buffers.LastMovingRound > 0, setup.File.Text);
        }

        return [.. hashes, ModelFiles.Hash(rounds.Models)];
    }

    private async Task<string> LineOf(FederationHost host, AlgorithmEntry entry, string[] texts, bool isTask)
    {
        var (cells, runs, rejected) = (new List<bool>(), new List<(string Yaml, string[] Hashes)>(), (string?)null);
        foreach (var yaml in texts)
        {
            try
            {
                runs.Add((yaml, Hashes(Load(yaml))));
                cells.Add(true);
            }
            catch (InputException e)
            {
                rejected ??= e.Faults[0].Split(": ").First(part => !part.StartsWith("test.yaml", StringComparison.Ordinal));
                cells.Add(false);
            }
        }

        if (runs is [var (first, hashes), ..])
        {
            Assert.Equal(hashes, Hashes(Load(first, threads: 2)));
            cells.AddRange(true, await Serves(host, first, hashes, []));
            var external = Regex.Replace(first, $"clients: {Clients}(, partition: {{[^}}]*}})?", $"clients: 0, external_clients: {Clients}");
            cells.Add(await Serves(host, external, hashes, [.. Enumerable.Range(0, Clients).Select(SamplesOf)]));

            Dataset SamplesOf(int client) => isTask
                ? Dataset.Empty(new(Features: 1, Classes: 0, Image: null))
                : ExternalDigits.Read(ExternalDigits.Export(Load(first), client, _folder.Path));
        }

        return Line(entry.Name, [.. Enumerable.Range(0, texts.Length + 3).Select(i => cells.ElementAtOrDefault(i) ? "yes" : "-"), rejected ?? ""]);
    }

    private async Task<bool> Serves(FederationHost host, string yaml, string[] hashes, Dataset[] external)
    {
        string resolved;
        try
        {
            var setup = Load(yaml);
            SubmissionRules.Check(setup.Experiment, ComputeTarget.Host);
            resolved = setup.File.Text;
        }
        catch (InputException)
        {
            return false;
        }

        var id = $"run-{Guid.NewGuid():N}";
        host.Store.Add(id, new(yaml, id, hashes.Length - 1, DateTimeOffset.UnixEpoch, []) { Resolved = resolved });
        await host.Service<IGrainFactory>().GetGrain<IExperimentGrain>(id).Touch();
        await Task.WhenAll(external.Select((samples, client) => Task.Run(() =>
            new Joiner(new(host.Address, id, client, samples, _folder["states"]) { Catalogue = _catalogue })
                .Run(CancellationToken.None))));
        var status = await host.End(id);

        // The noise for real sites is secret, so it must differ from that of the simulation.
        var isSecret = external.Length > 0 && yaml.Contains("dp_fedavg");
        Assert.Equal((yaml, ExperimentPhase.Complete, !isSecret), (yaml, status.Phase, status.FinalHash == hashes[^1]));
        if (isSecret)
            return true;
        Assert.Equal(hashes[..^1], Enumerable.Range(1, hashes.Length - 1).Select(round => host.Store.Commit(id, round)!.Record.StateHash));
        return true;
    }
}
