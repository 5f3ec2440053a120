namespace Starling.Algorithms.Participation;

/// <summary>
/// Selects a fixed number of clients by the losses that they report during training. The engine makes that choice, and gives it to the
/// simulated clock. <see cref="Participants(int)"/> is a uniform choice that stands in for it where nothing is trained.
/// </summary>
/// <param name="population">The clients.</param>
/// <param name="count">Participants per round K, 1 to N.</param>
internal abstract class GuidedParticipation(Population population, int count) : IParticipation
{
    /// <summary>The length of the loss or utility that a client reports.</summary>
    public const int ReportBytes = sizeof(double);

    /// <summary>The needs of every kind that selects clients by their losses.</summary>
    public static TraitClaim[] LossTraits =>
        [Trait.Server.Needed, Trait.ClientData.Needed, Trait.LossValues.Needed, Trait.LossReports.Needed, Trait.CommonModel.Needed];

    /// <summary>Participants per round K.</summary>
    public int Count => count;

    public Population Population => population;

    protected static Option CountOption => Option.Count("count", null, "Number of participants per round K.");

    public virtual int[] Participants(int round) => Uniform(round, population.Clients);

    public double Probability(int client) => double.NaN;

    /// <summary>Draws clients without replacement, each with a probability in proportion to its weight.</summary>
    /// <param name="random">Supplies one number per draw.</param>
    /// <param name="clients">The clients to draw from, in ascending order.</param>
    /// <param name="weightOf">A client's weight, at least 0.</param>
    /// <param name="draws">The number of draws, at most that of the clients.</param>
    internal static int[] Draw(RandomStream random, IEnumerable<int> clients, Func<int, double> weightOf, int draws)
    {
        var left = clients.ToList();
        var (weights, drawn) = (left.ConvertAll(client => weightOf(client)), new int[draws]);
        for (var i = 0; i < draws; i++)
        {
            var u = random.NextDouble() * weights.Sum();
            var (place, passed) = (0, weights[0]);
            while (passed <= u && place < weights.Count - 1)
                passed += weights[++place];
            drawn[i] = left[place];
            left.RemoveAt(place);
            weights.RemoveAt(place);
        }

        return drawn;
    }

    /// <summary>Returns K distinct integers below a bound, in ascending order.</summary>
    protected int[] Uniform(int round, int bound) => population.Key.AtRound(round).Stream(Purpose.Participation).NextSample(bound, count);

    protected static void ValidateRounds(Validation v)
    {
        var kind = $"participation.kind: {v.Component.Kind!.Name}";
        v.Declare(Trait.CompleteRounds.Imposed.Or("use another participation kind"));
        v.Forbid($"{kind} waits for all participants, so no update is late; remove this key", "schedule.late", "schedule.staleness");
        ValidateReports(v);
    }

    protected static void ValidateReports(Validation v)
    {
        var kind = $"participation.kind: {v.Component.Kind!.Name}";
        v.Forbid($"clients must report their loss at the exact model for {kind}; remove it", "compression.down");
        if (v.Get<string>("algorithm.weighting") == "inverse_probability")
            v.Reject("algorithm.weighting", $"{kind} has no known participation probabilities; use samples or uniform");
    }
}
