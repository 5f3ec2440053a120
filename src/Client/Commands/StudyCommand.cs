namespace Starling.Client.Commands;

/// <summary>The options of <c>starling run</c> that describe a study.</summary>
/// <param name="Paths">The experiment files, the baseline first.</param>
/// <param name="Sets">The assignments of <c>--set</c>, the same for all files.</param>
/// <param name="Tune">The values of <c>--tune</c>, each <c>KEY=A,B,…</c>.</param>
/// <param name="Vary">The values of <c>--vary</c>, in the same form.</param>
/// <param name="Seeds">The number of seeds.</param>
/// <param name="Measure">The metric; null selects the default.</param>
internal sealed record StudyRequest(string[] Paths, string[] Sets, string[] Tune, string[] Vary, int Seeds, Measure? Measure)
{
    /// <summary>What the Python package adds, or null.</summary>
    public LauncherRequest? Launcher { get; init; }

    /// <summary>The value of <c>--tune-seeds</c>.</summary>
    public int TuningSeeds { get; init; } = 1;
}

/// <summary>What <c>starling run</c> does with <c>--seeds</c>: every file with every seed, then a table and a figure.</summary>
internal sealed class StudyCommand(Terminal terminal, Catalogue catalogue)
{
    /// <summary>The value of <c>--quiet</c>.</summary>
    public bool IsQuiet { get; init; }

    /// <summary>The value of <c>--json</c>.</summary>
    public bool IsJson { get; init; }

    /// <summary>The value of <c>--keep-checkpoints</c>.</summary>
    public bool KeepsCheckpoints { get; init; }

    /// <summary>Compares the server's C# code with this program's. The default, null, rejects a difference.</summary>
    public BuildCheck? Builds { get; init; }

    /// <summary>The places of <c>--gpus</c>, or null.</summary>
    public GpuPlaces? Gpus { get; init; }

    private bool ShowsProgress => !IsQuiet && !IsJson;

    /// <summary>Runs the study, or what is missing of it.</summary>
    /// <param name="request">The study.</param>
    /// <param name="folder">Its folder.</param>
    /// <param name="server">Runs it; null: this process does.</param>
    /// <returns>The exit code.</returns>
    public async Task<int> ExecuteAsync(StudyRequest request, string folder, ServerConnection? server, CancellationToken cancellation)
    {
        var (study, forecast) = await PrepareAsync(request, folder, server, cancellation);
        try
        {
            await RunAsync(study, forecast, cancellation);
        }
        catch (OperationCanceledException interruption)
        {
            var code = Failures.Report(interruption, terminal.Error);
            ExplainInterruption(study, isRemote: server is not null);
            return code;
        }

        return ExitCode.Done;
    }

    /// <summary>Validates the study, finds the runs that it can keep, and prints its notes. Nothing is trained.</summary>
    /// <exception cref="InputException">An option or experiment is invalid.</exception>
    public async Task<(Study Study, StudyForecast Forecast)> PrepareAsync(
        StudyRequest request, string folder, ServerConnection? server, CancellationToken cancellation)
    {
        var validator = new RunValidator(request.Seeds, cancellation) { IsRemote = server is not null, Measure = request.Measure };
        var former = StudyFile.Read(folder);
        var loader = new ArmLoader(request, Gpus?.Catalogues[0] ?? catalogue, former, validator)
        {
            Defaults = former is null ? null : new(folder, former, DefaultChange.All),
        };
        Study study;
        StudyForecast forecast;
        IReadOnlyList<string> checkNotes;
        using (ShowsProgress && terminal.IsInteractive ? new StatusArea(terminal, _ => ["Checking the runs…"]) : null)
        {
            var arms = await Task.Run(() => loader.Load(cancellation), cancellation);
            var remote = server is null ? null : await ConnectAsync(server, arms, cancellation);
            study = await Task.Run(() => Plan(request, folder, arms, loader.DescribeInvocation(), remote), cancellation);
            (forecast, checkNotes) = await Task.Run(() => study.CheckStoredRuns(TimeProvider.System, cancellation), cancellation);
        }

        foreach (var note in loader.Notes.Concat(validator.Notes).Concat(checkNotes))
            terminal.Error.WriteLine($"note: {note}");
        foreach (var warning in study.Warnings)
            Warn(warning);
        if (request.Launcher is { } launcher && IsJson)
            study.RoundFinished = new LauncherEvents(terminal, study, launcher.ReportsRounds).ReportRound;
        return (study, forecast);
    }

