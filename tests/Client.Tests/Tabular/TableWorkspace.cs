using System.Globalization;
using Starling.Training.Data;

namespace Starling.Client.Tests.Tabular;

/// <summary>A directory with the table data.csv, and experiments on it.</summary>
public abstract class TableWorkspace : IDisposable
{
    protected TempFolder Folder { get; } = new();

    public void Dispose()
    {
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static float[][] ReadRows(Dataset samples)
    {
        var values = new float[samples.Count * samples.Features];
        samples.Gather([.. Enumerable.Range(0, samples.Count)], values);
        return [.. values.Chunk(samples.Features)];
    }

    protected static double Parse(string number) => double.Parse(number, CultureInfo.InvariantCulture);

    /// <summary>A number from 0 to 1 that looks random.</summary>
    protected static double Draw(int row) => Math.Round(((row * row * 7919L) + (row * 104729L)) % 10007 / 10007.0, 4);

    protected static async Task<string> Succeed(params string[] arguments)
    {
        var (code, output, error) = await Captured.RunAsync(arguments);
        Assert.True(code == ExitCode.Done, output + error);
        return output;
    }

    protected static string ReadHash(string run) => Manifest.Read(Path.Combine(run, "manifest.json")).Hashes.Final!;

    protected static RoundRecord ReadLastRound(string run) => MetricsCsv.Read(Path.Combine(run, "metrics.csv"))[^1];

    protected string WriteTable(string header, int rows, Func<int, string> format, string name = "data.csv") =>
        Folder.Write(name, string.Join('\n', Enumerable.Range(0, rows).Select(format).Prepend(header)) + "\n");

    protected string WriteExperiment(string data) => Folder.Write("table.yaml", $$"""
        rounds: 5
        data: { source: csv, path: data.csv, {{data}} }
        model: { kind: linear }
        local: { steps: 1, batch_size: 16, learning_rate: 0.5 }
        algorithm: { name: fedavg }
        output: { directory: runs }
        """);

    private protected RunSetup Load(string data, params string[] sets) => ExperimentSetup.Load(ExperimentFile.Load(WriteExperiment(data), sets));

    /// <summary>Loads a table whose cells a test compares as they were read.</summary>
    private protected RunSetup LoadRaw(string data, params string[] sets) => Load(data, ["data.normalise=false", .. sets]);

    protected string Reject(string data, params string[] sets) => Assert.Single(Assert.Throws<InputException>(() => Load(data, sets)).Faults);

    protected async Task<string> Run(string data, params string[] sets) =>
        (await Succeed(["run", WriteExperiment(data), "--quiet", .. sets.SelectMany(set => new[] { "--set", set })])).Trim();
}
