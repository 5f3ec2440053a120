using System.Diagnostics;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Starling.Algorithms.Gossip;
using Starling.Algorithms.Vectors;
using Starling.Training.Models;
using Xunit;
using static TorchSharp.torch;
using State = Starling.Protos.V1.State;

namespace Starling.Server.Tests.Silos;

/// <summary>Mistakes in a user's C# code affect only their own experiment.</summary>
[Slow]
public sealed class FaultyCodeTests : IDisposable
{
    private const string Yaml = """
        rounds: 2
        device: cpu
        data: { source: digits, train_samples: 40, clients: 2 }
        model: { kind: linear }
        local: { steps: 1, batch_size: 4, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        """;

    private static readonly TimeSpan _patience = TimeSpan.FromMinutes(1);
    private readonly TempFolder _folder = new();
    private readonly ServerClock _clock = new();
    private readonly TaskCompletionSource _released = new();
    private int _held;

    public void Dispose()
    {
        _released.TrySetResult();
        _folder.Dispose();
    }

    [Fact]
    public async Task EndlessSteps_AreNamed_AndTheirThreadsAreReplaced()
    {
        await using var server = await Start();
        using var http = server.Http();
        var trainers = server.Server.Services.GetRequiredService<DeviceTrainers>().First;
        var endless = LoadExperiment();
        var steps = Task.WhenAll(Enumerable.Range(0, trainers.Threads).Select(_ => trainers.Run(endless, 1, _ => HoldThread())));
        await Wait.Until(() => _held == trainers.Threads, "all threads are busy");
        var id = (await server.Submit(Yaml)).Id;
        _clock.Advance(seconds: 9);
        await Wait.Until(() => server.Experiments.Get(new() { Id = id }).Message.Contains("steps of endless."), "the cause is named");
        Assert.Equal("Healthy", await http.GetStringAsync("/health"));

        endless.Unload();
        Assert.Empty(trainers.ReplaceStuckThreads());
        _clock.Advance(seconds: 9);

        Assert.Equal(Digits.InProcess(Yaml).FinalHash, (await server.End(id)).FinalHash);
        Assert.StartsWith("Degraded\nA stopped experiment", await http.GetStringAsync("/health"));
        _released.SetResult();
        await steps;
        await Wait.Until(() => http.GetStringAsync("/health"), text => text == "Healthy", "the replaced threads end");
    }

    [Fact]
    public async Task TheStuckThreadsOfBatchedNodes_AreReplaced()
    {
        var yaml = Yaml.Replace("fedavg }", "dfedavg }\ntopology: { kind: complete }");
        var stuck = DFedAvg.Entry with { Name = "stuck", Create = (_, settings) => GossipRuntime.Of(new StuckNodes(HoldThread), settings) };
        await using var server = await RunningServer.Start(RunningServer.Options(_folder["data"]) with
        {
            Catalogue = Catalogue.BuiltIn with { Algorithms = [.. Catalogue.BuiltIn.Algorithms, stuck] },
            ReplaceServices = _clock.AddToServices,
        });
        var trainers = server.Server.Services.GetRequiredService<DeviceTrainers>().First;
        var id = (await server.Submit(yaml.Replace("dfedavg", "stuck"))).Id;
        await Wait.Until(() => _held > 0, "a node holds its thread");

        await server.Experiments.CancelAsync(new() { Id = id });
        await Wait.Until(IsStuckAfterASecond, "the thread counts as stuck");

        Assert.Equal(Digits.InProcess(yaml).FinalHash, (await server.End((await server.Submit(yaml)).Id)).FinalHash);
        _released.SetResult();
        await Wait.Until(() => !trainers.HasStuckThread, "the replaced threads end");

        bool IsStuckAfterASecond()
        {
            _clock.Advance(seconds: 1);
            return trainers.HasStuckThread;
        }
    }

    [Fact]
    public async Task TheStuckThreadOfAGpu_IsReportedButNotReplaced()
    {
        using var trainers = new Trainers(new("cpu", UsesTensors: true), 1) { StopTimeout = TimeSpan.Zero };
        var endless = LoadExperiment();
        var stuck = trainers.Run(endless, 1, _ => HoldThread());
        await Wait.Until(() => _held == 1, "the thread is busy");

        endless.Unload();

        Assert.Equal(["endless"], trainers.ReplaceStuckThreads());
        Assert.True(trainers.HasStuckThread);
        var next = trainers.Run(LoadExperiment(), 1, _ => Thread.CurrentThread);
        _released.SetResult();
        Assert.Same(await stuck, await next);
    }