    /// <summary>Trains the missing runs of a prepared study, and prints its result.</summary>
    public async Task<IStudyTable> RunAsync(Study study, StudyForecast forecast, CancellationToken cancellation)
    {
        var table = await TrainAsync(study, forecast, cancellation);
        ReportPackage(study.Review!);
        WriteResult(table, study.Folder, study.TableWarnings);
        return table;
    }

    /// <summary>The lines of <c>--json</c>, one for each arm and setting.</summary>
    public static IEnumerable<object> Json(IStudyTable table) =>
        from setting in table.Results.GroupBy(result => result.Comparison)
        let differences = ArmDifferences.Find(setting.Key.Arms)
        from result in setting.Index()
        let differsIn = differences.Where(key => key.Values[result.Index] != key.Values[0]).Select(key => key.Name)
        let line = With(result.Item.Arm.Setting, Json(result.Item.Arm, result.Item.Row, setting.Key, [.. differsIn]))
        select AddRatio(line, result.Item.Row);

    private async Task<IRemoteRuns> ConnectAsync(ServerConnection server, PlannedArm[] arms, CancellationToken cancellation)
    {
        var places = await server.CountPlaces(cancellation);
        var builds = Builds ?? BuildCheck.CreateForCommand(server);
        foreach (var arm in arms)
            await builds.CompareAsync(arm.Experiment, cancellation);
        return new RemoteRuns(terminal, server, places) { Builds = builds };
    }

    private Study Plan(StudyRequest request, string folder, PlannedArm[] arms, StudyInvocation invocation, IRemoteRuns? remote)
    {
        var outputs = StudyPackage.Results.Append(StudyFile.Name).Append(StudyPackage.Name).Select(name => Path.Combine(folder, name));
        if (arms.Any(arm => arm.Trials > 0))
            outputs = outputs.Append(Path.Combine(folder, StudyCsv.TuningName));
        if (arms[0].Setting != Setting.None)
            outputs = outputs.Concat(StudyPackage.Curves.Select(name => Path.Combine(folder, name)));
        foreach (var (i, arm) in arms.Index())
            InputGuard.For(request.Paths[i % request.Paths.Length], arm.Experiment).Check("--out", outputs);
        StudyPackage.RequireOwnOutputs(folder, outputs.Append(Path.Combine(folder, PackageReview.ListName)));
        Gpus?.CheckGpus(arms.SelectMany(arm => arm.Candidates).Select(candidate => candidate.Experiment));
        return new(folder, arms, request.Seeds, remote, request.Measure, Gpus)
        {
            Supplement = new(invocation, arms),
            Warn = Warn,
            Waiting = ReportWaiting,
            KeepsCheckpoints = KeepsCheckpoints,
        };
    }

    private async Task<IStudyTable> TrainAsync(Study study, StudyForecast forecast, CancellationToken cancellation)
    {
        if (IsJson)
            JsonLines.Write(terminal, Json(forecast));
        using var display = ShowsProgress ? OpenDisplay(study, forecast) : null;
        return await study.RunAsync(ReportEnd, cancellation);

        void ReportEnd(StudyStep step)
        {
            var run = step.Run;
            var line = new { Event = "finished", run.Arm, run.Experiment.Seed, step.IsTrial, step.IsReused, study.Runs };
            if (IsJson)
                JsonLines.Write(terminal, With(run.Setting, line));
            else
                terminal.TryDisplay(() => display?.Ended(step));
        }
    }

