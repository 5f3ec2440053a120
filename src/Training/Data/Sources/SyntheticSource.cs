namespace Starling.Training.Data.Sources;

/// <summary>
/// Samples from linear models that differ by client, in the manner of Synthetic(α, β) with one degree h for both: W, b, and for every
/// client i D_i, d_i, B_i and e_i have standard
/// normal entries. Client i's features are x_j = h·(B_i + e_ij) + j^(−0.6)·z_j for j = 1 … features, z_j standard normal, and its model is
/// W_i = W + h·D_i, b_i = b + h·d_i.
/// A label is the class with the largest entry of W_i x + b_i; a target (least squares) is the single entry of W_i x + b_i plus 0.1·z.
/// With h = 0 all clients draw from one distribution. Sizes are equal up to one; the samples stand client after client.
/// Kind <c>fedprox</c> is Synthetic(α, β) itself, as <see cref="FedProxClient"/> says, and <c>fcube</c> is <see cref="FeatureCube"/>.
/// </summary>
/// <remarks>Source: Li, Sahu, Zaheer, Sanjabi, Talwalkar, Smith, "Federated optimization in heterogeneous networks", MLSys 2020.</remarks>
internal static class SyntheticSource
{
    private const double NoiseOfTargets = 0.1;

    private static readonly Option[] _options =
    [
        Option.Count("classes", 10, "Number of classes.", min: 2) with { Max = 100_000 },
        Option.Count("features", 60, "Number of features per sample.") with { Max = 1_000_000 },
        Option.Count("samples", 10_000, "Total number of samples across all clients.", min: 2),
        Option.NonNegative("heterogeneity", 1, "How much the clients' data differ; 0 means not at all."),
    ];

    public static Kind<SourceData, DataTask> Kind { get; } = new(
        "synthetic",
        "Synthetic data generated from the seed.",
        [
            new("synthetic", OptionKind.Section, "The generator and its options.")
            {
                Section = new([])
                {
                    Selector = "kind",
                    DefaultKind = "logistic",
                    Kinds =
                    [
                        new("logistic", "Classification data from a different linear model for each client.", _options)
                        { Traits = SourceOptions.Labelled },
                        new("least-squares", "Regression data from a different linear model for each client.", _options)
                        { Validate = CheckRegression },
                        new(
                            "fedprox", "Synthetic(α, β) of Li et al., MLSys 2020: classification data with log-normal client sizes.",
                            [
                                Option.NonNegative("alpha", null, "How much the clients' models differ, α."),
                                Option.NonNegative("beta", null, "How much the clients' features differ, β."),
                            ])
                        { Traits = SourceOptions.Labelled },
                        new(
                            "fcube", "FCUBE of Li et al., ICDE 2022: 2 classes and 4 clients that differ only in their features.",
                            [])
                        { Traits = SourceOptions.Labelled },
                    ],
                },
            },
            SourceOptions.TestFraction, .. SourceOptions.Dealt,
        ],
        (o, task) =>
        {
            // Without clients there are test samples still: those of one.
            var clients = o.IntegerOrNull("clients") switch
            {
                null => throw new InputException("data.clients: the number of clients is required; add this key."),
                var given => Math.Max(1, given.Value),
            };
            var section = o.Section("synthetic")!;
            return section.Text("kind") switch
            {
                "fedprox" => FedProxClient.Load(section, clients, task.Key),
                "fcube" => FeatureCube.Load(task.Key),
                _ => Load(Problem.From(section), clients, task.Key),
            };
        });

    private static SourceData Load(Problem spec, int many, RandomKey key)
    {
        if (many > spec.Samples)
        {
            throw new InputException(
                $"data.clients: cannot partition {spec.Samples} synthetic samples across {many} clients; use 1 to {spec.Samples} clients, "
                + "or increase data.synthetic.samples.");
        }

        if ((long)spec.Samples * spec.Features > Array.MaxLength)
        {
            throw new InputException(
                $"data.synthetic: {spec.Samples} samples × {spec.Features} features are too large for one array in memory.");
        }

        var outputs = !spec.HasTargets ? spec.Classes : 1;
        var common = Normals(outputs * (spec.Features + 1), key.Stream(Purpose.Synthetic));
        var (features, answers, owners) = (new float[spec.Samples * spec.Features], new float[spec.Samples], new int[spec.Samples]);
        Parallel.For(0, many, client =>
        {
            var (first, end) = (Start(client), Start(client + 1));
            owners.AsSpan(first..end).Fill(client);
            var random = key.ForClient(client).Stream(Purpose.Synthetic);
            Generate(spec, common, random, features.AsSpan((first * spec.Features)..(end * spec.Features)), answers.AsSpan(first..end));
        });
        return new SourceData(ToDataset(spec, features, answers), Owners: owners, Clients: many);

        int Start(int client) => (int)((long)client * spec.Samples / many);
    }

