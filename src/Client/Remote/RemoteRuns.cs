namespace Starling.Client.Remote;

/// <summary>Runs the experiments of a study on a server, which sends their run directories back.</summary>
/// <param name="terminal">Gets messages about failures.</param>
internal sealed class RemoteRuns(Terminal terminal, ServerConnection server)
{
    private volatile bool _hasAnswered;

    /// <summary>Runs an experiment to its end, unless its run directory is there already.</summary>
    /// <returns>The run directory, or null if it diverged: a server sends no directory then.</returns>
    /// <exception cref="StarlingException">It did not come to its end; the reason is on the terminal.</exception>
    public string? Run(Experiment experiment, KnownRuns known, IRunObserver observer, CancellationToken cancellation)
    {
        var setup = Simulator.Load(experiment);
        if (known.FindComplete(setup) is { } there)
            return there.Path;
        if (known.Find(setup) is { } earlier && Manifest.Read(earlier.Manifest).Status == "diverged")
            return earlier.Path;
        observer.Started(setup, experiment.Output.Directory, roundsDone: 0);
        return RunAsync(experiment, observer, cancellation).GetAwaiter().GetResult();
    }

    private async Task<string?> RunAsync(Experiment experiment, IRunObserver observer, CancellationToken cancellation)
    {
        var display = new Rounds(observer);
        var id = await SubmitAsync(new(experiment), cancellation);
        var code = await new RemoteWatch(terminal, display, server, _hasAnswered).FollowAsync(
            id, experiment.Output.Directory, cancellation);
        cancellation.ThrowIfCancellationRequested();
        return code == ExitCode.Diverged ? null
            : display.Directory ?? throw new ServerException("The study was stopped; run the same command again to resume it.", code);
    }

    // A server that took one run of the study comes back. If it took this one, too, and could not say so, it runs twice, to the same bits.
    private async Task<string> SubmitAsync(ResolvedFile file, CancellationToken cancellation)
    {
        for (var patience = new RetryPolicy(TimeProvider.System); ; await patience.PauseAsync(cancellation))
        {
            try
            {
                var id = (await server.Submit(file, cancellation)).Id;
                _hasAnswered = true;
                return id;
            }
            catch (ServerException e) when (e.IsAway && _hasAnswered && patience.IsLeft)
            {
            }
        }
    }

    private sealed class Rounds(IRunObserver observer) : IRunDisplay
    {
        public string? Directory { get; private set; }

        public void Finished(RoundRecord round, RunProgress progress) => observer.RoundFinished(round);

        public void Ended(RunEnd end, RunProgress progress) => Directory = end.Directory;
    }
}
