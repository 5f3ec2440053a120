using System.Text;
using Starling.Python;
using Xunit;

namespace Starling.Server.Tests.External;

/// <summary>A PyTorch module with BatchNorm under every algorithm: what runs, and what is rejected.</summary>
public sealed class BufferTableTests : IDisposable
{
    private const int Clients = 2;

    private const string Head =
        """
        A PyTorch module with BatchNorm: what runs (yes) and what is rejected (-). The first four columns are in one process. The others use
        the first of these that runs, and yes means the hashes of one process. The last column is the key of the first rejection.


        """;

    private const string Net =
        """
        from torch import nn

        class Net(nn.Module):
            def __init__(self):
                super().__init__()
                self.fc1, self.bn, self.fc2 = nn.Linear(64, 4), nn.BatchNorm1d(4), nn.Linear(4, 10)

            def forward(self, x):
                hidden = self.bn(self.fc1(x.flatten(1))).tanh()
                return self.fc2(hidden), hidden
        """;

    private static readonly string[] _columns = ["averaged", "personal", "frozen", "FedBN", "two workers", "server", "external"];
    private static readonly string[] _models = ["", "buffers: { kind: personal }", "buffers: { kind: frozen }", "parts: { personal: 'bn*' }"];

    private readonly TempFolder _folder = new();
    private Catalogue _catalogue = Catalogue.BuiltIn;

    public void Dispose() => _folder.Dispose();

    [PyTorchFact(Timeout = 600_000, OnEveryPython = false)]
    public async Task EveryAlgorithm_RunsToTheSameHashesEverywhere_OrIsRejected()
    {
        await File.WriteAllTextAsync(_folder["net.py"], Net);
        using var program = new PythonProgram(_folder["net.py"]);
        _catalogue = program.AddTo(Catalogue.BuiltIn);
        await using var host = await FederationHost.Start(_folder["server"], catalogue: _catalogue);
        var table = new StringBuilder(Head).AppendLine(Line("", [.. _columns, "rejected"]));
        foreach (var entry in AlgorithmCatalogue.All)
            table.AppendLine(await LineOf(host, entry));

        Snapshot.Matches("buffers", table.ToString());
    }

    private static string Line(string name, IEnumerable<string> cells) =>
        $"{name,-20}{string.Concat(cells.Select(cell => $"{cell,-12}"))}".TrimEnd();

    // 17 samples in batches of 8 leave a last batch of one.
    private static string Text(AlgorithmEntry entry, string model) => string.Join(
        '\n', Digits.Of(entry.Name, rounds: 2).Split('\n').Select(line => line.Split(':')[0] switch
        {
            "data" => $"data: {{ source: digits, clients: {Clients}, partition: {{ kind: pool, samples: {(entry.NeedsSharedData ? 1438 : 17)} }} }}",
            "model" => $"model: {{ kind: Net, {model} }}",
            "participation" => entry.NeedsSingleUploads ? "devices: { kind: durations, seconds: [2, 3] }\nschedule: { kind: asynchronous }" : "",
            _ => line,
        })) + "\n";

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
            var model = setup.HasPersonalPart ? rounds.Models.PersonalModel(0)! : rounds.Models.Model;
            Assert.Equal(buffers.LastMovingRound == 0, buffers.In(model).SequenceEqual(buffers.In(setup.Start)));
        }

        return [.. hashes, ModelFiles.Hash(rounds.Models)];
    }

    private async Task<string> LineOf(FederationHost host, AlgorithmEntry entry)
    {
        var (cells, runs, rejected) = (new List<bool>(), new List<(string Yaml, string[] Hashes)>(), (string?)null);
        foreach (var yaml in _models.Select(model => Text(entry, model)))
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
            cells.Add(await Serves(host, ExternalDigits.Of(first, clients: Clients), hashes, Export(Load(first), entry.Name)));
        }

        return Line(entry.Name, [.. _columns.Select((_, i) => cells.ElementAtOrDefault(i) ? "yes" : "-"), rejected ?? ""]);
    }

    private string[] Export(RunSetup setup, string name) =>
        [.. Enumerable.Range(0, Clients).Select(client => ExternalDigits.Export(setup, client, Directory.CreateDirectory(_folder[name]).FullName))];

    private async Task<bool> Serves(FederationHost host, string yaml, string[] hashes, string[] files)
    {
        try
        {
            SubmissionRules.Check(Load(yaml).Experiment, ComputeTarget.Host);
        }
        catch (InputException)
        {
            return false;
        }

        var id = $"run-{Guid.NewGuid():N}";
        host.Store.Add(id, new(yaml, id, hashes.Length - 1, DateTimeOffset.UnixEpoch, []));
        await host.Service<IGrainFactory>().GetGrain<IExperimentGrain>(id).Touch();
        await Task.WhenAll(files.Select((path, client) => Task.Run(() =>
            new Joiner(new(host.Address, id, client, ExternalDigits.Read(path), _folder["states"]) { Catalogue = _catalogue })
                .Run(CancellationToken.None))));
        var status = await host.End(id);

        Assert.Equal((yaml, ExperimentPhase.Complete, hashes[^1]), (yaml, status.Phase, status.FinalHash));
        Assert.Equal(hashes[..^1], Enumerable.Range(1, hashes.Length - 1).Select(round => host.Store.Commit(id, round)!.Record.StateHash));
        return true;
    }
}
