namespace Starling.Simulation.Tests.Generated;

/// <summary>
/// Measures the weight that a run gives each client. Client i has copies of the samples X = √N·I and y = √N·eᵢ, so its loss is
/// ‖x − eᵢ‖²/2, and the optimum of a weighted sum of the losses is the vector of the weights. The mean of a trajectory finds it even if
/// sampling, delays or compression keep the model moving. By symmetry, SAM's perturbation does not move the optimum of equal weights.
/// </summary>
internal static class EffectiveWeights
{
    public const string File = "weights.csv";

    private const int Clients = 8, MaxRounds = 12_800;
    private const double Tolerance = 0.1;

    private static readonly string[] _problem =
    [
        $"rounds={MaxRounds}", $"data={{ source: csv, path: {File}, test_fraction: 0, partition: {{ kind: column, column: client }} }}",
        "data.normalise=false", "model={ kind: linear, bias: false, init: zeros, loss: half_squared_error }",
        "local={ steps: 1, batch_size: full, learning_rate: 0.03 }",
    ];

    /// <summary>Returns the samples. The clients have one to three copies of theirs.</summary>
    public static string WriteCsv()
    {
        var indices = Enumerable.Range(0, Clients).ToArray();
        var rows = from client in indices
                   from copy in Enumerable.Range(0, 1 + (client % 3))
                   from row in indices
                   let values = indices.Append(client).Select(column => column == row ? Math.Sqrt(Clients) : 0)
                   select $"{string.Join(',', values)},{client}\n";
        return string.Concat(indices.Select(column => $"x{column},")) + "label,client\n" + string.Concat(rows);
    }

    public static Combination CreateProblem(string algorithm, params string[] sets)
    {
        var problem = new Combination(AlgorithmCatalogue.All.Named(algorithm), _problem) { Prerequisites = sets };

        // The learning rate of dual averaging is the distance to the optimum.
        return algorithm == "dual_averaging" ? problem.With("local.learning_rate=1") : problem;
    }

    public static string? FindObjective(RunSetup setup) =>
        AlgorithmFacts.EntryOf(setup.Experiment).FindObjective(setup.Experiment.Algorithm.Options["weighting"] as string);

    /// <summary>Returns the clients' weights in the objective that the algorithm declares.</summary>
    public static double[] ListDeclared(RunSetup setup)
    {
        var bySamples = FindObjective(setup) == GlobalObjectives.Samples;
        var weights = Enumerable.Range(0, setup.Clients).Select(client => bySamples ? setup.Data.Partition.Count(client) : 1.0).ToArray();
        return Array.ConvertAll(weights, weight => weight / weights.Sum());
    }

    /// <summary>Returns each client's measured weight divided by its declared one. The run is doubled until they agree.</summary>
    public static double[] MeasureRatios(RunSetup setup, double tolerance = Tolerance)
    {
        var declared = ListDeclared(setup);
        var run = new SteppedRun(setup);
        run.Advance(200);
        while (true)
        {
            double[] ratios = [.. AverageSecondHalf(run).Zip(declared, (measured, weight) => measured / weight)];
            if (run.Rounds >= setup.Experiment.Rounds || AreNearOne(ratios, tolerance))
                return ratios;
        }
    }

    public static IEnumerable<string> Check(Workbench bench, Combination combination, double tolerance = Tolerance)
    {
        try
        {
            var ratios = MeasureRatios(ExperimentSetup.Load(bench.Parse(combination)), tolerance);
            var text = string.Join(' ', ratios.Select(ratio => $"{ratio:G3}"));
            return AreNearOne(ratios, tolerance) ? [] : [$"weights: {combination.Description}gives {text} of the declared weights"];
        }
        catch (DivergedException)
        {
            return [$"weights: {combination.Description}diverges"];
        }
    }

    private static bool AreNearOne(double[] ratios, double tolerance) => ratios.All(ratio => Math.Abs(ratio - 1) <= tolerance);

    private static double[] AverageSecondHalf(SteppedRun run)
    {
        var rounds = run.Rounds;
        var mean = new double[Clients];
        while (run.Rounds < 2 * rounds)
        {
            run.Advance(1);
            foreach (var (client, value) in run.Model.Index())
                mean[client] += value / rounds;
        }

        return mean;
    }
}
