using Starling.Protos.V1;
using Experiment = Starling.Experiments.Experiment;

namespace Starling.Client.Doctor;

/// <summary>Checks that a run gives the same hash when it is repeated, resumed, and run on a server.</summary>
/// <param name="workspace">Has the runs and the server's data.</param>
/// <param name="device">cpu or cuda:N.</param>
internal sealed class RepeatChecks(Workspace workspace, string device)
{
    // Convolutions are the usual source of nondeterminism on a GPU, and FedSpeed has client states to store.
    private const string Text =
        $$"""
        name: doctor
        rounds: 3
        data: { source: npz, path: {{Workspace.Images}}, clients: 2, partition: { kind: iid } }
        model: { kind: lenet5 }
        local: { steps: 2, batch_size: 16, learning_rate: 0.1 }
        algorithm: { name: fedspeed }
        evaluation: { every: 0 }
        """;

    private string? _hash;

    private Experiment Experiment => workspace.Parse(Text, device);

    private string Hash => _hash ??= Run(new Progress(), workspace.Cancellation).FinalHash;

    public Finding CheckRepeat() => Compare("a second run of LeNet-5", Run(new Progress(), workspace.Cancellation).FinalHash);

    public Finding CheckResume()
    {
        using var interrupt = CancellationTokenSource.CreateLinkedTokenSource(workspace.Cancellation);
        var first = new Progress(interrupt);
        try
        {
            Run(first, interrupt.Token);
            return Finding.Failed("the run ignored an interruption");
        }
        catch (OperationCanceledException) when (!workspace.Cancellation.IsCancellationRequested)
        {
            var second = new Progress();
            var result = Simulator.Resume(first.Directory!, second, workspace.Cancellation, catalogue: workspace.Catalogue);
            return second.RestoredRounds == 0
                ? Finding.Failed("the interrupted run has no checkpoint")
                : Compare($"a run that is resumed after round {second.RestoredRounds}", result.FinalHash);
        }
    }

    public Finding CheckServer() => Compare("a temporary server on 127.0.0.1", RunOnServerAsync().GetAwaiter().GetResult());

    private RunResult Run(Progress progress, CancellationToken cancellation) =>
        new Simulator(TimeProvider.System).RunRead(Experiment, progress, cancellation);

    private Finding Compare(string what, string hash) => hash == Hash
        ? Finding.Ok($"{what} gives the same hash, {hash[..16]}")
        : Finding.Failed($"{what} gives the hash {hash[..16]} instead of {Hash[..16]}");

    private async Task<string> RunOnServerAsync()
    {
        // This server must not report to the collector of a real one.
        Environment.SetEnvironmentVariable("OTEL_EXPORTER_OTLP_ENDPOINT", null);
        var options = new ServerOptions
        {
            Data = workspace.GetPath("server"),
            Catalogue = workspace.Catalogue,
            GrpcUrl = new("http://127.0.0.1:0"),
            HttpUrl = new("http://127.0.0.1:0"),
            Devices = device,
            LogLevel = Microsoft.Extensions.Logging.LogLevel.None,
        };
        await using var server = await StarlingServer.StartAsync(options, workspace.Cancellation);
        using var connection = new ServerConnection(server.GrpcUrl, token: null);
        using var fitted = new FittedFiles(connection);
        var file = await fitted.Resolve(Experiment, workspace.Cancellation);
        var status = await connection.Submit(file, workspace.Cancellation);
        await foreach (var message in connection.Watch(status.Id, from: 1, workspace.Cancellation))
            status = message.Experiment ?? status;
        return status.State == State.Complete
            ? status.FinalHash
            : throw new StarlingException($"the run on the server did not complete: {status.Message}");
    }

    /// <param name="interrupt">Is cancelled after the first round.</param>
    private sealed class Progress(CancellationTokenSource? interrupt = null) : IRunObserver
    {
        public string? Directory { get; private set; }

        public int RestoredRounds { get; private set; }

        public void Started(RunSetup setup, string directory, int roundsDone)
        {
            Directory = directory;
            RestoredRounds = roundsDone;
        }

        public void RoundFinished(Rounds.Journal.RoundRecord record) => interrupt?.Cancel();
    }
}
