namespace Starling;

/// <summary>A completed run: gives access to the contents of its run directory.</summary>
public sealed class Run
{
    private readonly RunFolder _folder;
    private readonly Lazy<IReadOnlyList<SafeTensor>> _model;
    private readonly Lazy<IReadOnlyList<SafeTensor>?> _bestModel;
    private readonly Lazy<IReadOnlyList<RunClient>> _clients;

    /// <summary>Opens a run.</summary>
    /// <param name="folder">The run directory, such as <c>runs/NAME/ID</c>.</param>
    /// <exception cref="InputException">The directory does not contain a completed run.</exception>
    public Run(string folder)
    {
        _folder = new(Path.GetFullPath(folder));
        Manifest = Manifest.ReadComplete(_folder);
        Rounds = MetricsCsv.Read(_folder.Metrics);
        _model = new(() => PlugInModule.ReadWithoutOthers(_folder.In("model.safetensors")));
        _bestModel = new(() => Manifest.Best is null ? null : PlugInModule.ReadWithoutOthers(_folder.BestModel));
        _clients = new(() => RunClient.Read(_folder.In("clients.csv")));
    }

    /// <summary>Full path of the run directory.</summary>
    public string Folder => _folder.Path;

    /// <summary>The metrics of each round, in order. A metric that was not measured in a round is null.</summary>
    public IReadOnlyList<RoundRecord> Rounds { get; }

    /// <summary>Statistics per client, ordered by id. With more than 100,000 clients, only participants are listed.</summary>
    public IReadOnlyList<RunClient> Clients => _clients.Value;

    /// <summary>The trained parameters as named tensors, without buffers. For a decentralised run, the average of the nodes.</summary>
    public IReadOnlyList<SafeTensor> Model => _model.Value;

    /// <summary>Like <see cref="Model"/>, for the round that <c>output.best</c> has selected. Null if there is none.</summary>
    public IReadOnlyList<SafeTensor>? BestModel => _bestModel.Value;

    /// <summary>SHA-256 of the final parameters. The same experiment with the same kernel signature gives the same hash.</summary>
    public string FinalHash => Manifest.Hashes.Final!;

    /// <summary>The name, seed, hashes, versions and differential privacy guarantee of the run.</summary>
    internal Manifest Manifest { get; }

    /// <summary>Notable findings about the result, such as overfitting, most important first.</summary>
    public IReadOnlyList<string> Observations => Manifest.Observations;

    /// <summary>Notes from the setup, such as how labels were mapped to classes. Empty for a run opened from disk.</summary>
    public IReadOnlyList<string> Notes { get; internal init; } = [];

    /// <summary>Returns the name, the number of rounds and the run directory.</summary>
    public override string ToString() => $"{Manifest.Name}: {Rounds.Count} rounds, {Folder}";
}
