using Api = Starling.Protos.V1;

namespace Starling.Client.Remote;

/// <summary>Runs the experiments of a study on a server, which sends their run directories back.</summary>
/// <param name="terminal">Gets messages about failures.</param>
internal sealed class RemoteRuns(Terminal terminal, ServerConnection server) : IRemoteRuns
{
    // Two equal runs of a study share a record, but each must fetch its own experiment. This set is also the lock of the records.
    private readonly HashSet<string> _followed = [];
    private readonly ReceivedRunWarnings _warnings = new();
    private volatile bool _hasAnswered;

    public RunNeed Assess(Experiment experiment, KnownRuns known, CancellationToken cancellation)
    {
        var check = new ReuseCheck(Load(experiment, cancellation));
        if (FindEnded(check, known) is { } ended)
            return new(RunAction.Keep, ended) { Note = check.Note };
        if (new SubmittedRuns(check).ListReasons() is [_, ..] reasons)
            return new(RunAction.Train) { Reasons = reasons };

        // A server does not continue a run that was interrupted on this machine.
        return known.Find(check) is null ? known.ExplainTraining(check) : new(RunAction.Train);
    }

    /// <inheritdoc/>
    /// <exception cref="StarlingException">It did not come to its end; the reason is on the terminal.</exception>
    public string? Run(Experiment experiment, KnownRuns known, IRunObserver observer, CancellationToken cancellation)
    {
        var setup = Load(experiment, cancellation);
        var check = new ReuseCheck(setup);
        if (FindEnded(check, known) is { } ended)
            return ended.Folder.Path;
        if (NeedsEarlierRules(setup))
        {
            terminal.Error.WriteLine(
                $"note: {experiment.Name}, seed {experiment.Seed} runs on this machine, because this study keeps the rules of an "
                + "earlier version, which a server does not apply to new runs.");
            return null;
        }

        observer.Started(setup, experiment.Output.Directory, roundsDone: 0);
        var display = new Rounds(observer, terminal, experiment) { ShowsWaiting = setup.HasExternalClients };
        var directory = RunAsync(check, display, cancellation).GetAwaiter().GetResult();

        // A diverged run cannot be repeated here without the clients' data.
        return directory ?? (setup.HasExternalClients ? WriteDiverged(setup, display.Records) : null);
    }

    public IReadOnlyList<string> ListWarnings() => _warnings.List();

    private RunSetup Load(Experiment experiment, CancellationToken cancellation) =>
        ExperimentSetup.Load(SubmittedModule.AdaptAsync(experiment, server, cancellation).GetAwaiter().GetResult());

    private StoredRun? FindEnded(ReuseCheck check, KnownRuns known)
    {
        var setup = check.Setup;
        var submitted = new SubmittedRuns(check);
        var run = submitted.FindFetched() ?? known.ListEnded(check).FirstOrDefault(one => !submitted.IsOutdated(GetId(one)));

        // Earlier versions kept the record of a run with external clients, whose hash may differ from that on this machine.
        if (run is null && setup.HasExternalClients && new RemoteRunRecord(setup.Experiment.Output.Directory, setup).ReadId() is { } id)
            run = submitted.IsOutdated(id) ? null : StoredRun.Read(submitted.LocateRun(id));
        if (run is not null)
            _warnings.Add(run, setup, submitted.ReadInputs(GetId(run)), isKept: true);
        return run;
    }

    private static string GetId(StoredRun run) => Path.GetFileName(run.Folder.Path);

    private static string WriteDiverged(RunSetup setup, List<RoundRecord> records)
    {
        var output = setup.Experiment.Output.Directory;
        var folder = RunFolder.Create(output, setup.Experiment.Name, TimeProvider.System.GetUtcNow(), setup.File.Hash);
        var files = new RunFiles(folder, setup);
        files.Begin(output);
        new MetricsCsv(folder.Metrics, records).Dispose();
        files.Stopped("diverged", records);
        return folder.Path;
    }

    // A server would also record the spectral gap of a cycle by another definition.
    private static bool NeedsEarlierRules(RunSetup setup) =>
        EarlierStudyNotes.DescribeRun(setup).Any() || (setup.Mixing?.Period.Count > 1 && !setup.Experiment.Rules.Has(Rule.CycleGap));