    [Fact]
    public void ALineSearch_IsCancelledAtItsNextLoss()
    {
        var experiment = LoadExperiment();
        var setup = experiment.Setup;
        IObjective f = ResidentModels.Make(experiment).Of(setup.Data.Partition.Samples(0));
        var ctx = new LocalContext(1, setup.Problem, default, setup.Runtime.Settings.Local, new(canceled: true));

        Assert.Throws<OperationCanceledException>(() => f.RunCall(ctx, () => f.Loss(setup.Start, Batch.Full(f.SampleCount))));
        Assert.True(f.Loss(setup.Start, Batch.Full(f.SampleCount)) > 0);
    }

    [Fact]
    public async Task AnExceptionOfThePlugIn_GetsItsLine()
    {
        var path = new StackFrame(0, needFileInfo: true).GetFileName()!;
        var kind = new ModelKind("mine", "A test.", [], (_, task) =>
            task.ByTorch(new ParameterLayout().Add("weight", 10, 64), [64], (_, _) => throw new FormatException("Mine.")));
        var catalogue = Catalogue.BuiltIn with { Models = [kind], Program = new("mine.cs", path, "abc") };
        await using var server = await RunningServer.Start(RunningServer.Options(_folder.Path) with { Catalogue = catalogue });

        var end = await server.End((await server.Submit(Yaml.Replace("linear", "mine"))).Id);

        Assert.Equal(State.Failed, end.State);
        Assert.Matches(@"FaultyCodeTests\.cs:\d+: FormatException: Mine\.$", end.Message);
    }

    [LinuxFact]
    public async Task AWrongMatmul_IsRejectedTwentyTimes_AndTheServerStillTrains()
    {
        var wrong = TorchModule.CreateKind("wrong", (_, _) => CreateModule(), (outputs, _) => outputs.matmul(outputs));
        var function = new ModelKind("function", "A test.", [], (_, task) =>
            task.ByTorch(new ParameterLayout().Add("weight", 10, 64), [64], (rows, parameters) => rows.matmul(parameters[0])));
        var healthy = TorchModule.CreateKind("healthy", (_, _) => CreateModule());
        var yaml = Yaml.Replace("linear", "healthy");
        var expected = Runner.Parse(yaml, [$"output.directory={_folder["runs"]}"], Catalogue.BuiltIn with { Models = [healthy] }).Run();
        await using var server = await Start(wrong, function, healthy);

        foreach (var kind in Enumerable.Repeat("wrong", 20).Append("function"))
        {
            var rejection = await Assert.ThrowsAsync<RpcException>(() => server.Submit(Yaml.Replace("linear", kind)));
            Assert.Matches(@"failed at .*FaultyCodeTests\.cs:\d+: mat1 and mat2 shapes cannot be multiplied", rejection.Status.Detail);
        }

        Assert.Equal(expected.FinalHash, (await server.End((await server.Submit(yaml)).Id)).FinalHash);
    }

    private static TorchSharp.Modules.Sequential CreateModule() => nn.Sequential(nn.Flatten(), nn.Dropout(0.3), nn.Linear(64, 10));

    private Task<RunningServer> Start(params ModelKind[] models) => RunningServer.Start(RunningServer.Options(_folder["data"]) with
    {
        Catalogue = Catalogue.BuiltIn with { Models = [.. Catalogue.BuiltIn.Models, .. models] },
        ReplaceServices = _clock.AddToServices,
    });

    private LoadedExperiment LoadExperiment() =>
        new("endless", ExperimentSetup.Load(ExperimentFile.Parse(Yaml, "test.yaml")), new(new MemoryRecords()), _folder.Path, default);

    private Thread HoldThread()
    {
        Interlocked.Increment(ref _held);
        _released.Task.Wait(_patience);
        return Thread.CurrentThread;
    }

    private sealed class StuckNodes(Func<Thread> hold) : IGossipAlgorithm<NodeState, NodeMessage>
    {
        public NodeState Init(Problem problem, int node) => new(problem.X0);

        public (NodeState State, NodeMessage Message) Send(NodeState node, IObjective f, LocalContext ctx)
        {
            hold();
            return (node, new(node.X));
        }

        public NodeState Mix(NodeState node, IReadOnlyList<Inbound<NodeMessage>> inbox, IObjective f, LocalContext ctx) => node;

        public Vector Model(NodeState node) => node.X;
    }
}
