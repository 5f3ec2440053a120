namespace Starling.Algorithms.Local;

/// <summary>
/// Which samples a client learns from in a round: a part that grows, by difficulty (Vahidian et al., "When do curricula work in federated
/// learning?", ICCV 2023).
/// </summary>
internal sealed class Curriculum
{
    private readonly OptionValues _section;
    private readonly Pacing _pacing;
    private readonly IReadOnlyList<double[]>? _scores;

    /// <summary>Makes the section <c>curriculum</c>.</summary>
    /// <param name="section">Its options.</param>
    /// <param name="rounds">Rounds of the run.</param>
    /// <param name="scores">Difficulty of each sample of each client, where a file has it; null: its loss at the model received.</param>
    public Curriculum(OptionValues section, int rounds, IReadOnlyList<double[]>? scores) =>
        (_section, _pacing, _scores) = (section, new Pacing(section.Section("pacing")!, rounds), scores);

    /// <summary>Option <c>curriculum</c>.</summary>
    public static Option Key { get; } = new(
        "curriculum", OptionKind.Section, "Curriculum learning: each client trains on a growing subset of its samples.")
    {
        Traits = [Trait.LossValues.Needed, Trait.ClientData.Needed],
        Nullable = true,
        Section = new(
        [
            new(
                "score", OptionKind.WordOrFile,
                "The difficulty score of a sample: its loss under the received model, or a value from a file.")
            {
                Words = ["global_loss"], Default = "global_loss", Format = FileFormat.Scores,
            },
            Option.Choice("order", "easy_first", "Which samples are used first.", "easy_first", "hard_first", "random"),
            Pacing.Key,
        ]),
    };

    /// <summary>The client's problem on the samples of this round.</summary>
    /// <param name="f">On all of its samples.</param>
    /// <param name="x">The model received, shape (d).</param>
    /// <param name="ctx">The client's round.</param>
    public IObjective Select(IObjective f, Vector x, LocalContext ctx)
    {
        var (n, count) = (f.SampleCount, _pacing.Count(ctx.Round - 1, f.SampleCount));
        ctx.Report("examples", count);
        if (count == n)
            return f;
        var order = _section.Text("order") == "random"
            ? ctx.Key.AtRound(0).Stream(Purpose.Curriculum).NextPermutation(n)
            : Ranked(f, x, ctx.Client);
        return new Subset(f, [.. order.Take(count).Order()]);
    }

    // Of equal scores the lower index comes first.
    private int[] Ranked(IObjective f, Vector x, int client)
    {
        var scores = _scores?[client] ?? f.TryEachLoss(x) ?? Losses(f, x);
        var sign = _section.Text("order") == "hard_first" ? -1 : 1;
        return [.. Enumerable.Range(0, scores.Length).OrderBy(sample => sign * scores[sample])];
    }

    private static double[] Losses(IObjective f, Vector x)
    {
        int[] rows = [.. Enumerable.Range(0, f.SampleCount)];
        return Array.ConvertAll(rows, row => f.Loss(x, new Batch(rows, row, 1)));
    }

    /// <summary>A problem on some of its samples.</summary>
    /// <param name="f">On all samples.</param>
    /// <param name="samples">Their indices, ascending.</param>
    private sealed class Subset(IObjective f, int[] samples) : IObjective, ILayers
    {
        public int Dim => f.Dim;

        public int SampleCount => samples.Length;

        public bool IsAugmented => ILayers.From(f).IsAugmented;

        ILayers? IObjective.Layers => f.Layers is null ? null : this;

        public float[][] Read(Vector x, Batch batch, Layer layer) => ILayers.From(f).Read(x, Of(batch), layer);

        public void Gradient(Vector x, Batch batch, LayerTerm term, Vector into) => ILayers.From(f).Gradient(x, Of(batch), term, into);

        public void Gradient(Vector x, Batch batch, Vector into) => f.Gradient(x, Of(batch), into);

        public void Descend(Vector y, Batch batch, in Step step) => f.Descend(y, Of(batch), step);

        void IObjective.Gradient(Vector x, Batch batch, Perturbation how, RandomStream random, Vector into) =>
            f.Gradient(x, Of(batch), how, random, into);

        public double Loss(Vector x, Batch batch) => f.Loss(x, Of(batch));

        SampleArrays? IObjective.SamplesOf(Batch batch) => f.SamplesOf(Of(batch));

        int[] IObjective.CountLabels(Batch batch) => f.CountLabels(Of(batch));

        private Batch Of(Batch batch)
        {
            if (batch.IsFull)
                return batch.With(samples);
            var rows = new int[batch.Count];
            for (var i = 0; i < rows.Length; i++)
                rows[i] = samples[batch.Rows[i]];
            return batch.With(rows);
        }
    }
}

/// <summary>How much is used of what is ranked by difficulty, from a share b at the start to all after a share a of the rounds.</summary>
/// <param name="section">Its options.</param>
/// <param name="rounds">Rounds T of the run.</param>
internal sealed class Pacing(OptionValues section, int rounds)
{
    /// <summary>Option <c>pacing</c>.</summary>
    public static Option Key { get; } = new("pacing", OptionKind.Section, "The pacing function, which sets how fast the subset grows.")
    {
        DependsOnRounds = _ => true,
        DefaultText = "{ kind: linear, a: 0.8, b: 0.2 }",
        Section = new(
        [
            Option.Choice("kind", "linear", "Shape of the pacing function.", "linear", "quadratic", "root", "step", "exp", "log"),
            Option.Positive("a", 0.8, "Fraction of the rounds after which the whole set is used.") with { Max = 1 },
            Option.Positive("b", 0.2, "Fraction of the set that is used at the start.") with { Max = 1 },
        ]),
    };

    /// <summary>How many of n are used at time t, 0-based; at least 1.</summary>
    public int Count(int t, int n) => Math.Max(1, Math.Min(n, (int)Math.Ceiling((Share(t) * n) - 1e-9)));

    private double Share(int t)
    {
        var (a, b) = (section.Number("a"), section.Number("b"));
        var u = t / (a * rounds);
        var grown = section.Text("kind") switch
        {
            "quadratic" => u * u,
            "root" => Math.Sqrt(u),
            "step" => Math.Floor(u) / (1 - b),
            "exp" => (PortableMath.Exp(10 * u) - 1) / (PortableMath.Exp(10) - 1),
            "log" => 1 + (0.1 * PortableMath.Log(u + PortableMath.Exp(-10))),
            _ => u,
        };
        return b == 1 ? 1 : Math.Clamp(b + ((1 - b) * grown), 0, 1);
    }
}
