using System.Text.Json;

namespace Starling.Simulation.Tests.Reference;

/// <summary>Runs beside federated.py, which trains in float64 NumPy: FedNova, Ditto, every aggregator and every attack, over 30 rounds.</summary>
[Slow]
public sealed class ReferenceTests : IDisposable
{
    private const int Rounds = 30, Clients = 8;
    private const string Everybody = "{ kind: full }";

    private readonly TempFolder _folder = new();

    private static string Trace { get; } = Path.Combine(GoldenCase.Root, "p1-fedavg-uniform-trace/trace.npz");

    public void Dispose() => _folder.Dispose();

    [Long]
    [NumPyTheory(OnEveryPython = false)]
    [InlineData("{ kind: median }")]
    [InlineData("{ kind: trimmed_mean, trim: 0.3 }")]
    [InlineData("{ kind: krum, attackers: 2 }", false)]
    [InlineData("{ kind: multi_krum, attackers: 2, select: 4 }", false)]
    [InlineData("{ kind: geometric_median }")]
    [InlineData("{ kind: centred_clipping, radius: 0.3 }")]
    [InlineData("{ kind: median, bucketing: 2 }")]
    public void Aggregators(string aggregation, bool withTrace = true)
    {
        foreach (var data in (string[])["p1", "p3"])
            AssertNear(data, "{ name: fedavg, weighting: uniform }", withTrace, aggregation, attack: "{ kind: sign_flip, clients: [0], scale: 2.0 }");
    }

    [NumPyTheory(OnEveryPython = false)]
    [InlineData("{ kind: label_flip, count: 2 }")]
    [InlineData("{ kind: sign_flip, count: 2, scale: 0.7 }")]
    [InlineData("{ kind: noise, count: 2, sigma: 0.01 }")]
    [InlineData("{ kind: alie, count: 2, z: 0.5 }")]
    [InlineData("{ kind: ipm, count: 2 }")]
    public void Attacks(string attack)
    {
        foreach (var data in attack.Contains("label") ? (string[])["p1"] : ["p1", "p3"])
            AssertNear(data, "{ name: fedavg, weighting: uniform }", withTrace: true, attack: attack);
    }

    [NumPyTheory(OnEveryPython = false)]
    [InlineData("p1")]
    [InlineData("p3")]
    public void Ditto(string data) => AssertNear(
        data, $"{{ name: ditto, lambda: 0.5, personal_steps: 3, personal_learning_rate: {(data == "p1" ? 0.2 : 0.01)} }}", withTrace: true);

    [NumPyTheory(OnEveryPython = false)]
    [InlineData("p1", 0.0)]
    [InlineData("p1", 0.9)]
    [InlineData("p3", 0.5)]
    public void FedNova(string data, double momentum) =>
        AssertNear(data, "{ name: fednova }", withTrace: true, momentum: momentum, batch: data == "p1" ? 60 : 25);

