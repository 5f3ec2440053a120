using System.Security.Cryptography;
using System.Text;
using Starling.Experiments.PlugIns;

namespace Starling.Simulation.Tests.Runs.Reuse;

/// <summary>
/// A sweep with a data file, a plug-in and the files that it opens. The plug-in stands in for a Python one: its algorithm "mine" depends on
/// its code and those files, which it reports as a worker does. Its model "Net" is a translated module.
/// </summary>
internal sealed record EditedProject(TempFolder Folder)
{
    public static readonly string[] Algorithms = ["fedavg", "mine", "fedau"];

    public int Seeds { get; init; } = 1;

    public int Values { get; init; } = 1;

    public int Arms { get; init; } = 2;

    public int Rounds { get; init; } = 2;

    public int Code { get; init; }

    public int Settings { get; init; }

    public int Data { get; init; }

    /// <summary>The version of a large file that the algorithm reads.</summary>
    public int Rows { get; init; }

    /// <summary>The version of the plug-in's main block.</summary>
    public int Main { get; init; }

    /// <summary>The version of the initial weights of "Net". No file reveals it.</summary>
    public int Weights { get; init; }

    /// <summary>The version of the layers of "Net".</summary>
    public int Layers { get; init; }

    /// <summary>A setting of the algorithm that no record has.</summary>
    public int Hidden { get; init; }

    /// <summary>Whether all arms train "Net" instead of a built-in model.</summary>
    public bool HasOwnModel { get; init; }

    public string Python { get; init; } = "python 3; torch 2; avx2";

    public bool WritesFile { get; init; }

    public bool KeepsCheckpoints { get; init; }

    /// <summary>Is called when separate workers load the plug-in.</summary>
    public Action LoadingAgain { get; init; } = () => { };

    /// <summary>Writes the files, and loads them as a new command would.</summary>
    public PlannedArm[] LoadArms()
    {
        Folder.Write("data.csv", "x,label\n" + string.Concat(Enumerable.Range(0, 40).Select(i => $"{(i % 4) + (Data * (i % 3))},{i % 2}\n")));
        var file = Folder.Write("arm.yaml", $$"""
            parallelism: 1
            data: { source: csv, path: data.csv, clients: 2 }
            model: { kind: {{(HasOwnModel ? "Net" : "linear")}} }
            local: { steps: 1, batch_size: 4, learning_rate: 0.1 }
            """);
        var catalogue = LoadPlugIn();
        return
        [
            .. from steps in Enumerable.Range(1, Values)
               from name in Algorithms.Take(Arms)
               let experiment = ExperimentFile.Load(file, [$"name={name}", $"algorithm.name={name}", $"rounds={Rounds}", $"local.steps={steps}"], catalogue)
               select new PlannedArm(name, $"{name}.yaml", [new(new Dictionary<string, string>(), experiment)])
               {
                   Setting = new(new Dictionary<string, string> { ["local.steps"] = $"{steps}" }),
               },
        ];
    }

    public Study Plan(string name) => new(Folder[name], LoadArms(), Seeds) { KeepsCheckpoints = KeepsCheckpoints };

    /// <summary>Describes everything on which a run truly depends, other than its rounds.</summary>
    public string DescribeInputs(PlannedRun run) => $"{run.Label}, data {Data}"
        + (HasOwnModel ? $", weights {Weights}, layers {Layers}" : "")
        + (run.Arm == "mine" ? $", code {Code} {Layers}, settings {Settings}, rows {Rows}" : "");

    public Catalogue LoadPlugIn()
    {
        var opened = new OpenedFiles(Folder.Path) { HasWritten = WritesFile };
        Folder.Write("settings.json", $"{Settings}");
        opened.AddRead("<plug-in>/settings.json", Hash($"{Settings}"), isImporting: true);
        var table = Folder.Write("table.csv", $"{Rows}");
        var modified = (File.GetLastWriteTimeUtc(table) - DateTime.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;
        opened.AddLarge("<plug-in>/table.csv", table, modified, isImporting: true);
        var own = 0.1 + (0.2 * Code) + (0.05 * Settings) + (0.03 * Rows);
        var mine = new AlgorithmEntry(
            "mine", "Mine", "a test", AlgorithmKind.Federated, CompressionUse.Optional, [],
            (_, setup) => FederatedRuntime.Of(new Extending.OwnStart(own, Weighting.Samples), setup with { Local = setup.Local with { LearningRate = 0.1 + Hidden } }))
        {
            Implementation = typeof(Extending.OwnStart),
        };
        var code = $"CODE, LAYERS = {Code}, {Layers}\nif __name__ == '__main__':\n    print({Main})\n";
        var net = new ModelKind("Net", "A test.", [ModuleKeys.Semantics, ModuleKeys.CpuBackend], (options, task) => Translate(options, task, Hash(code)))
        {
            HasOwnStart = true,
        };
        return Catalogue.BuiltIn with
        {
            Algorithms = [.. Catalogue.BuiltIn.Algorithms, mine],
            Models = [.. Catalogue.BuiltIn.Models, net],
            Program = new("mine.py", Folder.Write("mine.py", code), Hash(code))
            {
                Code = new([new("mine.py", Encoding.UTF8.GetBytes(code))]),
                Imported = new(),
                Opened = opened,
                PythonSignature = Python,
                Workers = new Workers(this),
            },
        };
    }

    private Architecture Translate(OptionValues options, ModelTask task, string program)
    {
        var nodes = $$"""
            { "nodes": [{ "op": "linear", "inputs": [0, "weight", "bias"], "shape": [-1, 2] },
              { "op": "mul", "inputs": [1, { "number": {{Layers + 1}} }], "shape": [-1, 2] }], "outputs": [2] }
            """;
        var graph = $$"""
            { "format": 1, "input": [1], "parameters": { "weight": [2, 1], "bias": [2] }, "buffers": {}, "constants": {},
              "training": {{nodes}}, "evaluation": {{nodes}} }
            """;
        var origin = new GraphOrigin("Net", [], GraphOrigin.DescribeSettings([], options, task.Context), program, "{}", []);
        var file = GraphFile.Create(origin, graph, [], DenseModel.Linear.Create(options, task), [0.1f * Weights, 0.2f, 0, 0]);
        return TranslatedModel.Create(file, options, task);
    }

    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private sealed class Workers(EditedProject project) : IPlugInWorkers
    {
        public event EventHandler? KillingGpuWorker { add { } remove { } }

        public event EventHandler<CancellationToken>? VectorsLost { add { } remove { } }

        public Catalogue OpenCatalogue(CancellationToken cancellation)
        {
            project.LoadingAgain();
            return project.LoadPlugIn();
        }

        public IPlugInWorkers CreateSeparate() => this;

        public IPlugInWorkers CreateOnGpu(GpuPlace place) => this;

        public bool TryReleaseGpus() => true;

        public void RetireWorkers()
        {
        }

        public void Dispose()
        {
        }
    }
}