    private IStudyDisplay OpenDisplay(Study study, StudyForecast forecast) =>
        terminal.IsInteractive ? new LiveStudyDisplay(terminal, study, forecast) : new StudyDisplay(terminal, study, forecast);

    private void ReportWaiting(int runs)
    {
        var message = runs == 1 ? "waiting for 1 run of another process" : $"waiting for {runs} runs of other processes";
        if (IsJson)
            JsonLines.Write(terminal, new { Event = "waiting", Runs = runs, Message = message });
        else if (!IsQuiet)
            terminal.TryDisplay(() => terminal.Out.WriteLine(message));
    }

    private void ReportPackage(PackageReview review)
    {
        if (review.Note is not null && !IsQuiet)
            terminal.Error.WriteLine($"note: {review.Note}");
        if (review.Warning is not null)
            Warn(review.Warning);
    }

    private void WriteResult(IStudyTable table, string folder, IReadOnlyList<string> warnings)
    {
        if (ShowsProgress)
        {
            terminal.Out.Write('\n');
            new StudyEnding(terminal, table, warnings)
            {
                WriteLocation = () => terminal.Out.WritePath("\ntable and figure: ", folder),
            }.Write();
            return;
        }

        if (IsQuiet)
            terminal.Out.WriteVerbatim(folder);
        else
            JsonLines.Write(terminal, Json(table));
        StudyEnding.WriteWarnings(terminal, warnings);
    }

    private void ExplainInterruption(Study study, bool isRemote)
    {
        terminal.Error.WritePath($"Finished runs ({study.KeptRuns} of {study.Runs}) are kept in ", study.Folder);
        if (!isRemote)
            terminal.Error.WriteLine("Started runs keep their finished rounds.");
        terminal.Error.WriteLine("Run the same command again to resume the study.");
    }

    private void Warn(string warning) => terminal.Error.WriteLine($"warning: {warning}");

    // The line of a sweep also has the values of the varied keys.
    private static JsonObject With(Setting setting, object content)
    {
        var line = JsonLines.Serialize(content);
        if (setting != Setting.None)
        {
            line["setting"] = new JsonObject(setting.Values.Keys.Zip(setting.Labels, (key, label) =>
                KeyValuePair.Create(key, Setting.NumberOf(label) is { } number ? (JsonNode?)number : label)));
        }

        return line;
    }

    private static JsonObject AddRatio(JsonObject line, ArmRow row)
    {
        if (!row.Measure.IsGeometric)
            return line;
        line["ratio"] = row.Ratio?.Mean;
        line["ratio_low"] = row.Ratio?.Low;
        line["ratio_high"] = row.Ratio?.High;
        line["reached"] = row.Reached;
        return line;
    }

    private static object Json(StudyForecast forecast) => new
    {
        Event = "planned",
        forecast.Runs,
        Kept = forecast.CountRuns(RunAction.Keep),
        ToResume = forecast.CountRuns(RunAction.Resume),
        ToExtend = forecast.CountRuns(RunAction.Extend),
        ToTrain = forecast.CountRuns(RunAction.Train),
        AfterTuning = forecast.CountRuns(RunAction.AwaitTuning),
        forecast.Reasons,
        Message = forecast.ToString(),
    };

    private static object Json(Arm arm, ArmRow row, ArmComparison comparison, string[] differsIn) => new
    {
        Event = "compared",
        Arm = row.Name,
        row.Seeds,
        row.Diverged,
        Measure = comparison.Measure.OutputName,
        Result = row.Mean,
        Deviation = row.Results is null ? (double?)null : row.Deviation,
        Difference = row.LinearDifference?.Mean,
        row.LinearDifference?.Low,
        row.LinearDifference?.High,
        row.Verdict,
        comparison.Target,
        RoundsToTarget = double.IsFinite(row.RoundsToTarget) ? row.RoundsToTarget : (double?)null,
        row.Bytes,
        row.Gradients,
        Reason = row.Obstacle?.Explanation,
        DiffersIn = differsIn,
        arm.LabelDistance,
        arm.SpectralGap,
        arm.NeighbourhoodDistance,
    };
}