    private void AssertNear(
        string data, string algorithm, bool withTrace, string aggregation = "null", string attack = "null", double momentum = 0, int? batch = null)
    {
        var rate = data == "p1" ? 0.3 : 0.01;
        var start = Path.Combine(GoldenCase.Root, data == "p1" ? "p1-pfedme-full" : "p3-pfedme-beta2-mu0-full", "init.npz");
        var experiment = ExperimentFile.Parse($$"""
            seed: 5
            rounds: {{Rounds}}
            device: cpu
            data: { source: federated-npz, path: {{GoldenCase.Root}}/data/{{data}}.npz }
            model: { kind: linear{{(data == "p1" ? "" : ", bias: false, loss: half_squared_error")}}, init: { path: {{start}} } }
            local: { {{(batch is null ? "steps: 2" : "epochs: 1")}}, batch_size: {{batch?.ToString() ?? "full"}}, learning_rate: {{rate / (batch is null ? 1 : 10)}}, momentum: {{momentum}} }
            algorithm: {{algorithm}}
            participation: {{(withTrace ? $"{{ kind: trace, path: {Trace} }}" : Everybody)}}
            aggregation: {{aggregation}}
            evaluation: { personalised: false }
            attack: {{attack.Replace("count: 2", "clients: [0, 1]")}}
            output: { directory: {{_folder.Path}}, trajectory: true, state: {{(algorithm.Contains("ditto") ? "true" : "false")}} }
            """, Path.Combine(_folder.Path, "case.yaml"));
        var recorder = new Recorder();
        recorder.Run(experiment);
        var setup = ExperimentSetup.Load(experiment);
        var file = Path.Combine(_folder.Path, "case.json");
        File.WriteAllText(file, JsonSerializer.Serialize(new Dictionary<string, object?>(Drawn(setup, experiment.Attack?.Kind == "noise", batch is not null))
        {
            ["data"] = $"{GoldenCase.Root}/data/{data}.npz",
            ["init"] = start,
            ["classes"] = data == "p1" ? 10 : 0,
            ["rate"] = setup.Local.LearningRate,
            ["steps"] = 2,
            ["trace"] = withTrace ? Trace : null,
            ["algorithm"] = Of(experiment.Algorithm.Options, ("name", experiment.Algorithm.Name), ("momentum", momentum)),
            ["aggregation"] = experiment.Aggregation is { } a ? Of(a.Options, ("kind", a.Kind), ("bucketing", a.Bucketing)) : null,
            ["attack"] = experiment.Attack is { } b ? Of(b.Options, ("kind", b.Kind), ("count", b.Clients!.Count)) : null,
        }));

        var reference = Path.Combine(SourceTree.Root, "tests/Simulation.Tests/Reference");
        var worst = double.Parse(NumPy.Run(_folder.Path, $"""
            import json, sys
            sys.path.insert(0, "{reference}")
            sys.dont_write_bytecode = True
            import federated
            print(federated.difference("{recorder.Directory}", json.load(open("{file}"))))
            """), System.Globalization.CultureInfo.InvariantCulture);
        Assert.InRange(worst, 0, 1e-5);
    }

    // What the seed decides: a permutation for each round, and for each client noise or batches.
    private static Dictionary<string, object?> Drawn(RunSetup setup, bool noise, bool batches)
    {
        var rounds = Enumerable.Range(1, Rounds).ToArray();
        var drawn = new Dictionary<string, object?>
        {
            ["order"] = rounds.Select(t => new RandomKey(setup.Seed, t).Stream(Purpose.Bucketing)
                .NextPermutation(setup.Participation.Participants(t).Length)),
        };
        if (noise)
            drawn["noise"] = rounds.Select(t => OfClients(t, (key, _) => Normal(key.Stream(Purpose.Attack), setup.Problem.Layout.Dim)));
        if (batches)
            drawn["batches"] = rounds.Select(t => OfClients(t, (key, client) => Batches(setup, t, key, setup.Data.Partition.Count(client))));
        return drawn;

        T[] OfClients<T>(int round, Func<RandomKey, int, T> draw) =>
            [.. Enumerable.Range(0, Clients).Select(client => draw(new(setup.Seed, round, 0, client), client))];
    }

    private static float[] Normal(RandomStream random, int count) => [.. Enumerable.Range(0, count).Select(_ => (float)random.NextNormal())];

    private static int[][] Batches(RunSetup setup, int round, RandomKey key, int samples)
    {
        var batches = new List<int[]>();
        foreach (var batch in new BatchSequence(new LocalContext(round, setup.Problem, key, setup.Local), samples, CancellationToken.None))
            batches.Add(batch.Rows.ToArray());
        return [.. batches];
    }

    private static Dictionary<string, object?> Of(OptionValues options, params (string Name, object? Value)[] more) =>
        options.Concat(more).ToDictionary(option => option.Name, option => option.Value);
}
