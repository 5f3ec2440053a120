namespace Starling.Simulation.Tests.Generated;

/// <summary>An algorithm that reaches the optimum of a strongly convex problem in which each client has one class.</summary>
/// <param name="Plain">The algorithm on that problem.</param>
/// <param name="IsCorrected">Whether it corrects for heterogeneity. If not, it is exact only as gradient descent on all clients.</param>
internal sealed record ConvexProblem(Combination Plain, bool IsCorrected)
{
    private const double Tolerance = 2e-3;
    private const int MaxRounds = 10_000;

    private static readonly double[] _optimum = Samples.FindOptimum();

    private static readonly string[] _problem =
    [
        $"rounds={MaxRounds}", "model={ kind: linear, bias: false, init: zeros, regulariser: { kind: l2, lambda: 1 } }",
        "data.partition={ kind: pathological, classes_per_client: 1 }", "local.batch_size=full",
    ];

    // Dual variables converge slowly unless the proximal weight is near the curvature of the problem.
    private static readonly Dictionary<string, string[]> _proximalWeights = new()
    {
        ["feddyn"] = ["algorithm.alpha=1"],
        ["fedsmoo"] = ["algorithm.alpha=1"],
        ["fedspeed"] = ["algorithm.lambda=1"],
    };

    /// <summary>Finds out by training whether an algorithm is exact, with several local steps or else with one. Null if it is not.</summary>
    public static ConvexProblem? Classify(Workbench bench, AlgorithmEntry entry)
    {
        var plain = new Combination(entry, _problem).With(_proximalWeights.GetValueOrDefault(entry.Name) ?? []);
        if (entry.Options.Any(option => option.Name == "rho"))
            plain = plain.With("algorithm.rho=0");
        if (entry.AsksForLosses || Array.Find([plain, plain.With("local.steps=1")], IsExact) is not { } exact)
            return null;
        return new(exact, entry.Kind == AlgorithmKind.Gossip || IsExact(exact.With("participation={ kind: uniform, count: 6 }")));

        bool IsExact(Combination combination) => bench.TryLoad(combination) is { } setup && MeasureError(setup, patience: 40) <= Tolerance;
    }

    /// <summary>Whether the features of a combination should preserve the optimum.</summary>
    public bool IsPreservedBy(Combination combination) =>
        !Workbench.IsExempt("optimum", combination.Description) && (IsCorrected || !Workbench.IsExempt("uncorrected", combination.Description));

    public static IEnumerable<string> Check(Workbench bench, Combination combination)
    {
        var error = MeasureError(bench.TryLoad(combination)!, patience: 400);

        // Delays and compression lower the largest stable learning rate.
        if (error > Tolerance)
            error = MeasureError(bench.TryLoad(combination.With("local.learning_rate=0.005"))!, patience: 2000);
        if (error > Tolerance)
            yield return $"optimum: {combination.Description}ends at a relative distance of {error:G2}";
    }

    // Trains until the optimum is reached, or until the error has not halved for `patience` rounds.
    private static double MeasureError(RunSetup setup, int patience)
    {
        var run = new SteppedRun(setup);
        var error = 1.0;
        var best = (Error: error, Round: 0);
        try
        {
            while (error is > Tolerance and < 1e3 && run.Rounds < Math.Min(MaxRounds, best.Round + patience))
            {
                run.Advance(10);
                error = SteppedRun.Distance(run.Model, _optimum) / SteppedRun.Norm(_optimum);
                if (error < best.Error / 2)
                    best = (error, run.Rounds);
            }

            return double.IsNaN(error) ? double.PositiveInfinity : error;
        }
        catch (DivergedException)
        {
            return double.PositiveInfinity;
        }
    }
}