    // A model is stored as one row per output: a weight per feature, then the bias.
    private static void Generate(Problem spec, double[] common, RandomStream random, Span<float> features, Span<float> answers)
    {
        var model = Normals(common.Length, random);
        for (var i = 0; i < model.Length; i++)
            model[i] = common[i] + (spec.Heterogeneity * model[i]);
        var mean = random.NextNormal();
        var means = Normals(spec.Features, random);
        var deviations = Enumerable.Range(1, spec.Features).Select(j => PortableMath.Pow(j, -0.6)).ToArray();
        for (var sample = 0; sample < answers.Length; sample++)
        {
            var x = features.Slice(sample * spec.Features, spec.Features);
            for (var j = 0; j < x.Length; j++)
                x[j] = (float)((spec.Heterogeneity * (mean + means[j])) + (deviations[j] * random.NextNormal()));
            answers[sample] = !spec.HasTargets
                ? LargestOutput(model, x)
                : (float)(Output(model, x) + (NoiseOfTargets * random.NextNormal()));
        }
    }

    internal static int LargestOutput(ReadOnlySpan<double> model, ReadOnlySpan<float> x)
    {
        var (best, largest) = (0, double.NegativeInfinity);
        for (var c = 0; c < model.Length / (x.Length + 1); c++)
        {
            var output = Output(model.Slice(c * (x.Length + 1), x.Length + 1), x);
            if (output > largest)
                (best, largest) = (c, output);
        }

        return best;
    }

    private static double Output(ReadOnlySpan<double> row, ReadOnlySpan<float> x)
    {
        var sum = row[x.Length];
        for (var j = 0; j < x.Length; j++)
            sum += row[j] * x[j];
        return sum;
    }

    private static Dataset ToDataset(Problem spec, float[] features, float[] answers) => !spec.HasTargets
        ? Dataset.OfFloats(features, spec.Features, Array.ConvertAll(answers, answer => (int)answer), spec.Classes)
        : Dataset.OfTargets(features, spec.Features, answers);

    internal static double[] Normals(int count, RandomStream random)
    {
        var numbers = new double[count];
        for (var i = 0; i < count; i++)
            numbers[i] = random.NextNormal();
        return numbers;
    }

    private sealed record Problem(int Classes, int Features, int Samples, bool HasTargets, double Heterogeneity)
    {
        public static Problem From(OptionValues o) => new(
            o.Integer("classes"), o.Integer("features"), o.Integer("samples"), o.Text("kind") == "least-squares",
            o.Number("heterogeneity"));
    }

    private static void CheckRegression(Validation v)
    {
        if (v.Get<string>("model.loss") != "half_squared_error")
            v.Reject("model.loss", "data.synthetic.kind least-squares has regression targets; use half_squared_error");
    }
}

/// <summary>
/// A client of Synthetic(α, β): Li, Sahu, Zaheer, Sanjabi, Talwalkar, Smith, "Federated optimization in heterogeneous networks", MLSys
/// 2020, as in the authors' code, where α and β are standard deviations. u ~ N(0, α), and the client's model W, b ~ N(u, 1); B ~ N(0, β),
/// the means of its features v ~ N(B, 1), and x ~ N(v, diag(j^−1.2)) for j = 1 … 60; a label is the largest of ten outputs Wx + b. A client
/// has 50 + ⌊exp(N(4, 2))⌋ samples.
/// </summary>
internal static class FedProxClient
{
    private const int Features = 60, Classes = 10;

    private static readonly double[] _deviations = [.. Enumerable.Range(1, Features).Select(j => PortableMath.Pow(j, -0.6))];

