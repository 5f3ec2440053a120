using Starling.Protos.V1;
using Experiment = Starling.Experiments.Experiment;

namespace Starling.Client.Remote;

/// <summary>Compares the user's C# code in this process with that on the silos, before anything is submitted. Thread-safe.</summary>
/// <param name="report">Receives each difference once. If it throws, it receives the difference every time.</param>
internal sealed class BuildCheck(ServerConnection server, Action<string> report)
{
    private readonly Lock _lock = new();
    private readonly HashSet<string> _reported = [];
    private Task<IReadOnlyList<SiloBuild>>? _asking;
    private IReadOnlyList<SiloBuild> _builds = [];

    /// <summary>Returns the check of a command. It only warns, because the edit may be outside the model.</summary>
    public static BuildCheck CreateWarning(ServerConnection server, Terminal terminal) =>
        new(server, difference => terminal.Error.WriteLine($"warning: {difference}"));

    /// <summary>Returns the check of a program's call, which throws, because nobody would see a warning.</summary>
    public static BuildCheck CreateStrict(ServerConnection server) =>
        new(server, difference => throw new StarlingException($"{difference} To train anyway, pass allowOtherCode: true."));

    /// <summary>Reports the silos that would train an experiment with other code. Built-in components need no call.</summary>
    public async Task CompareAsync(Experiment experiment, CancellationToken cancellation)
    {
        if (UserAssemblies.ListVersions(experiment) is not { } own)
            return;
        _builds = await LazyInitializer.EnsureInitialized(ref _asking, () => server.ListBuilds(cancellation));
        var differing = _builds.Where(build => UserAssemblies.ListDiffering(own, build.Assemblies).Length > 0).ToArray();
        if (differing.Length == 0)
            return;
        var assemblies = RunInput.JoinLabels(differing.SelectMany(build => UserAssemblies.ListDiffering(own, build.Assemblies)));
        var silos = RunInput.JoinLabels(differing.Select(NameSilo).Order(StringComparer.Ordinal));
        var text = $"The code of {assemblies} on {silos} differs from this program's, and that code would be trained; restart the "
            + "server with this build.";
        lock (_lock)
        {
            if (!_reported.Contains(text))
                report(text);
            _reported.Add(text);
        }
    }

    /// <summary>After <see cref="CompareAsync"/>, whether a run had other code than this process, and the silos no longer do.</summary>
    public bool IsSuperseded(StoredRun run, Experiment experiment)
    {
        var own = UserAssemblies.ListVersions(experiment);
        var hadOtherCode = HasFinding(run) || UserAssemblies.ListDiffering(own, run.Manifest.Inputs?.Assemblies).Length > 0;
        return hadOtherCode && _builds.Count > 0 && _builds.All(build => UserAssemblies.ListDiffering(own, build.Assemblies).Length == 0);
    }

    /// <summary>Whether a run records that a silo had other code than its submitter.</summary>
    public static bool HasFinding(StoredRun run) => run.Manifest.ListFindings().Any(finding => finding.Topic == Topics.OtherBuild);

    private static string NameSilo(SiloBuild build) => build.Silo == "" ? "the server" : $"silo {build.Silo}";
}
