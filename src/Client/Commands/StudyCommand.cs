namespace Starling.Client.Commands;

/// <summary>What <c>starling run</c> does with <c>--seeds</c>: every file with every seed, then a table and a figure.</summary>
internal sealed class StudyCommand(Terminal terminal, Catalogue catalogue) : IStudyObserver
{
    /// <summary>The value of <c>--quiet</c>.</summary>
    public bool IsQuiet { get; init; }

    /// <summary>The value of <c>--json</c>.</summary>
    public bool IsJson { get; init; }

    /// <summary>The value of <c>--keep-checkpoints</c>.</summary>
    public bool KeepsCheckpoints { get; init; }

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
        var planner = new StudyPlanner(catalogue, this)
        {
            KeepsCheckpoints = KeepsCheckpoints,
            Gpus = Gpus,
            Connect = server is null ? null : new StudyServer(this, server, BuildCheck.CreateForCommand(server)).ConnectAsync,
        };
        var (study, forecast) = await planner.PrepareAsync(request, folder, cancellation);
        if (request.Launcher is { } launcher && IsJson)
            study.RoundFinished = new LauncherEvents(terminal, study, launcher.ReportsRounds).ReportRound;
        try
        {
            var table = await TrainAsync(study, forecast, cancellation);
            ReportPackage(study.Review!);
            WriteResult(table, study.Folder, study.TableWarnings);
        }
        catch (OperationCanceledException interruption)
        {
            var code = Failures.Report(interruption, terminal.Error);
            ExplainInterruption(study, isRemote: server is not null);
            return code;
        }

        return ExitCode.Done;
    }

    public void Report(string line) => terminal.Error.WriteLine(line);

    public void SuggestCommand(string introduction, string command) => terminal.Error.WriteCommand(introduction, command);

    public IDisposable? BeginCheck() =>
        ShowsProgress && terminal.IsInteractive ? new StatusArea(terminal, _ => ["Checking the runs…"]) : null;

    public void ReportWaiting(int runs)
    {
        var message = runs == 1 ? "waiting for 1 run of another process" : $"waiting for {runs} runs of other processes";
        if (IsJson)
            JsonLines.Write(terminal, new { Event = "waiting", Runs = runs, Message = message });
        else if (!IsQuiet)
            terminal.TryDisplay(() => terminal.Out.WriteLine(message));
    }

    private async Task<StudyTable> TrainAsync(Study study, StudyForecast forecast, CancellationToken cancellation)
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

    private void ReportPackage(PackageReview review)
    {
        if (review.Note is not null && !IsQuiet)
            terminal.Error.WriteLine($"note: {review.Note}");
        if (review.Warning is not null)
            StudyEnding.WriteWarnings(terminal, [review.Warning]);
    }

    private void WriteResult(StudyTable table, string folder, IReadOnlyList<string> warnings)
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
            JsonLines.Write(terminal, ResultFields.ListLines(table.Comparison));
        StudyEnding.WriteWarnings(terminal, warnings);
    }

    private void ExplainInterruption(Study study, bool isRemote)
    {
        terminal.Error.WritePath($"Finished runs ({study.KeptRuns} of {study.Runs}) are kept in ", study.Folder);
        if (!isRemote)
            terminal.Error.WriteLine("Started runs keep their finished rounds.");
        terminal.Error.WriteLine("Run the same command again to resume the study.");
    }

    // The line of a sweep also has the values of the varied keys.
    private static JsonObject With(Setting setting, object content)
    {
        var line = JsonLines.Serialize(content);
        if (setting != Setting.None)
            line["setting"] = JsonLines.Serialize(setting.ListTypedValues());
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
}
