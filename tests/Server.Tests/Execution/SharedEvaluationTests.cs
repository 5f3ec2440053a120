using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Execution;

/// <summary>Two silos that share every evaluation, however short it is.</summary>
[Slow]
public sealed class SharedEvaluationTests : IAsyncLifetime
{
    private readonly TempFolder _folder = new();
    private readonly CallLog _log = new();
    private TestSilo _one = null!;
    private TestSilo _other = null!;

    private EvaluationRequest[] Requests => [.. _log.Calls.Select(call => call.Argument).OfType<EvaluationRequest>()];

    public async Task InitializeAsync()
    {
        _one = await TestSilo.Start(Path.Combine(_folder.Path, "one"), ShareAll);
        _other = await _one.StartAnother(Path.Combine(_folder.Path, "other"), ShareAll);
        await _one.Meet(_other);
    }

    public async Task DisposeAsync()
    {
        await _other.DisposeAsync();
        await _one.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task TheCoreAlgorithms_HaveTheMetricsOfOneProcess()
    {
        foreach (var algorithm in (string[])["fedavg", "fedau", "fedspeed", "dfedsam", "onebit_adam", "econtrol"])
        {
            var id = await RunAndCompare(CreateExperiment(algorithm, rounds: 4));
            Assert.Contains(Requests, request => request.Experiment == id);
        }

        Assert.Contains(Requests, request => request.IsOfTest);
        var personal = await RunAndCompare(CreateExperiment("fedavg", rounds: 2).Replace("[16]", "[16], parts: { personal: 1 }"));
        Assert.DoesNotContain(Requests, request => request.Experiment == personal);
    }

    [Fact]
    public async Task TheBestModel_IsThatOfOneProcess()
    {
        var yaml = CreateExperiment("fedavg", rounds: 4) + "\noutput: { best: test_loss }\n";
        var experiment = ExperimentFile.Parse(yaml, _folder["test.yaml"]);
        var local = (experiment with { Output = experiment.Output with { Directory = _folder["runs"] } }).Run();
        var expected = await File.ReadAllBytesAsync(Path.Combine(local.Folder, "best.safetensors"));

        var id = await RunAndCompare(yaml);

        Assert.Contains(Requests, request => request.Experiment == id);
        Assert.Equal(Convert.ToHexStringLower(SHA256.HashData(expected)), _one.Store.RunFiles(id)!.Single(file => file.Name == "best.safetensors").Sha256);
    }

    [Fact]
    public async Task RowsWhoseRequestFailsOrIsNeverAnswered_AreEvaluatedAtHome()
    {
        var never = new TaskCompletionSource();
        _log.Before = call => call.Argument switch
        {
            EvaluationRequest { Number: 1 } => throw new OrleansException("lost in a test"),
            EvaluationRequest { Number: 2 } => never.Task,
            _ => Task.CompletedTask,
        };

        await RunAndCompare(CreateExperiment("fedavg", rounds: 12));
        never.SetCanceled();

        Assert.Equal([1, 2, 3], Requests.Select(request => request.Number).Take(3));
    }

    [Fact]
    public async Task ASiloWithOtherDataKernelsOrSettings_Declines()
    {
        var yaml = Digits.Of("fedavg");
        var setup = (await _one.LoadByHand("held", yaml)).Setup;
        var key = EvaluationKey.From(setup);

        // It stands for a value that the silo computes otherwise than the submitter.
        var resolved = setup.File.Text.Replace("test_fraction: 0.2", "test_fraction: 0.20");
        _one.Store.SetStatus("edited", new(ExperimentPhase.Cancelled, "", null));
        _one.Store.Add("edited", new(yaml, "edited", 4, DateTimeOffset.UnixEpoch, []) { Resolved = resolved });

        // The loss of a new classifier is near ln 10.
        Assert.InRange((await Evaluate("held", key))!.Losses.Average(), 2, 2.6);
        Assert.Null(await Evaluate("held", key with { Data = "other" }));
        Assert.Null(await Evaluate("held", key with { Kernels = "other" }));
        Assert.Null(await Evaluate("edited", key));

        Task<EvaluationReply?> Evaluate(string id, EvaluationKey expected) =>
            _one.Grains.GetGrain<IEvaluationGrain>(_other.Resources.Cluster.Here)
                .Evaluate(new(id, 1, expected, Payload.From(setup.Problem.X0), IsOfTest: true, [.. Enumerable.Range(0, 100)], PieceLength: 32));
    }

    private async Task<string> RunAndCompare(string yaml)
    {
        var id = await _one.Begin(yaml);
        var status = await _one.End(id);
        var expected = Digits.InProcess(yaml);
        Assert.Equal((ExperimentPhase.Complete, expected.FinalHash), (status.Phase, status.FinalHash));
        Assert.Equal(expected.Records.Select(ListMetrics), expected.Records.Select(record => ListMetrics(_one.Store.Commit(id, record.Round)!.Record)));
        return id;
    }

    // The training and the test set each have more pieces than one silo has threads.
    private static string CreateExperiment(string algorithm, int rounds)
    {
        var samples = 3000 * Environment.ProcessorCount;
        return Digits.Of(algorithm, rounds, "evaluation: { per_client: true }").Replace(
            "source: digits", $"source: synthetic, synthetic: {{ kind: logistic, features: 8, samples: {samples} }}, test_fraction: 0.5");
    }

    private static string ListMetrics(RoundRecord record) =>
        $"{record.TrainLoss} {record.TestLoss} {record.TestAccuracy} {string.Join(' ', record.Extra?.OrderBy(value => value.Key).ToArray() ?? [])}";

    private void ShareAll(ISiloBuilder silo) => silo.Services
        .AddSingleton(new ExecutionOptions(UsesClientGrains: false) { MinSharedEvaluationSeconds = 0 })
        .AddSingleton<IIncomingGrainCallFilter>(_log);
}
