using Starling.Experiments.Inputs;
using Starling.Runs.Page;
using Starling.Runs.Studies.Comparisons;
using Starling.Runs.Studies.Tables;

namespace Starling.Server.Page;

/// <summary>The experiments of this server as the page shows them.</summary>
internal sealed class ServerRuns(ExperimentControl control, ServerOptions options, IHostApplicationLifetime lifetime)
    : IRunSource, IDisposable
{
    private readonly ConcurrentDictionary<string, (ExperimentStatus Status, int Done, ListedRun Run)> _listed = new();

    // Only new rounds are read of an experiment that somebody looks at.
    private readonly CurveCache _curves = new();

    public async Task<RunList> List(int count, IReadOnlySet<string> others)
    {
        var (ids, runs) = (await control.Ids(), new List<ListedRun>());
        foreach (var info in await control.List(ids.Reverse().Where((id, place) => place < count || others.Contains(id))))
        {
            if (!_listed.TryGetValue(info.Id, out var known) || known.Status != info.Status || known.Done != info.RoundsDone)
            {
                var run = View(info, await ReadManifest(info), await Read(info, info.RoundsDone));
                _listed[info.Id] = known = (info.Status, info.RoundsDone, run);
            }

            runs.Add(known.Run with { Silos = info.Silos.Count > 0 ? info.Silos : null });
        }

        foreach (var deleted in _listed.Keys.Except(ids))
            _listed.TryRemove(deleted, out _);
        return new(Accepts: true, ids.Length, ListedRun.SeparateVersions(runs))
        {
            // Base64 takes four bytes for three.
            MaxAttachmentBytes = Math.Min(options.MaxAttachmentBytes, options.MaxJsonBytes / 4 * 3),
        };
    }

    public async Task<RunCurves?> Curves(string id, int from)
    {
        try
        {
            return (await Read(await control.Get(id), int.MaxValue)).From(from);
        }
        catch (ApiProblem)
        {
            return null;
        }
    }

    public StudyTable CompareStudy(string id, ComparisonOptions options) =>
        throw new InputException("study: a server stores only the runs of a study; open the study's directory with `starling page`.");

    public Task<byte[]?> ReadReport(string id) => control.ReadFile(id, "report.html");

    public void Dispose() => _curves.Dispose();

    private static ListedRun View(ExperimentInfo info, Manifest manifest, RunCurves curves)
    {
        var (submission, status) = (info.Submission, info.Status);
        return ListedRun.From(info.Id, info.Id, status.State, submission.Resolved, curves, manifest) with
        {
            Inputs = RunInputs.Read(new(info.Id), manifest, submission.Resolved),
            Name = submission.Name,
            Algorithm = submission.Algorithm,
            Rounds = submission.Rounds,
            Message = status.Message,
            Submitter = submission.Submitter,
            StartedAt = $"{submission.SubmittedAt.UtcDateTime:O}",
        };
    }

    // Rounds done are all that there are, unless a damaged one was dropped and made again.
    private async Task<RunCurves> Read(ExperimentInfo info, int done)
    {
        var id = info.Id;
        var known = _curves.Get(id) is { } kept && kept.Round.Length <= done ? kept : RunCurves.None;
        var next = await control.Rounds(id, known.Round.Length + 1, done - known.Round.Length, lifetime.ApplicationStopping);
        if (next.Count == 0)
            return known;
        return _curves.Keep(id, known.With(RunCurves.From(
            [.. next.Select(commit => commit.Record)], Runs.Keys.Configuration.IsDecentralised(info.Submission.Resolved))));
    }

    public async Task<PageDetails> Details(string id)
    {
        var info = await control.Get(id);
        var text = RunConfiguration.RemoveDefaults(info.Submission.Text);
        var archive = info.Submission.ProgramArchive;
        string[] inputs = [.. info.Submission.Inputs.Select(input => input.Name).Where(name => name != archive)];
        return await ReadDetails(info) with { Submitted = new(text, inputs, archive is null ? null : info.Submission.ProgramName) };
    }

    private async Task<PageDetails> ReadDetails(ExperimentInfo info)
    {
        var id = info.Id;
        var configuration = RunConfiguration.From(info.Submission.Resolved);
        if (info.Status.Phase != ExperimentPhase.Complete)
        {
            return await control.Details(id) is { } details
                ? new(RunFinding.Classify(details.Observations, details.Findings), details.Views, configuration)
                : new(info.Submission.Findings ?? [], null, configuration);
        }

        var views = await control.ReadFile(id, "views.json");
        var manifest = await control.ReadManifest(info);
        return new(manifest?.ListFindings() ?? [], views is null ? null : RunViews.Parse(views, "views.json"), configuration);
    }

    public async Task<ScoredRun?> Studied(string id)
    {
        var info = await control.Get(id);
        var manifest = await control.ReadManifest(info);
        if (manifest is null && info.Status.Phase != ExperimentPhase.Diverged)
            return null;
        var commits = await control.Rounds(id, 1, int.MaxValue, lifetime.ApplicationStopping);
        RoundRecord[] rounds = [.. commits.Select(commit => commit.Record)];
        return manifest is null
            ? ScoredRun.Diverged(id, info.Submission.Resolved, rounds)
            : ScoredRun.From(id, manifest, info.Submission.Resolved, rounds);
    }

    private async Task<Manifest> ReadManifest(ExperimentInfo info)
    {
        try
        {
            if (await control.ReadManifest(info) is { } manifest)
                return manifest;
        }
        catch (Exception e) when (e is StarlingException or ApiProblem or StorageException or NewerVersionException)
        {
            // The list also shows experiments whose files are damaged.
        }

        var files = info.Submission.Inputs.ToDictionary(input => ResolvedFile.SimplifyName(input.Name), input => input.Sha256);
        return ScoredRun.CreateManifest(info.Id, info.Status.State, info.Submission.Resolved, info.RoundsDone) with
        {
            Inputs = new() { Files = files },
        };
    }
}
