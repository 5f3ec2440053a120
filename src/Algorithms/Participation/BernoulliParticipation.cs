namespace Starling.Algorithms.Participation;

/// <summary>Every client tosses its own coin in every round, independently.</summary>
/// <param name="key">Random address of the experiment.</param>
/// <param name="probabilities">p_i of each client, above 0 and at most 1.</param>
internal sealed class BernoulliParticipation(RandomKey key, IReadOnlyList<double> probabilities) : IParticipation
{
    public static Kind<IParticipation, Population> Kind { get; } = new(
        "bernoulli",
        "Each client participates independently, with a given probability.",
        Probabilities.Options,
        (o, population) => new BernoulliParticipation(population.Key, Probabilities.Resolve(o, population)))
    {
        Validate = Validate,
        ExactlyOne = Probabilities.ExactlyOne,
    };

    private readonly IReadOnlyList<double> _p = Coins.Checked(probabilities);

    public int[] Participants(int round) => Coins.Where(_p.Count, i => Coins.Toss(key, round, i) < _p[i]);

    public double Probability(int client) => _p[client];

    private static void Validate(Validation v)
    {
        Probabilities.Validate(v);
        if (v.IsSet("participation.probability"))
            v.Declare(Trait.PoissonSampling.Provided);
    }
}
