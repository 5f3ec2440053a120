using Starling.Algorithms.Vectors;
using Starling.Rounds;
using Starling.Training.Devices;

namespace Starling.Client.Doctor;

/// <summary>A temporary directory with random images, in which the checks load and run their experiments.</summary>
/// <param name="catalogue">What the experiments may name.</param>
/// <param name="cancellation">Stops a run.</param>
internal sealed class Workspace(Catalogue catalogue, CancellationToken cancellation) : IDisposable
{
    /// <summary>The file of the images, which have CIFAR-10's shape.</summary>
    public const string Images = "images.npz";

    public const int ImageCount = 64;

    public const int TestImageCount = 2;

    private DirectoryInfo? _folder;

    public Catalogue Catalogue => catalogue;

    public CancellationToken Cancellation => cancellation;

    /// <summary>The directory, which is created on first use.</summary>
    public string Folder => (_folder ??= Directory.CreateTempSubdirectory("starling-doctor-")).FullName;

    public string GetPath(string name) => Path.Combine(Folder, name);

    public void WriteImages(string name = Images, int trainCount = ImageCount)
    {
        using var file = new NpzWriter(GetPath(name));
        var random = new RandomKey(1).Stream(Purpose.Python);
        foreach (var (prefix, count) in ((string, int)[])[("", trainCount), ("test_", TestImageCount)])
        {
            var pixels = new float[count * 3 * 32 * 32];
            for (var i = 0; i < pixels.Length; i++)
                pixels[i] = (float)(random.NextDouble() - 0.5);
            file.Add<float>($"{prefix}X", [count, 3, 32, 32], pixels);
            file.Add<long>($"{prefix}y", [count], [.. Enumerable.Range(0, count).Select(i => i % 10L)]);
        }

        file.Complete();
    }

    /// <summary>Reads an experiment as if its file were in the directory.</summary>
    /// <param name="text">The experiment, without the key <c>device</c>.</param>
    /// <param name="device">cpu or cuda:N.</param>
    /// <param name="types">Replaces the catalogue.</param>
    public Experiment Parse(string text, string device, Catalogue? types = null)
    {
        var experiment = ExperimentFile.Parse($"device: \"{device}\"\n{text}", GetPath("doctor.yaml"), catalogue: types ?? catalogue);
        return experiment with { Output = experiment.Output with { Directory = GetPath("runs") } };
    }

    /// <summary>Loads an experiment as <c>starling run</c> does.</summary>
    /// <param name="experiment">The experiment.</param>
    /// <param name="target">Replaces its device.</param>
    /// <exception cref="StarlingException">It asks for a GPU, but its vectors are not on that GPU.</exception>
    public static RunSetup Load(Experiment experiment, ComputeTarget? target = null)
    {
        var setup = Simulator.Load(experiment, target);
        if (experiment.Device != "cpu" && (setup.Experiment.Device != experiment.Device || setup.Start.Storage is FlatStorage))
            throw new StarlingException($"the run would not keep its model on {experiment.Device}");
        return setup;
    }

    /// <summary>Runs all rounds in memory.</summary>
    public TrainedModel Train(RunSetup setup)
    {
        var start = setup.Start.ToArray();
        var loop = new RoundLoop(setup);
        var ledger = new MemoryLedger();
        loop.Run(ledger, _ => { }, cancellation);
        return new(start, loop.Rounds.Models.Model.ToArray(), setup.Architecture.Parameters.Dim, ledger.Records[^1]);
    }

    public void Dispose() => _folder?.Delete(recursive: true);

    private sealed class MemoryLedger : IRoundLedger
    {
        private readonly List<RoundRecord> _records = [];

        public IReadOnlyList<RoundRecord> Records => _records;

        public void Record(RoundRecord record) => _records.Add(record);
    }
}
