using System.Collections.Concurrent;
using Starling.Protos.V1;
using Experiment = Starling.Experiments.Experiment;

namespace Starling.Client.Remote;

/// <summary>Compares the user's C# code in this process with that on the silos, before anything is submitted. Thread-safe.</summary>
/// <param name="report">Receives each difference once. If it throws, it receives the difference every time.</param>
internal sealed class BuildCheck(ServerConnection server, Action<string> report)
{
    private readonly Lock _lock = new();
    private readonly HashSet<string> _reported = [];
    private readonly ConcurrentDictionary<ModelKey, Lazy<Task<bool?>>> _moduleMatches = [];
    private Task<IReadOnlyList<SiloBuild>>? _asking;
    private IReadOnlyList<SiloBuild> _builds = [];

    /// <summary>Returns the check of a command.</summary>
    public static BuildCheck CreateForCommand(ServerConnection server) => new(server, difference => throw new InputException(difference));

    /// <summary>Returns the check of a call that allows other code.</summary>
    public static BuildCheck CreateWarning(ServerConnection server, IStudyObserver observer) => new(server, observer.ReportWarning);

    /// <summary>Returns the check of a program's call, which can allow other code.</summary>
    public static BuildCheck CreateStrict(ServerConnection server) =>
        new(server, difference => throw new StarlingException($"{difference} To train anyway, pass allowOtherCode: true."));

    /// <summary>Reports the silos that would train an experiment with other code or settings. Built-in components need no call.</summary>
    public async Task CompareAsync(Experiment experiment, CancellationToken cancellation)
    {
        var difference = await CompareAssembliesAsync(experiment, cancellation) ?? await CompareModulesAsync(experiment, cancellation);
        if (difference is null)
            return;
        lock (_lock)
        {
            if (!_reported.Contains(difference))
                report(difference);
            _reported.Add(difference);
        }
    }

    /// <summary>After <see cref="CompareAsync"/>, whether a run had other code than this process, and the silos no longer do.</summary>
    public bool IsSuperseded(StoredRun run, Experiment experiment)
    {
        var own = UserAssemblies.ListVersions(experiment);
        var hadOtherCode = HasFinding(run) || UserAssemblies.ListDiffering(own, run.Manifest.Inputs?.Assemblies).Length > 0;
        if (!hadOtherCode || _builds.Any(build => UserAssemblies.ListDiffering(own, build.Assemblies).Length > 0))
            return false;
        var hasSameModule = _moduleMatches.GetValueOrDefault(ModelKey.From(experiment))?.Value.GetAwaiter().GetResult();
        return hasSameModule ?? _builds.Count > 0;
    }

    /// <summary>Whether a run records that a silo had other code than its submitter.</summary>
    public static bool HasFinding(StoredRun run) => run.Manifest.Findings.Any(finding => finding.Topic == Topics.OtherBuild);

    private async Task<string?> CompareAssembliesAsync(Experiment experiment, CancellationToken cancellation)
    {
        if (UserAssemblies.ListVersions(experiment) is not { } own)
            return null;
        _builds = await LazyInitializer.EnsureInitialized(ref _asking, () => server.ListBuilds(cancellation));
        var differing = _builds.Where(build => UserAssemblies.ListDiffering(own, build.Assemblies).Length > 0).ToArray();
        if (differing.Length == 0)
            return null;
        var assemblies = RunInput.JoinLabels(differing.SelectMany(build => UserAssemblies.ListDiffering(own, build.Assemblies)));
        var silos = RunInput.JoinLabels(differing.Select(NameSilo).Order(StringComparer.Ordinal));
        return $"The code of {assemblies} on {silos} differs from this program's, and that code would be trained; restart the "
            + "server with this build.";
    }

    // One comparison serves all seeds and arms of a model, because each sends the experiment's files.
    private async Task<string?> CompareModulesAsync(Experiment experiment, CancellationToken cancellation)
    {
        if (!experiment.Catalogue.Models.Named(experiment.Model.Kind).HasTrial)
            return null;
        var match = _moduleMatches.GetOrAdd(ModelKey.From(experiment), _ => new(() => MatchTrialsAsync(experiment, cancellation)));
        if (await match.Value != false)
            return null;
        return $"The server's {experiment.Model.Kind} computes other results than this program's, so it has other settings or other code; "
            + "restart the server with the same settings, or declare them as options of the model.";
    }

    // Returns null if the two trials cannot be compared.
    private async Task<bool?> MatchTrialsAsync(Experiment experiment, CancellationToken cancellation)
    {
        try
        {
            using var fitted = new FittedFiles(server);
            var file = await fitted.Resolve(experiment, cancellation);
            if (file.Trial is null || await server.CheckAll([file], cancellation) is not [var answer])
                return null;
            var served = ProtoMapping.ReadTrial(answer.Trial);
            return TrialHash.AreComparable(file.Trial, served) ? file.Trial == served : null;
        }
        catch (StarlingException)
        {
            // A study whose runs are all kept needs no server. Otherwise, its first submission reports the fault.
            return null;
        }
    }

    private static string NameSilo(SiloBuild build) => build.Silo == "" ? "the server" : $"silo {build.Silo}";

    private sealed record ModelKey(string Kind, OptionValues Options)
    {
        public static ModelKey From(Experiment experiment) => new(experiment.Model.Kind, experiment.Model.Options);
    }
}
