namespace Starling.Bench.Costs;

/// <summary>An algorithm's rounds, run and counted.</summary>
internal sealed class AlgorithmCost
{
    // The rounds that fill caches, and those whose messages have another form.
    private const int Skipped = 2;

    private readonly RunSetup _setup;
    private readonly int _encodings;
    private readonly int _decodings;
    private readonly IEncoding? _encoding;

    /// <summary>Loads the experiment and counts its rounds.</summary>
    /// <param name="file">The experiment file.</param>
    public AlgorithmCost(string file)
    {
        _setup = ExperimentSetup.Load(ExperimentFile.Load(file));
        Name = _setup.Experiment.Algorithm.Name;
        Title = _setup.Experiment switch
        {
            { Local.Adversarial: not null } => $"{Name}, adversarial",
            { Participation.Kind: "walk" } => $"{Name}, walk",
            { Bilevel: { } levels } => $"{Name}, {levels.Upper.Kind}, {levels.Direction.Kind}",
            { Local.Privacy: { } privacy } => $"{Name}, {privacy["kind"]}",
            { Model.Options: var model } when model["targets"] is "l2" or "l1" => $"{Name}, tpSGD",
            { Algorithm.Options: var options } when Name == "fedvarp" && options.Number("alpha") < 1 => $"{Name}, Discover",
            _ => Name,
        };
        var (runtime, x0) = (_setup.Runtime, new Vector(new CountingStorage(_setup.Problem.X0.Storage, Count)));
        var counted = _setup with
        {
            Runtime = runtime.With(runtime.Settings with { Problem = _setup.Problem with { X0 = x0 } }),
            Architecture = _setup.Architecture with { CreateNetwork = () => Counting(_setup.Architecture.CreateNetwork()) },
        };
        Run(counted, afterSkipped: Count.Clear);

        // 1-bit Adam sends signs both ways, EControl its compressor's vectors up.
        var (dim, experiment) = (_setup.Architecture.Layout.Dim, _setup.Experiment);
        (_encoding, _encodings, _decodings) = Name switch
        {
            "onebit_adam" => (new ScaledSign(SignScale.L1).Encoding(dim, new RandomKey(0)), 1, 2),
            "econtrol" => (_setup.Runtime.Settings.Up.Compressor!.Encoding(dim, new RandomKey(0)), 1, 1),
            _ => (null, 0, 0),
        };
    }

    /// <summary>The algorithm.</summary>
    public string Name { get; }

    /// <summary>The algorithm, and what is done to its gradients.</summary>
    public string Title { get; }

    /// <summary>What the rounds after the skipped ones did.</summary>
    public WorkCount Count { get; } = new();

    /// <summary>The model and the data.</summary>
    public RunSetup Setup => _setup;

    /// <summary>Rounds that are timed and counted.</summary>
    public int Rounds => _setup.Experiment.Rounds - Skipped;

    /// <summary>Runs the experiment once.</summary>
    /// <returns>Seconds of processor time of the rounds after the skipped ones: of one thread, which a busy machine does not lengthen.</returns>
    public double Measure() => Run(_setup, afterSkipped: () => { });

    /// <summary>Seconds that the same rounds should take.</summary>
    public double Explain(UnitCosts units)
    {
        var (write, read) = _encoding is { } encoding ? units.Encoding(encoding) : default;
        return units.Explain(Count, _setup.Local.Perturbation) + DoubleWork.Seconds(this) + (Rounds * _setup.Clients * ((_encodings * write) + (_decodings * read)));
    }

    private CountingNetwork Counting(INetwork network) => new(network.Capacity, _setup.Architecture.Layout.Dim, Count);

    private static double Run(RunSetup setup, Action afterSkipped)
    {
        var workers = new Workers(1, setup.Architecture, setup.Data.Train);
        var rounds = RoundEngine.InProcess(setup, workers);
        for (var round = 1; round <= Skipped; round++)
            rounds.Run(round, CancellationToken.None);
        afterSkipped();
        var start = Environment.CpuUsage.TotalTime;
        for (var round = Skipped + 1; round <= setup.Experiment.Rounds; round++)
            rounds.Run(round, CancellationToken.None);
        return (Environment.CpuUsage.TotalTime - start).TotalSeconds;
    }
}

/// <summary>Counts gradients instead of computing them: they are small numbers that are all equal.</summary>
/// <param name="capacity">Most samples of one call.</param>
/// <param name="dim">Number of parameters d.</param>
/// <param name="count">Is told.</param>
internal sealed class CountingNetwork(int capacity, int dim, WorkCount count) : INetwork
{
    private readonly float[] _gradient = [.. Enumerable.Repeat(1e-6f, dim)];
    private int _rows;

    public int Capacity => capacity;

    public void Load(Dataset data, ReadOnlySpan<int> rows) => _rows = rows.Length;

    public void Gradient(Vector x, float scale, bool accumulate, Vector into)
    {
        count.Gradients[_rows] = count.Gradients.GetValueOrDefault(_rows) + 1;
        into.Storage.CopyFromHost(_gradient);
    }

    public void Descend(Vector y, in Step step)
    {
        count.Descents[_rows] = count.Descents.GetValueOrDefault(_rows) + 1;
        if (!step.IsPlain)
            step.ApplyTerms(y);
    }

    public ReadOnlySpan<float> Perturb(Vector x, Perturbation how, RandomStream? random)
    {
        count.Moves[_rows] = count.Moves.GetValueOrDefault(_rows) + how.Steps;
        return [];
    }

    // Leaves all losses at 0.
    public void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start) =>
        count.Losses[rows.Length] = count.Losses.GetValueOrDefault(rows.Length) + 1;
}
