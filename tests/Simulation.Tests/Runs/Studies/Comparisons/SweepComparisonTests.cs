namespace Starling.Simulation.Tests.Runs.Studies.Comparisons;

public sealed class SweepComparisonTests : IDisposable
{
    private const string Alpha = "data.partition.alpha";

    private static readonly double[] _base = [0.5, 0.6, 0.7, 0.65, 0.55], _noise = [-0.02, -0.01, 0, 0.01, 0.02];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    // The differences have a standard error of 0.707 points. Their t of 3.54 has p = 0.024: significant alone, but not among three.
    [Fact]
    public void HolmsProcedure_CoversAllSettings()
    {
        var table = new StudyTable(new([.. Pair("0.1", 0.1), .. Pair("0.3", 0.025), .. Pair("1", 0), .. Pair("10", 0.001)], new()));

        Assert.Equal("better", new ArmComparison(Pair("0.3", 0.025), new()).Rows[1].Verdict);
        Assert.Equal(["70.0 ± 8.5", "62.5 ± 8.5", "60.0 ± 8.5", "60.1 ± 8.5"], new SweepLayout(table.Comparison).Blocks[0].Rows[1].Cells);
        Assert.Equal(["▲ +10.0 [±3.1]", "+2.5 [±2.8]", "0.0 [±2.8]", "+0.1 [±2.8]"], new SweepLayout(table.Comparison).Blocks[0].Rows[2].Cells);
        Assert.Contains("The 4 verdicts hold jointly at 95 %", table.Caption);
    }

    [Long]
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void UnderTheNullHypothesis_AboutOneSweepInTwentyClaimsADifference(int arms)
    {
        const int Sweeps = 300;
        var random = new Random(arms);

        var claims = Enumerable.Range(0, Sweeps).Count(_ =>
        {
            double[] seeds = [.. _base.Select(mean => mean + Noise())];
            Arm[] all =
            [
                .. from value in Enumerable.Range(1, 4)
                   from name in Enumerable.Range(0, arms)
                   select Arm($"{name}", $"{value}", [.. seeds.Select(seed => seed + Noise())]),
            ];
            return new ArmComparison(all, new()).Results.Any(result => result.Row.Verdict is "better" or "worse");
        });

        Assert.InRange((double)claims / Sweeps, 0.015, 0.08);

        double Noise() => 0.01 * Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(2 * Math.PI * random.NextDouble());
    }

    [Fact]
    public void ASingleArm_IsComparedWithItsFirstSetting_EachWithinItsOwnRounds()
    {
        Arm[] arms = [Arm("a", "4", _base, key: "rounds"), Arm("a", "8", Shifted(0.1), key: "rounds", rounds: 8)];

        var (first, other) = (new StudyTable(new(arms, new())), new ArmComparison(arms, new() { Baseline = "8" }));

        Assert.Equal(["baseline", "▲ +10.0 [±2.0]"], new SweepLayout(first.Comparison).Blocks[0].Rows.Single(row => row.Name == "vs rounds 4").Cells);
        Assert.Contains("each setting's rounds", first.Caption);
        Assert.Equal(["worse", "baseline"], other.Results.Select(result => result.Row.Verdict));
    }

    [Fact]
    public void ASingleArm_GetsNoVerdictOnAnotherTestSet()
    {
        var other = Arm("a", "1", Shifted(0.1), change: manifest => manifest with { Hashes = manifest.Hashes with { Test = "other" } });

        var table = new StudyTable(new([Arm("a", "0.1", _base), other], new()));

        Assert.Equal(["baseline", "different test data"], new SweepLayout(table.Comparison).Blocks[0].Rows[1].Cells);
        Assert.StartsWith("a with alpha 1: cannot be compared with alpha 0.1", table.Notes[0]);
    }

    [Fact]
    public void TheBytes_AreEqualAcrossTheWholeSweep()
    {
        Arm[] arms = [.. Pair("0.1", 0.1), Arm("a", "1", _base, bytes: 200), Arm("b", "1", _base, bytes: 200)];

        var sweep = new ArmComparison(arms, new() { At = Budget.Bytes });

        // Half of their rounds fit the budget, and only the last round of a run is better than 0.1.
        Assert.Equal([0.6, 0.7, 0.1, 0.1], sweep.Results.Select(result => Math.Round(result.Row.Mean!.Value, 9)));
    }

