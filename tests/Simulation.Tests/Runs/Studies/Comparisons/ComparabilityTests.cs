namespace Starling.Simulation.Tests.Runs.Studies.Comparisons;

public sealed class ComparabilityTests : IDisposable
{
    private readonly StudyFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("data:\n  normalise: true\n", "data.normalise differs: null in a, true in b.")]
    [InlineData("attack:\n  kind: sign_flip\n  count: 2\n", "attack differs: null in a, sign_flip (count 2) in b.")]
    [InlineData("local:\n  optimizer:\n    kind: adam\n", "local differs: null in a, (optimizer.kind adam) in b.")]
    [InlineData("  mu: 0.1\n", "algorithm.mu differs: null in a, 0.1 in b.")]
    public void AKeyOrSectionThatOneArmHas_IsNamed(string keys, string expected)
    {
        var common = keys.StartsWith("data", StringComparison.Ordinal) ? "data:\n  source: digits\n" : "";

        var table = new StudyTable(new([Arm("a", 0.5, common), Arm("b", 0.7, keys + common.Replace("data:\n", ""))], new()));

        Assert.Equal(expected, Assert.Single(ArmDifferences.FindForTable(table.Comparison)).Describe(table.Comparison.Arms));
        Assert.Empty(table.Notes);
        Assert.Equal("better", table.Comparison.Rows[1].Verdict);
    }

    [Fact]
    public void TheDifferencesOfSeveralArms_AreColumns()
    {
        Arm[] arms =
        [
            Arm("ring", 0.5, "rounds: 4\ntopology:\n  kind: ring\n"),
            Arm("complete", 0.6, "rounds: 4\ntopology:\n  kind: complete\n"),
            Arm("regular", 0.7, "rounds: 8\ntopology:\n  kind: random-regular\n  degree: 4\n"),
        ];

        Assert.Contains(
            """
            differences  rounds  topology
            ──────────────────────────────────────────────
            ring         4       ring
            complete     4       complete
            regular      8       random-regular (degree 4)
            """, new StudyTable(new(arms, new())).ToString());
    }

    [Fact]
    public void FilesOfTheSameName_AreComparedByContent()
    {
        Arm[] arms = [Arm("a", 0.5), Arm("b", 0.7)];
        foreach (var arm in arms)
            File.WriteAllText(Path.Combine(Directory.CreateDirectory(new RunFolder(arm.Runs[0].Folder).Inputs).FullName, "net.py"), arm.Name);

        Assert.Equal("net.py differs: version ca978112 in a, version 3e23e816 in b.", new StudyTable(new(arms, new())).Notes[0]);
        Assert.Equal(2, Starling.Runs.Studies.Records.Arm.GroupRuns([arms[0].Runs[0], arms[1].Runs[0]], out _).Count);
    }

    [Theory]
    [InlineData("Quarter", "Rounds")]
    [InlineData("Quarter", "Bytes")]
    [InlineData("Best", "Rounds")]
    public void OnlyRoundsThatAllArmsEvaluated_AreScored(string kind, string budget)
    {
        Arm[] arms =
        [
            Arm("often", seed => [0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.99, 0.8 + (0.01 * seed)], "evaluation:\n  every: 1\n"),
            Arm("last", seed => [.. Enumerable.Repeat(double.NaN, 7), 0.8 + (0.01 * seed)], "evaluation:\n  every: 0\n"),
        ];

        var rows = new ArmComparison(arms, new() { Result = Enum.Parse<RunResultKind>(kind), At = Enum.Parse<Budget>(budget) }).Rows;

        Assert.Equal(0.82, rows[0].Mean!.Value, 1e-12);
        Assert.Equal(rows[0].Results, rows[1].Results);
        Assert.Equal(rows[0].RoundsToTarget, rows[1].RoundsToTarget);
    }

    [Fact]
    public void WithEarlyStopping_ArmsAreScoredUpToTheShortestRun()
    {
        const string Stop = "evaluation:\n  stop_at_accuracy: 0.9\n";
        static double[] Rising(int rounds) => [.. Enumerable.Range(1, rounds).Select(round => round / 100.0)];

        var rows = new ArmComparison([Arm("a", seed => Rising(seed == 1 ? 16 : 8), Stop), Arm("b", _ => Rising(14), Stop)], new()).Rows;

        Assert.Equal(rows[0].Results, rows[1].Results);
    }

    [Fact]
    public void ArmsWithoutACommonRound_AreNotComparable()
    {
        var none = double.NaN;
        Arm[] arms =
        [
            Arm("short", seed => [.. Enumerable.Repeat(none, 15), 0.8 + (0.01 * seed)], "evaluation:\n  every: 0\n"),
            Arm("long", seed => [.. Enumerable.Repeat(none, 25), 0.7 + (0.02 * seed), none, none, none, none, none, 0.9], "evaluation:\n  every: 26\n"),
        ];

        AssertIncomparable("different rounds", arms);
    }

    [Fact]
    public void AnUntrainedGlobalModel_IsNotComparable() => Assert.Contains(
        "set evaluation.personalised: true in all arms",
        string.Join(' ', AssertIncomparable("untrained model", Arm("a", 0.8), Arm("b", 0.4, "model:\n  parts:\n    personal: 1\n")).Notes));

    [Fact]
    public void OtherTestData_IsNotComparable()
    {
        static Func<Manifest, Manifest> Tested(string data, string? test) =>
            manifest => manifest with { Hashes = manifest.Hashes with { Data = data, Test = test } };

        AssertIncomparable("different test data", Arm("a", 0.5, change: Tested("1", "x")), Arm("b", 0.7, change: Tested("2", "y")));
        AssertIncomparable("different test data", Arm("a", 0.5), Arm("b", 0.7, "data:\n  test_fraction: 0.1\n", Tested("2", null)));
        Arm[] sameTest = [Arm("a", 0.5, change: Tested("1", "x")), Arm("b", 0.7, change: Tested("2", "x"))];
        Arm[] fewerSamples = [Arm("a", 0.5), Arm("b", 0.7, "data:\n  train_samples: 9\n", Tested("2", null))];
        Assert.All([sameTest, fewerSamples], arms => Assert.Equal("better", new ArmComparison(arms, new()).Rows[1].Verdict));
    }

    [Fact]
    public void NormalisingLargeValues_ChangesTheHashButNotTheTestSet()
    {
        var normalised = Arm("b", 0.7, "data:\n  normalise: true\n", manifest => manifest with { Hashes = manifest.Hashes with { Data = "2", Test = "y" } });

        var table = new StudyTable(new([Arm("a", 0.5, change: manifest => manifest with { Hashes = manifest.Hashes with { Test = "x" } }), normalised], new()));

        Assert.Equal("better", table.Comparison.Rows[1].Verdict);
        Assert.DoesNotContain("not a fair test", table.Markdown());
    }

    [Fact]
    public void TrainingLossesOfOtherClients_AreNotComparable() => AssertIncomparable(
        "different clients", Arm("a", 0.5, "data:\n  source: text\n"), Arm("b", 0.7, "data:\n  source: text\nattack:\n  count: 2\n"));

    [Fact]
    public void ATunedSection_IsCheckedKeyByKey()
    {
        Arm Tuned(string name, double result, string privacy) =>
            Arm(name, result, $"local:\n  privacy:\n    {privacy}\n") with { Origin = new(0.05, ["local.privacy"]) };

        AssertIncomparable("different problem", Tuned("a", 0.5, "noise_multiplier: 2"), Tuned("b", 0.7, "noise_multiplier: 1"));
        Assert.Equal("better", new ArmComparison([Tuned("a", 0.5, "clip: 2"), Tuned("b", 0.7, "clip: 1")], new()).Rows[1].Verdict);
    }

    [Fact]
    public void LossesInOtherUnits_AreNotComparable()
    {
        const string Text = "data:\n  source: text\n  tokens: ";

        AssertIncomparable("different loss", Arm("a", 0.5, $"{Text}character\n"), Arm("b", 0.7, $"{Text}byte\n"));
    }

    [Fact]
    public void ATunedProblem_IsComparableOnlyIfTheArmsChoseTheSameOne()
    {
        Arm Tuned(string name, double result, int alpha) =>
            Arm(name, result, $"data:\n  partition:\n    alpha: {alpha}\n") with { Origin = new(0.05, ["data.partition.alpha"]) };

        AssertIncomparable("different problem", Tuned("a", 0.5, 1), Tuned("b", 0.7, 10));
        Assert.Equal("better", new ArmComparison([Tuned("a", 0.5, 1), Tuned("b", 0.7, 1)], new()).Rows[1].Verdict);
    }

    [Theory]
    [InlineData(true, "seed", "rounds", "data.partition.alpha", "model.loss", "participation.count", "topology", "local.privacy.target_epsilon")]
    [InlineData(false, "local.learning_rate", "data.normalise", "data.augment.crop", "model.hidden", "participation.repulsion", "database")]
    public void KeysThatDefineTheProblem_AreKnown(bool expected, params string[] keys) =>
        Assert.All(keys, key => Assert.Equal(expected, ExperimentFacts.DefinesProblem(key)));

    private StudyTable AssertIncomparable(string reason, params Arm[] arms)
    {
        var table = new StudyTable(new(arms, new()));
        var row = table.Comparison.Rows[1];
        Assert.Equal(("incomparable", reason, null), (row.Verdict, row.Wording, row.Difference));
        Assert.NotNull(row.Mean);
        Assert.All([table.ToString(), table.Markdown(), table.Latex(), ComparedArms.FromTable(table).Arms[1].Cells[3]], text => Assert.Contains(reason, text));
        StudyResults.Write(table, _folder.Path);
        Assert.Empty(StoredResults.ErrorsIn(_folder.Path, table.Comparison));
        return table;
    }

    private Arm Arm(string name, double result, string keys = "", Func<Manifest, Manifest>? change = null) =>
        Arm(name, seed => [0.1, 0.1, 0.99, result * (1 + (0.01 * seed))], keys, change);

    private Arm Arm(string name, Func<int, double[]> accuracies, string keys, Func<Manifest, Manifest>? change = null) =>
        new(name, [.. Enumerable.Range(1, 3).Select(seed => _folder.Run("fedavg", (ulong)seed, accuracies(seed), keys: keys, change: change))]);
}
