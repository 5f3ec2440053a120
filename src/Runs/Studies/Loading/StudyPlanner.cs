namespace Starling.Runs.Studies.Loading;

/// <summary>Turns a request into a study that is ready to run.</summary>
internal sealed class StudyPlanner(Catalogue catalogue, IStudyObserver observer)
{
    /// <inheritdoc cref="StudyRunner.KeepsCheckpoints"/>
    public bool KeepsCheckpoints { get; init; }

    /// <summary>The places of <c>--gpus</c>, or null.</summary>
    public GpuPlaces? Gpus { get; init; }

    /// <summary>Returns the server that will train some arms. Null if this process trains them.</summary>
    public Func<PlannedArm[], CancellationToken, Task<IRemoteRuns>>? Connect { get; init; }

    /// <summary>Validates the study, finds the runs that it can keep, and reports its notes. Nothing is trained.</summary>
    /// <param name="folder">Full path of the study directory.</param>
    /// <exception cref="InputException">An option or experiment is invalid.</exception>
    public async Task<(Study Study, StudyForecast Forecast)> PrepareAsync(
        StudyRequest request, string folder, CancellationToken cancellation)
    {
        var validator = new RunValidator(request.Seeds, cancellation) { IsRemote = Connect is not null, Measure = request.Measure };
        var former = StudyFile.Read(folder);
        var loader = new ArmLoader(request, Gpus?.Catalogues[0] ?? catalogue, former, validator)
        {
            Defaults = former is null ? null : new(folder, former, DefaultChange.All),
        };
        Study study;
        StudyForecast forecast;
        IReadOnlyList<string> checkNotes;
        using (observer.BeginCheck())
        {
            var arms = await Task.Run(() => loader.Load(cancellation), cancellation);
            if (former is not null)
            {
                var columns = new StoredColumns(folder, former);
                arms = Array.ConvertAll(arms, arm => columns.Merge(arm, request.Measure));
            }

            var remote = Connect is null ? null : await Connect(arms, cancellation);
            study = await Task.Run(() => Plan(request, folder, arms, loader.DescribeInvocation(), remote), cancellation);
            (forecast, checkNotes) = await Task.Run(() => study.CheckStoredRuns(TimeProvider.System, cancellation), cancellation);
        }

        foreach (var note in loader.Notes.Concat(validator.Notes).Concat(checkNotes))
            observer.ReportNote(note);
        foreach (var warning in study.Warnings)
            observer.ReportWarning(warning);
        return (study, forecast);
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
            Warn = observer.ReportWarning,
            Waiting = observer.ReportWaiting,
            KeepsCheckpoints = KeepsCheckpoints,
        };
    }
}