    [Theory]
    [InlineData("0.1 0.3 1 10", "data.partition.alpha, log scale", true)]
    [InlineData("1 2 3 4", "data.partition.alpha", true)]
    [InlineData("0 0.01 0.1 1", "data.partition.alpha", true)]
    [InlineData("0.1 1 null", "data.partition.alpha", false)]
    public void TheAxis_FollowsTheValues(string values, string caption, bool isOrdered)
    {
        var sweep = new ArmComparison([.. values.Split(' ').Select(value => Arm("a", value, _base))], new());

        var axis = SweepAxis.For(sweep, [.. sweep.Settings]);

        Assert.Equal((caption, isOrdered), (axis.Axis.Caption, axis.IsOrdered));
    }

    [Theory]
    [InlineData(0.05, "spectral gap", "0.050\nring")]
    [InlineData(0.4, "topology (spectral gap)", "ring\n(0.400)")]
    [InlineData(null, "topology (spectral gap)", "ring\n(–)")]
    public void TheAxis_IsTheSpectralGap_IfAllAreDistinct(double? ring, string caption, string tick)
    {
        (string Value, double? Gap)[] graphs = [("{ kind: ring }", ring), ("{kind: random-regular, degree: 4}", 0.4), ("{kind: complete}", 1)];
        var sweep = new ArmComparison(
            [.. graphs.Select(graph => Arm("a", graph.Value, _base, key: "topology", change: manifest => manifest with { SpectralGap = graph.Gap }))], new());

        var axis = SweepAxis.For(sweep, [.. sweep.Settings]).Axis;

        Assert.Equal((caption, tick), (axis.Caption, axis.Ticks[0].Text));
        Assert.Equal("random-regular (degree 4)", sweep.Settings[1].Labels[0]);
    }

    [Theory]
    [InlineData("table.csv", "better", "worse")]
    [InlineData("runs.csv", ",0.5,", ",0.6,")]
    public void AnEditedTable_DoesNotVerify(string name, string from, string to)
    {
        var table = new StudyTable(new([.. Pair("0.1", 0.1), .. Pair("-1", 0)], new()));
        StudyResults.Write(table, _folder.Path);
        Assert.Empty(StoredResults.ErrorsIn(_folder.Path, table.Comparison));

        File.WriteAllText(_folder[name], File.ReadAllText(_folder[name]).Replace(from, to));

        Assert.StartsWith(name, Assert.Single(StoredResults.ErrorsIn(_folder.Path, table.Comparison)));
    }

    [Theory]
    [InlineData("", 5)]
    [InlineData("a rather long category ", 6)]
    [InlineData("one_word_that_cannot_be_wrapped_", 20)]
    public void EveryValue_HasItsOwnLabel(string prefix, int count)
    {
        string[] values = [.. Enumerable.Range(0, count).Select(i => i < 5 ? $"{prefix}{(int)Math.Pow(10, i) - 1}" : $"{prefix}{i + 10}")];
        var table = new StudyTable(new([.. values.Select(value => Arm("a", value, [0.5]))], new()));

        var columns = table.Figure().Shapes.OfType<Label>().GroupBy(label => label.X, label => label.Text).ToArray();

        double[] x = [.. values.Select(value => columns.First(texts => texts.Contains("") != (count == 20) && $" {string.Join(' ', texts)} ".Contains($" {value} ")).Key)];
        Assert.All(x.Zip(x.Skip(1)), pair => Assert.InRange(pair.Second - pair.First, 20, 100));
        Assert.All(table.Latex().Split('\n').Where(line => !line.StartsWith('%')), line => Assert.InRange(line.Length, 0, 100));
    }

    [Fact]
    public void Intervals_StayWithinTheRangeOfAnAccuracy()
    {
        Arm[] arms = [Arm("a", "1", [0.01, 0.02, 0.6]), Arm("a", "2", [0.99, 0.98, 0.4])];

        foreach (var figure in (Drawing[])[new StudyTable(new(arms, new())).Figure(), StudyFigure.Draw(new(arms, new()))])
        {
            string[] ticks = [.. figure.Shapes.OfType<Label>().Where(label => label is { Anchor: Anchor.End, X: < 50 }).Select(label => label.Text)];
            Assert.Equal(("0", "100"), (ticks[0], ticks[^1]));
        }
    }

