using Starling.Runs.Observations;

namespace Starling.Client.Display;

/// <summary>Displays the progress of a run in this process.</summary>
/// <param name="terminal">Gets messages about failures.</param>
/// <param name="display">Shows rounds; disposed at the end.</param>
internal sealed class RunWatch(Terminal terminal, IRunDisplay display) : IRunObserver
{
    private RunSetup? _setup;
    private RunProgress? _progress;
    private string? _directory;

    /// <summary>Runs an experiment to its exit code; a failure is reported with what can be done about it.</summary>
    public async Task<int> FollowAsync(Func<IRunObserver, RunResult> run)
    {
        try
        {
            using (display)
            {
                display.Loading();
                var result = await Task.Run(() => run(this));
                var end = new RunEnd(result.Directory, result.FinalHash, result.WallSeconds, result.Remark)
                {
                    Findings = result.Findings,
                    Best = result.Best,
                    Privacy = _setup!.GuaranteeAfter(_progress!.Round),
                };
                display.Ended(end, _progress);
            }

            return ExitCode.Done;
        }
        catch (Exception failure)
        {
            var code = Failures.Report(failure, terminal.Error);
            if (_directory is not null)
                WriteRemedy(code, _directory);
            return code;
        }
    }

    public void Started(RunSetup setup, string directory, int roundsDone)
    {
        (_setup, _directory) = (setup, directory);
        var experiment = setup.Experiment;
        var plan = new PlanView(
            experiment.Name, experiment.Algorithm.Name, setup.Clients, setup.Architecture.Parameters.Dim, experiment.Rounds,
            roundsDone, setup.Notes)
        {
            IsDecentralised = experiment.IsDecentralised,
            Measure = ScoredMeasure.Choose(setup),
            HasPersonalPart = setup.HasPersonalPart,
            EstimatedColumns = Estimates.ListColumns(setup.File.Text),
            Findings = setup.ListStoredFindings(),
            ChanceAccuracy = ChanceLevel.FindAccuracy(setup),
            Remedy = ChanceLevel.FindRemedy(setup),
        };
        _progress = new RunProgress(plan);
        foreach (var row in roundsDone > 0 ? MetricsCsv.Read(new RunFolder(directory).Metrics).Take(roundsDone) : [])
            _progress.Add(row);
        display.Started(plan);
    }

    public void Observed(IReadOnlyList<string> observations) => display.Observed(observations);

    public void RoundFinished(RoundRecord record)
    {
        _progress!.Add(record);
        display.Finished(record, _progress);
    }

    private void WriteRemedy(int code, string directory)
    {
        var error = terminal.Error;
        if (code == ExitCode.Diverged)
        {
            error.WritePath("The run directory is kept: ", directory);
            return;
        }

        var command = "starling resume";
        if (ProgramFile.Running is { } plugIn)
            command += $" {error.QuotePath(LocatePlugIn(plugIn, directory))}";
        error.WriteCommand("Resume with: ", $"{command} {error.QuotePath(directory)}");
    }

    private string LocatePlugIn(ProgramSource plugIn, string directory)
    {
        // A notebook's file is deleted when this process ends.
        if (plugIn.Code is { } code && NotebookFile.ComputeHash(code) is not null)
            return Path.Combine(new RunFolder(directory).Inputs, plugIn.Name);
        var isInWorkingDirectory = Path.GetFullPath(plugIn.Name) == plugIn.Path;
        return isInWorkingDirectory && !terminal.Error.IsTerminal ? plugIn.Name : plugIn.Path;
    }
}
