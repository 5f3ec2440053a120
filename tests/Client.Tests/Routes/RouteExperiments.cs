using Starling.Python;
using Starling.Simulation.Tests.Generated;

namespace Starling.Client.Tests.Routes;

/// <summary>
/// Adds inputs to the generated combinations that a route could prepare in its own way. Five consecutive seeds have numeric data, a raw
/// table, a pretrained start, both of these, and a plug-in.
/// </summary>
internal sealed class RouteExperiments : IDisposable
{
    private const int Kinds = 5;

    private static readonly string[] _table =
    [
        "data.path=raw-train.csv", "data.test_path=raw-test.csv", "data.image=null", "data.label=label", "data.ignore_columns=[id]",
        "data.categories=auto", "data.missing=mean",
    ];

    // A plug-in's algorithm replaces a built-in one of the same family, whose required sections it needs.
    private static readonly (string? Algorithm, string Set)[] _plugInUses =
    [
        (null, "model={ kind: Net }"),
        ("fedavg", "algorithm={ name: Controlled }"),
        (null, "model={ kind: Net, cpu_backend: python }"),
        ("dfedavg", "algorithm={ name: Extrapolated }"),
        (null, "compression.up={ kind: Dithered }"),
    ];

    private readonly Workbench _bench = new();
    private readonly TempFolder _runs = new();
    private readonly Dictionary<string, string> _pretrained = [];
    private readonly string _plugIn;
    private PythonPlugIn? _program;

    public RouteExperiments()
    {
        _plugIn = _bench.Write("plug_in.py", File.ReadAllText(SourceTree.Path("tests/Client.Tests/Routes/plug_in.py")));
        _bench.Write("raw-train.csv", WriteTable(Samples.Train, isEarlier: false));
        _bench.Write("raw-test.csv", WriteTable(Samples.Test, isEarlier: false));
        _bench.Write("earlier-train.csv", WriteTable(Samples.Train, isEarlier: true));
    }

    public static bool UsesPlugIn(int seed) => seed % Kinds == Kinds - 1;

    public async Task<RouteExperiment> DrawAsync(int seed)
    {
        var plain = new Combination(Workbench.ChooseAlgorithm(seed), []);
        var inputs = seed % Kinds;
        _bench.Catalogue = Catalogue.BuiltIn;
        if (UsesPlugIn(seed))
        {
            _program ??= new(_plugIn);
            _bench.Catalogue = RouteExperiment.CreateCatalogue(_program);
            var (algorithm, set) = _plugInUses[seed / Kinds % _plugInUses.Length];
            plain = new(algorithm is null ? plain.Algorithm : AlgorithmCatalogue.All.Named(algorithm), [set]);
            inputs = seed / Kinds % (Kinds - 1);
        }

        var hasTable = inputs is 1 or 3;
        var isPretrained = inputs is 2 or 3;
        if (hasTable)
            plain = plain.With(_table);

        // A pretrained start leaves data.normalise unset, so that every route must take it from the model.
        if (isPretrained)
            plain = plain.With($"model.init={{ path: {await PretrainAsync(plain, hasTable)} }}");
        else if (hasTable)
            plain = plain.With("data.normalise=true");

        // Some algorithms need their own model or compressor.
        if (_bench.TryLoad(plain.With($"seed={seed}")) is null)
            plain = plain with { Algorithm = AlgorithmCatalogue.All.Named("fedavg") };
        return new(seed, _bench.ExperimentPath, _bench.Draw(seed, plain).Sets, UsesPlugIn(seed) ? _plugIn : null);
    }

    public void Dispose()
    {
        _program?.Dispose();
        _bench.Dispose();
        _runs.Dispose();
    }

    // The table of the pretrained model has its columns in another order, and a category that the others lack.
    private static string WriteTable((double[] X, int Label)[] samples, bool isEarlier)
    {
        string[] wards = isEarlier ? ["north", "east", "", "south", "west"] : ["north", "east", "", "south"];
        string[] header = ["id", "ward", "age", "weight", "dose", "label"];
        var rows = samples.Select((sample, row) => new[]
        {
            $"p{row}",
            wards[(sample.Label + (row / 7)) % wards.Length],
            $"{Math.Round(50 + (30 * sample.X[0]))}",
            row % 9 == 4 ? "" : $"{Math.Round(700 + (200 * sample.X[1]))}",
            row % 11 == 5 ? "NA" : $"{sample.X[2]}",
            $"grade {"ABCD"[sample.Label]}",
        });
        return string.Concat(rows.Prepend(header).Select(cells => string.Join(',', isEarlier ? Enumerable.Reverse(cells) : cells) + "\n"));
    }

    // Returns the name of a model file that fits the combination's model and data.
    private async Task<string> PretrainAsync(Combination combination, bool hasTable)
    {
        string[] model = [.. combination.Problem.Where(set => Combination.KeyOf(set) == "model")];
        string[] data = hasTable ? [.. _table, "data.path=earlier-train.csv", "data.test_path=null"] : [];
        string[] sets = [.. model, .. data, "algorithm={ name: fedavg }", "data.partition={ kind: iid }", "data.normalise=true"];
        var key = string.Join(' ', sets);
        if (_pretrained.TryGetValue(key, out var name))
            return name;

        var pretraining = new RouteExperiment(0, _bench.ExperimentPath, sets, model is [] ? null : _plugIn);
        var (code, run, error) = await pretraining.RunAsync(["run", .. pretraining.Arguments, "--out", _runs.Path, "--quiet"]);
        Assert.True(code == ExitCode.Done, error);
        name = $"pretrained-{_pretrained.Count}.safetensors";
        File.Copy(Path.Combine(run.Trim(), "model.safetensors"), Path.Combine(Path.GetDirectoryName(_bench.ExperimentPath)!, name));
        _pretrained.Add(key, name);
        return name;
    }
}
