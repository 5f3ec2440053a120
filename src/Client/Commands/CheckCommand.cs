using Starling.Client.Reference;
using Starling.Runs.Checks;

namespace Starling.Client.Commands;

/// <summary><c>starling check</c>: whether the results of an algorithm of one's own depend on chance.</summary>
internal sealed class CheckCommand(Terminal terminal, Catalogue catalogue)
{
    private const string Small = """
        name: check
        seed: 1
        rounds: 6
        data: { source: digits, clients: 10, partition: { kind: dirichlet, alpha: 0.3 } }
        model: { kind: linear }
        local: { steps: 5, batch_size: 16, learning_rate: 0.1 }
        participation: { kind: uniform, count: 5 }
        """;

    private readonly Argument<string?> _file = new("file")
    {
        Description = "Experiment file that uses the algorithm. Default: a small experiment for each algorithm in the plug-in.",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string[]> _sets = SharedOptions.Sets();

    public Command Create() => new ExampleCommand(
        "check",
        "Check that an algorithm is deterministic: thread count, reused memory, a retried round or a restart must not change its results.",
        "starling check fedmine.cs",
        "starling check fedmine.cs fedmine.yaml")
    {
        _file, _sets,
    }.Does((parsed, _) => Task.Run(() =>
    {
        var sets = parsed.GetValue(_sets)!;
        var files = parsed.GetValue(_file) is { } file ? [CheckedFile.Load("check", file, sets, catalogue)] : OwnAlgorithms(sets);
        files[0].WriteOverrideNotes(terminal);
        bool[] hold = [.. files.Select(file => file.Naming(() => Holds(file.Experiment)))];
        return hold.All(holds => holds) ? ExitCode.Done : ExitCode.Failed;
    }));

    private CheckedFile[] OwnAlgorithms(string[] sets)
    {
        var own = catalogue.Algorithms.Except(Catalogue.BuiltIn.Algorithms).ToArray();

        // An imported algorithm may be a mere base class.
        var defined = own.ExceptBy(catalogue.Program?.ImportedAlgorithms ?? [], algorithm => algorithm.Name).ToArray();
        own = defined.Length > 0 ? defined : own;
        CheckedFile[] files =
        [
            .. own.Select(algorithm => SmallExperiment(algorithm.Name, [.. AlgorithmPages.Sets(algorithm), .. sets])),
            .. ListPythonComponents().Select(component => SmallExperiment(component.Name, [.. component.Sets, .. sets])),
        ];
        return files.Length > 0
            ? files
            : throw new InputException(
                "check: there is no algorithm to check; use `starling check FILE.cs` or `starling check FILE.yaml`.");
    }

    // Each is checked with a built-in algorithm.
    private IEnumerable<(string Name, string[] Sets)> ListPythonComponents()
    {
        foreach (var name in PlugInChecks.ListPythonNames(catalogue.Topologies))
            yield return (name, ["algorithm={ name: sgp }", "participation={ kind: full }", $"topology={{ kind: {name} }}"]);
        foreach (var name in PlugInChecks.ListPythonNames(catalogue.Compressors))
            yield return (name, ["algorithm={ name: fedavg }", $"compression={{ up: {{ kind: {name} }} }}"]);
        foreach (var name in PlugInChecks.ListPythonNames(catalogue.Participation))
            yield return (name, ["algorithm={ name: fedavg }", $"participation={{ kind: {name} }}"]);
    }

    private CheckedFile SmallExperiment(string subject, string[] all)
    {
        const string Name = "the default experiment";
        try
        {
            return new(Name, all, ExperimentFile.Parse(Small, Name, all, catalogue));
        }
        catch (InputException e)
        {
            var program = catalogue.Program?.Name ?? "FILE.cs";
            throw new InputException(
                [.. e.Faults, $"check: write an experiment that {subject} supports and run `starling check {program} FILE.yaml`."]);
        }
    }

    private bool Holds(Experiment experiment)
    {
        var faults = 0;
        var components = PlugInChecks.ListPythonNames(PlugInUse.SelectKinds(experiment, catalogue));
        foreach (var (number, (rule, fault)) in new AlgorithmCheck(experiment).Run().Index())
        {
            if (number == 0)
                terminal.Out.WriteLine(string.Join(" with ", components.Prepend(experiment.Algorithm.Name)));
            terminal.Out.WriteLine($"  {(fault is null ? "passed" : "FAILED")} {rule}");
            if (fault is null)
                continue;
            faults++;
            terminal.Out.WriteLine($"         {fault}");
        }

        return faults == 0;
    }
}
