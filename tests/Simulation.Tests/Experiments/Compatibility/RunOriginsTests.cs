using System.Reflection;
using Starling.Experiments.PlugIns;

namespace Starling.Simulation.Tests.Experiments.Compatibility;

public sealed class RunOriginsTests : IDisposable
{
    private const string Yaml = """
        rounds: 1
        model: { kind: linear }
        local: { steps: 1, batch_size: 8, learning_rate: 0.1 }
        algorithm: { name: fedavg }

        """;

    private const string Simulated = Yaml + "data: { source: digits, clients: 2 }\n";
    private const string External = Yaml + "data: { source: external, external_clients: 2, features: 4, classes: 2 }\n";
    private const string Listed = "corrections: [python-options, task-dropout, module-construction, lent-module]\n";

    private static readonly Catalogue _python = Catalogue.BuiltIn with
    {
        Program = new("plug.py", "plug.py", "0")
        {
            Workers = DispatchProxy.Create<IPlugInWorkers, NoWorkers>(),
            WorkerVersion = PlugInRun.NewestVersion,
        },
    };

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    // A new rule adds its name to some origins. Any other difference changes how stored experiments train.
    [Fact]
    public void EveryOrigin_LacksTheRulesOfItsSnapshot()
    {
        var text = new System.Text.StringBuilder();
        foreach (var (origin, experiment) in ListOrigins())
        {
            text.AppendLine($"{origin} (worker {experiment.PlugInRun!.WorkerVersion}) lacks:");
            foreach (var line in ListMissing(experiment).Order(StringComparer.Ordinal).Chunk(6))
                text.AppendLine($"  {string.Join(' ', line)}");
        }

        Snapshot.Matches("rules-of-origins", text.ToString());
    }

    private IEnumerable<(string, Experiment)> ListOrigins()
    {
        var fresh = ExperimentFile.Load(Write(Simulated), [], _python);
        yield return ("A new experiment", Start(fresh));
        yield return ("A new experiment with listed corrections", Start(ExperimentFile.Load(Write(Simulated + Listed), [], _python)));
        yield return ("A new experiment with sites", Start(ExperimentFile.Load(Write(External + Listed), [], _python)));
        yield return ("A stored run", Start(ExperimentFile.LoadStored(Write(Simulated), _python)));
        yield return ("A stored run with listed corrections", Start(ExperimentFile.LoadStored(Write(Simulated + Listed), _python)));
        foreach (var version in (int?[])[null, 2, 3, 4, 5])
        {
            var catalogue = _python with { Program = _python.Program! with { WorkerVersion = version } };
            yield return ("A stored run", Start(ExperimentFile.LoadStored(Write(Simulated), catalogue)));
        }

        yield return ("A new submission", Start(ExperimentFile.ParseSubmitted(Simulated, _folder.Path, _python)));
        foreach (var version in (int?[])[null, 3, 5])
        {
            var catalogue = PlugInChecks.LimitVersion(_python, version);
            yield return ("A stored submission", Start(ExperimentFile.ParseStored(Simulated, _folder.Path, catalogue)));
        }

        yield return ("A stored submission with sites and listed corrections", Start(ExperimentFile.ParseStored(External + Listed, _folder.Path, _python)));
        var study = ExperimentFile.LoadForEarlierStudy(Write(Simulated), [], _python);
        yield return ("A study of format 1 to 3", Start(study with { Origin = RunOrigins.ForStudy(study.Origin, false, false, false) }));
        yield return ("A later study without translation", Start(fresh with { Origin = RunOrigins.ForStudy(fresh.Origin, false, false, false) }));
        yield return ("A later study with limited translation", Start(fresh with { Origin = RunOrigins.ForStudy(fresh.Origin, true, false, false) }));
        yield return ("A study of format 7", Start(fresh with { Origin = RunOrigins.ForStudy(fresh.Origin, true, true, false) }));
        yield return ("An experiment for a server without graphs", Start(fresh with { Origin = RunOrigins.WithoutGraphs(fresh.Origin) }));
        yield return ("An experiment for a server with graph format 1", Start(fresh with { Origin = RunOrigins.WithFirstGraphs(fresh.Origin) }));
        var site = PlugInChecks.StartRun(ExternalSetup.Read(External + "corrections: [python-options]", _python));
        yield return ("A site", site);
        yield return ("The model of a site", site with { Origin = RunOrigins.KeepStoredChoices(site.Origin) });
    }

    private static Experiment Start(Experiment experiment) => PlugInChecks.StartRun(experiment);

    private static IEnumerable<string> ListMissing(Experiment experiment) =>
        Enum.GetValues<Rule>().Where(rule => !experiment.Rules.Has(rule)).Select(rule => $"{rule}");

    private string Write(string yaml)
    {
        File.WriteAllText(_folder["experiment.yaml"], yaml);
        return _folder["experiment.yaml"];
    }

    public class NoWorkers : DispatchProxy
    {
        protected override object Invoke(MethodInfo? targetMethod, object?[]? args) => throw new NotSupportedException();
    }
}
