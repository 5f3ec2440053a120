namespace Starling.Server.Rounds;

/// <summary>Makes the files of an experiment's run directory, and stores what is wanted of them.</summary>
internal static class RunPublisher
{
    /// <summary>Stores the run directory of an experiment that is over.</summary>
    public static RunResult Publish(SiloResources silo, CommittedRun run) => InFolder(silo, folder =>
    {
        var id = run.Experiment.Id;
        var (files, soFar) = WriteRounds(silo.Store, folder, run, ending: []);
        var result = files.Complete(soFar);
        var paths = Directory.EnumerateFiles(folder.Path, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal);
        silo.Store.SetRunFiles(id, [.. paths.Select((path, number) =>
        {
            using var content = File.OpenRead(path);
            var name = Path.GetRelativePath(folder.Path, path).Replace(Path.DirectorySeparatorChar, '/');
            return silo.Files.Store(id, Table.RunFile, number, name, content);
        })]);
        CompletedRecords.FlushResult(silo.Store.Records, id);
        new SecureRecords(silo.Store.Records, id).DeleteBefore(run.NextRound);

        // A list of experiments has no findings, but it shows the remark.
        return result with { Remark = string.Join(' ', [result.Remark, .. RunFinding.ListTexts(SiteSummary.ListFindings(run))]).Trim() };
    });

    /// <summary>Writes the rounds and the current model of an experiment that has stopped early. Its manifest has no final hash.</summary>
    public static void WriteIncomplete(ExperimentStore store, RunFolder folder, CommittedRun run, ExperimentStatus status)
    {
        var hasDiverged = status.Phase == ExperimentPhase.Diverged;
        var (files, soFar) = WriteRounds(store, folder, run, hasDiverged ? [RunFinding.ForDivergence(status.Message)] : []);
        ModelFiles.Write(folder, soFar.Setup, soFar.Models, Math.Max(1, soFar.Records.Count));
        if (hasDiverged)
            files.Stopped("diverged", soFar.Records);
        else
            files.Stopped("interrupted", soFar.Records, soFar.Totals);
    }

    /// <summary>Stores what the page shows of an experiment that goes on.</summary>
    public static void PublishInterim(SiloResources silo, CommittedRun run) =>
        silo.Store.SetDetails(run.Experiment.Id, Describe(silo, run));

    private static RunDetails Describe(SiloResources silo, CommittedRun run) => InFolder(silo, folder =>
    {
        var (soFar, timings) = Replay(silo.Store, run);
        var (setup, records) = (soFar.Setup, soFar.Records);

        // As IGrowingFile.PackInterim does in one process.
        if (setup.Time is { TakesAll: false })
            EventsFile.Write(folder, timings, records);
        EvaluationFile.Write(folder, setup, [.. run.Commits.ReadDetails(last: 1)]);
        var observed = ObservedRun.From(folder, setup, records, soFar.Totals) with { IsRunning = true };
        var timeline = soFar.CreateTimeline(Math.Min(records.Count, TimedRound.MostRounds));
        var submission = silo.Store.Submission(run.Experiment.Id);
        var files = new RunFiles(folder, setup) { Findings = ListFindings(silo.Store, run, submission) };
        var inputs = SiloComparison.ReadInputs(silo.Store, run.Experiment.Id, submission);
        var findings = files.CollectFindings(Observation.Collect(observed), inputs.Warnings);

        // A cancelled experiment must not run its code again, or wait for a GPU.
        if (setup is { File.Program: null, IsOnHost: true })
            files.RestoreNodeAccuracies(soFar);
        return new RunDetails(RunFinding.ListTexts(findings), RunViews.From(folder, soFar, timeline)) { Findings = findings };
    });

    // Returns what only the server knows.
    private static RunFinding[] ListFindings(ExperimentStore store, CommittedRun run, Submission? submission) =>
    [
        .. SiloComparison.CompareBuilds(store, run.Experiment.Id, submission),
        .. submission?.Findings ?? [],
        .. SiloComparison.ListWorkerFindings(store, run.Experiment.Id),
        .. RunFinding.CreateAll(Severities.Warning, "other_code", store.DescribeOtherCode(run.Experiment.Id)),
        .. run.Experiment.Setup.HasExternalClients ? run.Experiment.Sites.ListStatisticsFindings() : [],
        .. SiteSummary.ListFindings(run),
    ];

