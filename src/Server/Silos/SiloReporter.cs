using Starling.Experiments.Inputs;
using Starling.Runs.Keys;

namespace Starling.Server.Silos;

/// <summary>Keeps the <see cref="SiloReport"/> of one loaded experiment up to date. Thread-safe.</summary>
/// <param name="silo">This silo's name for messages.</param>
internal sealed class SiloReporter(ExperimentStore store, string id, string silo, ILogger? log)
{
    private readonly Lock _lock = new();
    private OpenedFiles? _opened;
    private SiloReport? _report;
    private RecordKey? _key;
    private bool _isOutdated;

    /// <summary>Whether <see cref="ReportSetup"/> has found the data, the model and the C# code of the submission.</summary>
    public bool MatchesSubmission { get; private set; }

    /// <summary>Stores the report once the experiment is loaded. Without Python, a difference or a note, there is none.</summary>
    public void ReportSetup(Submission submission, RunSetup setup)
    {
        var keys = submission.LacksDefaults ? [] : SetupKeys.ListDiffering(submission.Resolved, setup.File.Text);
        var signature = setup.File.NeedsProgram ? setup.File.Program?.PythonSignature : null;
        var assemblies = UserAssemblies.ListDiffering(UserAssemblies.ListVersions(setup.Experiment), submission.Assemblies);
        var hasOtherModule = TrialHash.Differ(setup.Architecture.Module?.Trial, submission.Trial);
        MatchesSubmission = keys.Count == 0 && assemblies.Length == 0 && !hasOtherModule;
        foreach (var assembly in assemblies)
            log?.OtherBuild(id, assembly);
        lock (_lock)
        {
            _report = new(silo, keys, signature, Files: null)
            {
                DifferingAssemblies = assemblies.Length > 0 ? assemblies : null,
                HasOtherModule = hasOtherModule,
                CorrectedFromRound = Correction.ListChanging(setup).Length > 0 ? store.RoundsDone(id) + 1 : null,
            };
            _isOutdated = true;
            Save();
        }

        setup.Experiment.PlugInRun?.WatchFindings(ReportFindings);
    }

    /// <summary>Adds what a worker has opened. The record is written before the result of that worker's call can be committed.</summary>
    public void ReportFiles(IReadOnlyList<OpenedFile> files)
    {
        lock (_lock)
        {
            _isOutdated |= _opened is null || files.Count > 0;
            _opened ??= new(plugInFolder: "");
            foreach (var file in files)
                file.AddTo(_opened);
            TrySave();
        }
    }

    // The silo that publishes the run may be another one, or may have loaded the experiment again since.
    private void ReportFindings(IReadOnlyList<RunFinding> findings)
    {
        lock (_lock)
        {
            if (findings.Count <= (_report!.WorkerNotes?.Count ?? 0) + (_report.WorkerFaults?.Count ?? 0))
                return;
            var faults = RunFinding.ListTexts(findings.Where(finding => finding.Severity == Severities.Misleading));
            _report = _report with
            {
                WorkerNotes = [.. RunFinding.ListTexts(findings).Except(faults)],
                WorkerFaults = faults.Length > 0 ? faults : null,
            };
            _isOutdated = true;
            TrySave();
        }
    }

    private void TrySave()
    {
        try
        {
            Save();
        }
        catch (Exception e) when (e is OperationCanceledException || StorageException.IsUnavailable(e))
        {
            // The call has succeeded, and the next report tries again.
        }
    }

    private void Save()
    {
        if (MatchesSubmission && _report is { PythonSignature: null, WorkerNotes: null, CorrectedFromRound: null })
            return;

        // A stopped experiment is also loaded to fetch its files, which must not change what is known about its rounds.
        if (_report is null || !_isOutdated || !store.ReadStatusOrDeleted(id).IsActive)
            return;
        var report = _report with { Files = _report.PythonSignature is null ? null : _opened?.ListOpened() };
        if (_key is { } key)
            report.Replace(store.Records, key);
        else
            _key = report.Add(store.Records, id);
        _isOutdated = false;
    }
}