    [LatexFact]
    public void TheTable_CompilesWithPdflatex_AndTheFigureHasItsLabels()
    {
        var arms = from count in (string[])["2", "50%_&"]
                   from arm in Pair("0.1", 0.1).Concat(Pair("[1]", -0.1))
                   select arm with { Setting = new(new Dictionary<string, string>(arm.Setting.Values) { ["participation.count"] = count }) };
        StudyResults.Write(new StudyTable(new([.. arms], new())), _folder.Path);
        _folder.Write("paper.tex", @"\documentclass{article}\usepackage{booktabs}\begin{document}\input{table.tex}\end{document}");

        Tool.Run(_folder.Path, "pdflatex", "-interaction=nonstopmode", "-halt-on-error", "paper.tex");

        Assert.All(["paper.pdf", "figure.pdf"], pdf => Assert.Contains("count 50%", Tool.Run(_folder.Path, "pdftotext", pdf, "-")));
    }

    [Theory]
    [InlineData("f1_macro", true)]
    [InlineData("r2", true)]
    [InlineData("rmse", false)]
    [InlineData("client_accuracy_deviation", false)]
    [InlineData("test_dice:max", true)]
    [InlineData("test_error:min", false)]
    public void AMeasure_HasItsDirection(string name, bool isMaximised)
    {
        var measure = Measure.Parse(name);

        var row = new ArmComparison([Arm("a", "1", _base, extra: measure.Column), Arm("b", "1", Shifted(0.1), extra: measure.Column)], new() { Measure = measure }).Rows[1];

        Assert.Equal((name, isMaximised ? "better" : "worse"), (measure.Name, row.Verdict));
    }

    [Fact]
    public void ADivergedArm_StillCountsInHolmsFamily()
    {
        Arm[] arms = [.. Pair("1", 0.1), Arm("c", "1", _base, change: manifest => manifest with { Status = "diverged" })];

        Assert.Equal(0.05 / 2, new ArmComparison(arms, new()).Rows[1].Difference!.Alpha);
        Assert.Equal(0.05 / 2, new ArmComparison(arms, new()).Results[1].Row.Difference!.Alpha);
    }

    [Fact]
    public void AfterSeedsWereAdded_TheLevelIsOnePerCent()
    {
        Arm[] arms = [.. Pair("1", 0.1).Select(arm => arm with { Origin = new(StudyFile.LaterLevel, []) })];

        Assert.Equal(0.01, new ArmComparison(arms, new()).Results[1].Row.Difference!.Alpha);
    }

    // Each round takes 10 s, and only the fourth reaches the target.
    [Fact]
    public void TheSecondsToTheTarget_EndWithTheRoundThatReachesIt()
    {
        var arm = Arm("a", "1", [0.5], secondsPerRound: 10);

        Assert.Equal(40, new ArmComparison([arm], new() { Target = 0.5 }).Results[0].Row.SecondsToTarget);
    }

    private static double[] Shifted(double by) => [.. _base.Zip(_noise, (result, noise) => result + by + noise)];

    private static Arm[] Pair(string alpha, double difference) => [Arm("a", alpha, _base), Arm("b", alpha, Shifted(difference))];

    // The last quarter of each run has its result, as the accuracy and in an extra column.
    private static Arm Arm(
        string name, string value, double[] results, string key = Alpha, int rounds = 4, long bytes = 100, string? extra = null,
        Func<Manifest, Manifest>? change = null, int? secondsPerRound = null)
    {
        var runs = results.Select((result, seed) =>
        {
            var manifest = new Manifest
            {
                Name = name,
                Seed = (ulong)seed,
                Status = "complete",
                Version = "1.0.0",
                KernelSignature = new("kernels", null),
                Hashes = new("experiment", "data", "partition", "initial", name + value) { Test = "test" },
                Packages = new Dictionary<string, string>(),
                Rounds = rounds,
                WallSeconds = 1,
            };
            var records = Enumerable.Range(1, rounds).Select(round => new RoundRecord
            {
                Round = round,
                TestAccuracy = 4 * round > 3 * rounds ? result : 0.1,
                BytesUp = bytes,
                BytesDown = 0,
                SimulatedSeconds = round * secondsPerRound,
                StateHash = "hash",
                Extra = extra is null ? null : new Dictionary<string, double> { [extra] = result },
            });
            return ScoredRun.From("run", change?.Invoke(manifest) ?? manifest, $"algorithm:\n  name: {name}\n", [.. records]);
        });
        return new(name, [.. runs]) { Setting = new(new Dictionary<string, string> { [key] = value }) };
    }
}