    /// <summary>The samples of all clients, one client after the other.</summary>
    public static SourceData Load(OptionValues options, int clients, RandomKey key)
    {
        var random = Enumerable.Range(0, clients).Select(client => key.ForClient(client).Stream(Purpose.Synthetic)).ToArray();
        var sizes = Array.ConvertAll(random, own => 50 + Math.Floor(PortableMath.Exp(4 + (2 * own.NextNormal()))));
        if (sizes.Sum() * Features > Array.MaxLength)
        {
            throw new InputException(
                $"data.synthetic: {clients} clients have {sizes.Sum():N0} samples, which is too many for one array in memory; use "
                + "fewer clients.");
        }

        var starts = new int[clients + 1];
        for (var client = 0; client < clients; client++)
            starts[client + 1] = starts[client] + (int)sizes[client];
        var (features, labels, owners) = (new float[starts[^1] * Features], new int[starts[^1]], new int[starts[^1]]);
        Parallel.For(0, clients, client =>
        {
            var mine = starts[client]..starts[client + 1];
            owners.AsSpan(mine).Fill(client);
            Generate(
                options.Number("alpha"), options.Number("beta"), random[client],
                features.AsSpan((starts[client] * Features)..(starts[client + 1] * Features)), labels.AsSpan(mine));
        });
        return new SourceData(Dataset.OfFloats(features, Features, labels, Classes), Owners: owners, Clients: clients);
    }

    private static void Generate(double alpha, double beta, RandomStream random, Span<float> features, Span<int> labels)
    {
        var (u, b) = (alpha * random.NextNormal(), beta * random.NextNormal());
        var model = Array.ConvertAll(SyntheticSource.Normals(Classes * (Features + 1), random), z => u + z);
        var means = Array.ConvertAll(SyntheticSource.Normals(Features, random), z => b + z);
        for (var sample = 0; sample < labels.Length; sample++)
        {
            var x = features.Slice(sample * Features, Features);
            for (var j = 0; j < Features; j++)
                x[j] = (float)(means[j] + (_deviations[j] * random.NextNormal()));
            labels[sample] = SyntheticSource.LargestOutput(model, x);
        }
    }
}

/// <summary>
/// FCUBE: Li, Diao, Chen, He, "Federated learning on non-IID data silos: an experimental study", ICDE 2022, as in the authors' code. Points
/// of the cube [−1, 1]³ are of class 0 where x₁ &gt; 0, and of class 1 elsewhere. Each of 4 clients has 1,000 points, half of them in an
/// octant with x₁ &gt; 0 of its own, half in the octant opposite, so that clients differ by features and not by labels. 1,000 test points
/// lie anywhere in the cube.
/// </summary>
internal static class FeatureCube
{
    private const int Clients = 4, Each = 1000, Tests = 1000, Features = 3;

    /// <summary>The samples of all clients, one client after the other, and the test samples.</summary>
    public static SourceData Load(RandomKey key)
    {
        var points = Enumerable.Range(0, Clients).SelectMany(client => Corners(client, key.ForClient(client).Stream(Purpose.Synthetic)));
        var random = key.Stream(Purpose.Synthetic);
        var anywhere = Enumerable.Range(0, Tests * Features).Select(_ => (float)((2 * random.NextDouble()) - 1));
        int[] owners = [.. Enumerable.Range(0, Clients * Each).Select(sample => sample / Each)];
        return new(ToDataset([.. points]), ToDataset([.. anywhere]), owners, Clients);
    }

    // Clients differ by the signs of x₂ and x₃; the octants take turns.
    private static IEnumerable<float> Corners(int client, RandomStream random)
    {
        for (var sample = 0; sample < Each; sample++)
        {
            var side = sample % 2 == 0 ? 1 : -1;
            foreach (var sign in (int[])[side, client < 2 ? side : -side, client % 2 == 0 ? side : -side])
                yield return (float)(sign * (1 - random.NextDouble()));
        }
    }

    private static Dataset ToDataset(float[] points)
    {
        int[] labels = [.. Enumerable.Range(0, points.Length / Features).Select(sample => points[sample * Features] > 0 ? 0 : 1)];
        return Dataset.OfFloats(points, Features, labels, classes: 2);
    }
}
