namespace Starling.Timing.Clients;

/// <summary>How the speed of clients is spread: the kinds that <c>devices</c> and <c>network</c> have in common.</summary>
/// <param name="Name">The kind.</param>
/// <param name="Summary">What it is, after "all clients are" or the like.</param>
/// <param name="Options">Its own options.</param>
/// <param name="Factors">How many times slower each client is than the fastest or the median one, shape (N).</param>
internal sealed record SpeedSpread(
    string Name, string Summary, IReadOnlyList<Option> Options, Func<OptionValues, Population, Purpose, double[]> Factors)
{
    public static IReadOnlyList<SpeedSpread> All { get; } =
    [
        new("constant", "the same for all clients", [], (_, clients, _) => [.. Enumerable.Repeat(1.0, clients.Clients)]),
        new(
            "uniform",
            "uniformly distributed between the fastest and the slowest client",
            [
                Option.Positive("spread", null, "How many times slower the slowest client is than the fastest.") with
                {
                    Min = 1, MinExclusive = false,
                },
            ],
            (o, clients, purpose) => Draw(clients, purpose, draws => 1 + ((o.Number("spread") - 1) * draws.NextDouble()))),
        new(
            "log-normal",
            "log-normally distributed around the given median",
            [Option.NonNegative("sigma", 0.5, "Standard deviation σ of the logarithm.") with { Max = 5 }],
            (o, clients, purpose) => Draw(clients, purpose, draws => PortableMath.Exp(o.Number("sigma") * draws.NextNormal()))),
        new(
            "pareto",
            "Pareto-distributed, with a few extreme stragglers",
            [Option.Positive("shape", 2, "Shape parameter. Smaller values make the stragglers slower.")],
            (o, clients, purpose) => Draw(clients, purpose, draws => PortableMath.Pow(1 - draws.NextDouble(), -1 / o.Number("shape")))),
        new(
            "zipf",
            "Zipf-distributed: the client of rank r is r^exponent times slower than the fastest",
            [Option.Positive("exponent", 1, "Exponent of the rank.")],
            Zipf),
    ];

    private static double[] Draw(Population clients, Purpose purpose, Func<RandomStream, double> factor) =>
        [.. Enumerable.Range(0, clients.Clients).Select(client => factor(clients.Key.ForClient(client).Stream(purpose)))];

    private static double[] Zipf(OptionValues options, Population clients, Purpose purpose)
    {
        var ranks = clients.Key.Stream(purpose).NextPermutation(clients.Clients);
        return Array.ConvertAll(ranks, rank => PortableMath.Pow(rank + 1.0, options.Number("exponent")));
    }
}