    // Returns the fetched directory, or null if the run diverged.
    private async Task<string?> RunAsync(ReuseCheck check, Rounds display, CancellationToken cancellation)
    {
        var setup = check.Setup;
        var output = setup.Experiment.Output.Directory;
        var record = new RemoteRunRecord(output, setup);
        var submitted = new SubmittedRuns(check);
        var id = await AttachAsync(record, submitted, cancellation) ?? await SubmitAsync(setup, record, submitted, cancellation);
        var code = await new RemoteWatch(terminal, display, server, _hasAnswered).FollowAsync(id, output, cancellation);
        cancellation.ThrowIfCancellationRequested();
        if (code == ExitCode.Diverged)
        {
            submitted.Remove(id);
        }
        else if (display.Directory is null)
        {
            throw new ServerException("The study was stopped; run the same command again to resume it.", code);
        }
        else if (StoredRun.Read(new(display.Directory)) is { } run)
        {
            // An earlier version may have submitted it.
            if (submitted.ReadInputs(id) is null)
                submitted.Add(id);
            submitted.AddOpenedFiles(run);
            _warnings.Add(run, setup, submitted.ReadInputs(id), isKept: false);
        }

        lock (_followed)
            record.Delete();
        return display.Directory;
    }

    // Returns the id that an interrupted study submitted, or null if the run must be submitted.
    private async Task<string?> AttachAsync(RemoteRunRecord record, SubmittedRuns submitted, CancellationToken cancellation)
    {
        string? id;
        lock (_followed)
        {
            id = record.ReadId();
            if (id is null || !_followed.Add(id))
                return null;
        }

        // A fetched run that is not kept is outdated or damaged.
        if (submitted.IsOutdated(id) || Directory.Exists(submitted.LocateRun(id).Path))
            return null;
        try
        {
            var earlier = await RetryAsync(() => server.Get(id, cancellation), cancellation);
            if (earlier.State == Api.State.Cancelled)
                await server.Resume(id, cancellation);
            return earlier.State == Api.State.Failed ? null : id;
        }
        catch (InputException)
        {
            // The experiment was deleted, or this is another server.
            return null;
        }
    }

    // If the server stored the experiment but its response was lost, the experiment runs twice, with identical results.
    private async Task<string> SubmitAsync(RunSetup setup, RemoteRunRecord record, SubmittedRuns submitted, CancellationToken cancellation)
    {
        using var fitted = new FittedFiles(server);
        var file = await RetryAsync(() => fitted.Resolve(setup, cancellation), cancellation);
        var id = (await RetryAsync(() => server.Submit(file, cancellation), cancellation)).Id;
        submitted.Add(id);
        lock (_followed)
        {
            _followed.Add(id);
            record.WriteId(id);
        }

        return id;
    }

    // A server that has responded before is expected to come back.
    private async Task<T> RetryAsync<T>(Func<Task<T>> call, CancellationToken cancellation)
    {
        var hasReported = false;
        for (var patience = new RetryPolicy(TimeProvider.System); ; await patience.PauseAsync(cancellation))
        {
            try
            {
                var response = await call();
                _hasAnswered |= response is Api.Experiment;
                return response;
            }
            catch (ServerException e) when (e.IsAway && _hasAnswered && patience.IsLeft)
            {
                if (!hasReported)
                    terminal.Error.WriteLine($"Lost the connection to {server.Address}; reconnecting.");
                hasReported = true;
            }
        }
    }

    private sealed class Rounds(IRunObserver observer, Terminal terminal, Experiment experiment) : IRunDisplay
    {
        public string? Directory { get; private set; }

        /// <summary>Whether to say what the experiment is waiting for.</summary>
        public bool ShowsWaiting { get; init; }

        public List<RoundRecord> Records { get; } = [];

        public void Waits(string why)
        {
            if (ShowsWaiting)
                terminal.Error.WriteLine($"{experiment.Name}: {why}");
        }

        public void ReportConnection(string text) => terminal.Error.WriteLine($"{experiment.Name}, seed {experiment.Seed}: {text}");

        public void Finished(RoundRecord round, RunProgress progress)
        {
            Records.Add(round);
            observer.RoundFinished(round);
        }

        public void Ended(RunEnd end, RunProgress progress) => Directory = end.Directory;
    }
}
