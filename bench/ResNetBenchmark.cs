namespace Starling.Bench;

/// <summary>A local step of the built-in ResNets, alternating with torchvision's in the current PyTorch on the same core.</summary>
internal static class ResNetBenchmark
{
    /// <summary>The benchmark's name.</summary>
    public const string Name = "resnet";

    private const int Batch = 32, Features = 3 * 32 * 32, Classes = 10;

    private static readonly string[] _kinds = ["resnet18-gn", "resnet18"];

    private static readonly (string Name, int Steps)[] _stems = [("small", 2), ("pooled", 8)];

    /// <summary>Times pairs of rounds, and describes the result.</summary>
    /// <exception cref="StarlingException">There is no Python with the current PyTorch and torchvision.</exception>
    public static async Task<string> RunAsync(int runs, CancellationToken cancellation)
    {
        var python = await BaselinePython.FindAsync(cancellation);
        var rows = Cores.OnOne(() => _kinds.SelectMany(kind => _stems.Select(stem => Row(kind, stem.Name, stem.Steps))).ToArray());
        return $"""
            ## ResNet-18

            The table shows the time of one SGD step of the
            [built-in ResNets](../docs/reference/models.md) on {Batch} images of 3×32×32. `resnet18-gn` uses
            GroupNorm, and `resnet18` uses BatchNorm. The baseline is torchvision's ResNet-18 with the same normalisation and stem, in a
            minimal loop (`bench/resnet.py`) with PyTorch {python.Version}, oneDNN and the channels-last memory format. The two run
            alternately on the same core, and times and ratios are medians over {runs} [pairs](#local-steps).

            {Cells.Table(["model", "stem", .. StepTimes.Headings], rows)}
            """;

        string[] Row(string kind, string stem, int steps)
        {
            using var baseline = python.Start("resnet.py", kind, stem, $"{Batch}", "1");
            var times = StepTimes.Measure(Load(kind, stem, Batch, steps), baseline, steps, runs, cancellation);
            Console.Error.WriteLine($"{kind}, {stem}: {string.Join(", ", times.Columns)}");
            return [$"`{kind}`", stem, .. times.Columns];
        }
    }

    /// <summary>Loads an experiment with one client, whose round has so many steps on random images.</summary>
    public static RunSetup Load(string kind, string stem, int batch, int steps)
    {
        var text = $$"""
            rounds: 1
            data: { source: csv, path: "{{WriteImages(Features)}}", image: [3, 32, 32], test_fraction: 0, clients: 1 }
            model: { kind: {{kind}}, stem: {{stem}} }
            local: { steps: {{steps}}, batch_size: {{batch}}, learning_rate: 0.001 }
            algorithm: { name: fedavg }
            """;
        return StepTimes.Load(text, Catalogue.BuiltIn);
    }

    /// <summary>Writes a CSV file of images with random pixels from 0 to 0.999, for a whole number of batches. Returns its path.</summary>
    public static string WriteImages(int features)
    {
        var path = Path.Combine(Directory.CreateDirectory(Checkout.Data).FullName, $"images-{features}.csv");
        var random = new RandomKey(1).Stream(Purpose.Synthetic);
        var images = Enumerable.Range(0, 8 * Batch).Select(image => Line($"{image % Classes}", _ => $"0.{random.NextInt(1000):000}"));
        File.WriteAllLines(path, images.Prepend(Line("label", pixel => $"pixel{pixel}")));
        return path;

        string Line(string label, Func<int, string> pixel) => string.Join(',', Enumerable.Range(0, features).Select(pixel).Prepend(label));
    }
}