    // Writes the experiment file, its inputs, and the files that have an entry for each round.
    private static (RunFiles Files, RunSoFar Run) WriteRounds(
        ExperimentStore store, RunFolder folder, CommittedRun run, RunFinding[] ending)
    {
        var (soFar, timings) = Replay(store, run);
        var setup = soFar.Setup;
        var submission = store.Submission(run.Experiment.Id);
        var files = new RunFiles(folder, setup)
        {
            Findings = [.. ending, .. ListFindings(store, run, submission)],
            ClientColumns = [.. SiteSummary.ListColumns(run)],
            Sites = setup is { HasExternalClients: true, TestBed: null } ? SiteSummary.ListSites(run) : null,
            Silos = SiloComparison.ReadInputs(store, run.Experiment.Id, submission),
            SubmittedVersion = submission?.Release ?? Releases.Unknown,
            SubmittedCommit = submission?.SourceCommit ?? BuildIdentity.UnknownCommit,
            SiteUpdates = setup.HasExternalClients ? SiteSummary.CountUpdates(run) : null,
        };
        files.Begin();
        if (!setup.IsGossip && (setup.Time is not null || soFar.RealTimes is not null))
            EventsFile.Write(folder, timings, soFar.Records, soFar.RealTimes);
        new MetricsCsv(folder.Metrics, soFar.Records, [.. ExtraColumns.For(setup).Select(column => column.Name)]).Dispose();
        run.Outputs.Write(folder, soFar.Records, run.Commits.ReadDetails());
        files.WriteBestModel(run.Best?.SelectModel(soFar.Records is [.., var last] ? last : null, soFar.Models));
        return (files, soFar);
    }

    private static T InFolder<T>(SiloResources silo, Func<RunFolder, T> work)
    {
        using var writing = silo.WriteGate.Enter();
        var folder = Directory.CreateDirectory(silo.RunFolders.ChoosePath());
        try
        {
            return AtomicFile.SkipFlushesIn(folder.FullName, () => work(new(folder.FullName)));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    // The rounds in the form in which one process has them.
    private static (RunSoFar Run, IReadOnlyList<RoundTiming> Timings) Replay(ExperimentStore store, CommittedRun run)
    {
        var isMixed = run.Commits is [.., { MixedKernels: true }] || store.HasOtherKernels(run.Experiment.Id);
        var setup = run.Experiment.Setup with { MixedKernels = isMixed };
        var (totals, timings) = (new ClientTotals(), new List<RoundTiming>());
        var pattern = CommunicationPattern.Create(setup);
        foreach (var (index, commit) in run.Commits.ReadUpdates().Index())
        {
            var outcome = pattern.RouteMessages(index + 1, commit.ToOutcome());
            totals.Add(outcome);
            if (pattern.Clock is { } clock)
                timings.Add(clock.CompleteRound(index + 1, outcome).Timing!);
            else if (commit.ToAggregation() is { } aggregation)
                timings.Add(RoundTiming.Of(aggregation));
        }

        RoundRecord[] records = [.. run.Commits.Select(commit => commit.Record)];
        var soFar = new RunSoFar(
            setup, run.Engine.Models, records, totals, round => run.Commits.ReadUpdates(round - 1).Participants, run.Engine.Schedule)
        {
            NodeClocks = run.Engine.NodeClocks,
        };
        return (AddRealTimes(soFar, run.Commits), timings);
    }

    private static RunSoFar AddRealTimes(RunSoFar run, CommitLog commits)
    {
        if (commits.Count == 0 || commits.Any(commit => commit.Measured is null))
            return run;
        Aggregation[] aggregations = [.. commits.Select(commit => commit.ToAggregation()).OfType<Aggregation>()];
        run = run with { RealTimes = new([.. commits.Select(commit => commit.Measured!)], aggregations) };
        if (run.Setup.IsGossip || run.Schedule is not null)
            return run;

        // Synchronous rounds have no schedule that counts the missed updates.
        var times = new ClientTime[run.Setup.Clients];
        foreach (var (client, reason) in commits.SelectMany(commit => commit.Dropped))
        {
            var time = times[client];
            times[client] = RemoteReply.IsLateness(reason) ? time with { Late = time.Late + 1 } : time with { Lost = time.Lost + 1 };
        }

        return run with { Schedule = new(aggregations[^1].Time, times, run.Setup.Participation.Probability) };
    }
}
