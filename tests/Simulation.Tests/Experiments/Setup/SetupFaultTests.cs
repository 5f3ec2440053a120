namespace Starling.Simulation.Tests.Experiments.Setup;

public sealed class SetupFaultTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("fedavg")]
    [InlineData("fedprox")]
    [InlineData("fedadam")]
    public void InverseProbability_WithATraceThatDeclaresNone_IsRefused(string algorithm)
    {
        var trace = _folder.Write("trace.csv", string.Concat(Enumerable.Repeat("1,0,1,1,0,1\n", 5)));

        var faults = Faults(algorithm, ["algorithm.weighting=inverse_probability", $"participation={{ kind: trace, path: {trace} }}"]);

        Assert.StartsWith("algorithm.weighting: inverse_probability needs the clients' probabilities", Assert.Single(faults));
        Assert.Contains(trace, faults[0]);
    }

    [Theory]
    [InlineData("participation: difficulty does not define one", "participation={ kind: difficulty }")]
    [InlineData("updates that a round misses because of schedule or availability", "schedule={ deadline: 2s }")]
    [InlineData("updates that a round misses because of schedule or availability", "schedule={ wait_for: 3 }")]
    [InlineData("updates that a round misses because of schedule or availability", "schedule={ drop_out: 0.5 }")]
    [InlineData("updates that a round misses because of schedule or availability", "schedule={ over_selection: 1.5 }", "participation={ kind: uniform, count: 2 }")]
    [InlineData("updates that a round misses because of schedule or availability", "availability={ kind: on-off, on: 1h, off: 1h }")]
    public void InverseProbability_WhereTheDeclaredOneIsNotTheRealOne_IsRefused(string why, params string[] sets)
    {
        string[] devices = sets[0].Contains("difficulty") ? [] : ["devices={ kind: constant, per_sample: 1ms }"];

        Assert.Contains(why, Assert.Single(Faults("fedavg", ["algorithm.weighting=inverse_probability", .. devices, .. sets])));
    }

    [Fact]
    public void InverseProbability_WhereARoundWaitsForAll_IsAllowed() => Assert.NotNull(ExperimentSetup.Load(Digits.Of(
        "fedavg", "algorithm.weighting=inverse_probability", "devices={ kind: constant, per_sample: 1ms }", "schedule={ wait_for: 6 }")));

    [Fact]
    public void EdgesThatDoNotConnect_NameTheirFile()
    {
        var edges = _folder.Write("edges.csv", "0,1\n2,3\n4,5\n");

        Assert.StartsWith($"{edges}: ", Assert.Single(Faults("dfedavg", [$"topology={{ kind: edges, path: {edges} }}"])));
    }

    [Fact]
    public void AModelBeyondCounting_IsRefused() => Assert.StartsWith(
        "model: tensor 2.weight brings it to 10,006,500,000 parameters, but at most 2,147,483,647 are supported", Assert.Single(Faults("fedavg", ["model={ kind: mlp, hidden: [100000, 100000] }"])));

    [Theory]
    [InlineData(
        "evaluation.metrics: these metrics need test samples, but there are none; hold some out with data.test_fraction.",
        "evaluation.metrics=[auc, f1]", "data.test_fraction=0")]
    public void MetricsThatTheDataDoNotFit_AreRefused(string expected, params string[] sets) =>
        Assert.Equal(expected, Assert.Single(Faults("fedavg", sets)));

    [Theory]
    [InlineData("1,0,1,1,0,2", "line 1, column 6: '2' is not 0 or 1")]
    [InlineData("1,0,1,,0,1", "line 1, column 4: '' is not 0 or 1")]
    [InlineData("1,0,1,nan,0,1", "line 1, column 4: 'nan' is not 0 or 1")]
    public void CellsOfATrace_AreNamedByLineAndColumn(string row, string expected)
    {
        var trace = _folder.Write("trace.csv", string.Concat(Enumerable.Repeat(row + "\n", 5)) + "1,1,1,1,1,1\n");
        var faults = Faults("fedavg", [$"participation={{ kind: trace, path: {trace} }}"]);

        Assert.Equal(5, faults.Count);
        Assert.StartsWith($"{trace}, {expected}", faults[0]);
        Assert.StartsWith($"{trace}, line 5", faults[4]);
    }

    [NumPyTheory]
    [InlineData("model.init={ path: @ }", "params=np.full(650, 1e39)", "array 'params': element [0] is 1E+39, which float32 cannot hold")]
    [InlineData("model.init={ path: @ }", "params=np.append(np.zeros(649), np.nan)", "array 'params': element [649] is NaN")]
    [InlineData("model.init={ path: @ }", "params=np.zeros(650), step=np.zeros(1)", "unexpected array step; put the parameters in params")]
    [InlineData("participation={ kind: trace, path: @ }", "trace=np.ones((5, 6)), prob=np.array([1, 1, 1, np.nan, 1, 1])", "array 'prob': element [3] is NaN")]
    [InlineData("participation={ kind: trace, path: @ }", "trace=np.ones((5, 6)), prob=np.array([1, 1, 1, 0, 1, 1])", "array 'prob' must hold 6 probabilities above 0 and at most 1; element [3] is 0")]
    [InlineData("participation={ kind: trace, path: @ }", "trace=np.arange(30).reshape(5, 6)", "array 'trace': round 1, client 2 is 2; use 0 and 1")]
    [InlineData("participation={ kind: trace, path: @ }", "trace=np.full((5, 6), np.nan)", "array 'trace': element [0, 0] is NaN, and 29 more elements are invalid; integers are required")]
    [InlineData("participation={ kind: trace, path: @ }", "trace=np.ones((5, 6)), probability=np.ones(6)", "unexpected array probability")]
    [InlineData("data.partition={ kind: file, path: @ }", "client=np.arange(1797) % 6", "array 'client': the shape is (1797,), but it must be (300,)")]
    [InlineData("data.partition={ kind: file, path: @ }", "client=np.arange(300) % 6, extra=np.ones(1)", "unexpected array extra; put the client ids in client")]
    public void WhatAFileHolds_IsReadOrRefused(string set, string arrays, string expected)
    {
        NumPy.Run(_folder.Path, $"np.savez('a.npz', {arrays})");
        var fault = Assert.Single(Faults("fedavg", [set.Replace("@", Path.Combine(_folder.Path, "a.npz"))]));

        Assert.Contains(expected, fault);
        Assert.StartsWith(Path.Combine(_folder.Path, "a.npz"), fault);
    }

    [NumPyFact]
    public void WeightsThatAreNoNumbers_NameTheirFile()
    {
        NumPy.Run(_folder.Path, "W = np.full((6, 6), 1 / 6); W[2, 3] = np.inf; np.savez('a.npz', W=W)");

        Assert.Contains("array 'W': element [2, 3] is Infinity", Assert.Single(Faults("dfedavg", [$"topology={{ kind: matrix, path: {_folder.Path}/a.npz }}"])));
    }

    private static IReadOnlyList<string> Faults(string algorithm, string[] sets) =>
        Assert.Throws<InputException>(() => ExperimentSetup.Load(Digits.Of(algorithm, sets))).Faults;
}
