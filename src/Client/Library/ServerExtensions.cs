namespace Starling;

/// <summary>Runs experiments on a server, as <c>starling run --server</c> does. Nothing is printed.</summary>
public static class ServerExtensions
{
    /// <summary>Submits an experiment with its files, waits until it is complete, and downloads its run directory.</summary>
    /// <remarks>If the connection breaks, the call waits for the server for up to five minutes.</remarks>
    /// <param name="experiment">The experiment. The server must have its components, except a model that only sites compute.</param>
    /// <param name="server">The gRPC address, such as <c>https://localhost:5080</c>.</param>
    /// <param name="token">The authentication token. The default, null, uses <c>STARLING_TOKEN</c> if it is set.</param>
    /// <param name="each">Called once for every round, in order, on a background thread.</param>
    /// <param name="allowOtherCode">Whether to train even if the server has other code or settings. The run then has a finding.</param>
    /// <param name="cancellation">Cancels the experiment on the server, where it can be resumed later.</param>
    /// <returns>The completed run. Its directory is under <c>output.directory</c>, by default <c>runs</c>.</returns>
    /// <exception cref="InputException">The experiment is invalid, or the server has other samples; nothing was submitted.</exception>
    /// <exception cref="DivergedException">A loss or parameter became infinite or NaN.</exception>
    /// <exception cref="StarlingException">The server has other code or settings or cannot be reached, or the run failed.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellation"/> was cancelled.</exception>
    /// <example>
    /// <code>
    /// var run = await Runner.Load("experiment.yaml").RunAsync(new Uri("http://127.0.0.1:5080"));
    /// Console.WriteLine(run.Rounds[^1].TestLoss);
    /// </code>
    /// </example>
    public static Task<Run> RunAsync(
        this Experiment experiment, Uri server, string? token = null, Action<RoundRecord>? each = null, bool allowOtherCode = false,
        CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(experiment);
        ArgumentNullException.ThrowIfNull(server);
        return Task.Run(RunOnServerAsync, cancellation);

        async Task<Run> RunOnServerAsync()
        {
            ExperimentFile.Check(experiment);
            using var connection = ServerOption.Connect(server, token);
            if (!allowOtherCode)
                await BuildCheck.CreateStrict(connection).CompareAsync(experiment, cancellation);
            using var fitted = new FittedFiles(connection);
            var file = await fitted.Resolve(experiment, cancellation);

            // An interrupted submission could leave a run on the server whose id nobody knows.
            var submitted = await connection.Submit(file, CancellationToken.None);
            var directory = await FollowAsync(connection, submitted.Id, experiment.Output.Directory, each, cancellation);
            return new(directory) { Notes = [.. submitted.Notes] };
        }
    }

    private static async Task<string> FollowAsync(
        ServerConnection server, string id, string root, Action<RoundRecord>? each, CancellationToken cancellation)
    {
        var display = new RoundCallback(each);
        var watch = new RemoteWatch(display, server, hasAnswered: true);
        try
        {
            return (await watch.CompleteAsync(id, root, cancellation))!;
        }
        catch (ServerException e) when (e.Code == ExitCode.Diverged)
        {
            throw DescribeDivergence(display.Status);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // Unlike the user of a command, the caller has no id with which to cancel it.
            Task cancelling = StudyCancellation.TryCancelAsync(server, id, CancellationToken.None);
            await cancelling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private static DivergedException DescribeDivergence(Protos.V1.Experiment status)
    {
        var place = status.Divergence;
        int? client = place.HasClient ? (int)place.Client : null;
        int? step = place.HasStep ? (int)place.Step : null;
        return new((int)place.Round, client, step, status.Message);
    }

    private sealed class RoundCallback(Action<RoundRecord>? each) : IRunDisplay
    {
        public Protos.V1.Experiment Status { get; private set; } = new();

        public void ReportStatus(Protos.V1.Experiment experiment) => Status = experiment;

        public void Finished(RoundRecord round, RunProgress progress) => each?.Invoke(round);

        public void Ended(RunEnd end, RunProgress progress)
        {
        }
    }
}
