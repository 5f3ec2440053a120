namespace Starling.Algorithms.Participation;

/// <summary>A fixed number of clients per round, every set equally likely; a round costs what its participants cost.</summary>
/// <param name="key">Random address of the experiment.</param>
/// <param name="clients">Number of clients N.</param>
/// <param name="count">Participants per round S, 1 to N.</param>
internal sealed class UniformParticipation(RandomKey key, int clients, int count) : IParticipation
{
    public static Kind<IParticipation, Population> Kind { get; } = new(
        "uniform",
        "A fixed number of clients, sampled uniformly without replacement.",
        [
            Option.Count("count", null, "Number of clients per round.") with { Required = false },
            Probabilities.Share("fraction", "Fraction of the clients per round."),
        ],
        (o, population) => new UniformParticipation(population.Key, population.Clients, Count(o, population.Clients)))
    {
        Traits = [Trait.FixedCount.Provided],
        ExactlyOne = [["count"], ["fraction"]],
    };

    public int[] Participants(int round) => key.AtRound(round).Stream(Purpose.Participation).NextSample(clients, count);

    public int[] Participants(int round, int[] present, double overSelection)
    {
        var wanted = Math.Min(present.Length, (int)Math.Ceiling(Decimals.FromDouble(overSelection) * count));
        var places = key.AtRound(round).Stream(Purpose.Participation).NextSample(present.Length, wanted);
        return Array.ConvertAll(places, place => present[place]);
    }

    public double Probability(int client) => (double)count / clients;

    /// <summary>Participants per round S: of a share to the nearest, and at least 1.</summary>
    public static int Count(OptionValues options, int clients) => options.IntegerOrNull("count") switch
    {
        null => Math.Max(1, (int)Math.Round(options.Number("fraction") * clients)),
        { } given when given <= clients => given,
        { } given => throw new InputException(
            $"participation.count: cannot sample {given} of {clients} clients; use at most {clients}."),
    };
}
