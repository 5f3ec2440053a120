namespace Starling.Algorithms.Participation;

/// <summary>The options of Oort. <see cref="OortSelector"/> holds the state of a run.</summary>
/// <param name="population">The clients.</param>
/// <param name="options">The values of the options of <see cref="Kind"/>.</param>
internal sealed class Oort(Population population, OptionValues options)
    : GuidedParticipation(population, UniformParticipation.Count(options, population.Clients)), IParticipation
{
    public static Kind<IParticipation, Population> Kind { get; } = new(
        "oort",
        "Prefers clients that reported large losses and finish quickly, and explores clients that have not yet participated.",
        [
            CountOption,
            Option.NonNegative("penalty", 2, "With devices: exponent α of the penalty on clients that exceed the preferred duration."),
            Option.Count("percentile", 10, "With devices: the preferred duration, as an initial percentile p of all clients.", min: 0) with
            {
                Max = 100,
            },
            Option.Count("pacer_rounds", 20, "With devices: rounds W between adjustments of the percentile."),
        ],
        (o, population) => new Oort(population, o))
    { Traits = [.. LossTraits, Trait.SampleLosses.Needed], Validate = Validate, IsMethod = true };

    public double Penalty { get; } = options.Number("penalty");

    public int Percentile { get; } = options.Integer("percentile");

    public int PacerRounds { get; } = options.Integer("pacer_rounds");

    /// <summary>Samples uniformly for plans and other dry runs, which have no losses.</summary>
    public int[] Participants(int round, int[] present, double overSelection) =>
        new UniformParticipation(Population.Key, Population.Clients, Count).Participants(round, present, overSelection);

    private static void Validate(Validation v)
    {
        if (v.Get<string>("schedule.kind") is not (null or "rounds"))
        {
            ValidateRounds(v);
            return;
        }

        if (v.IsSet("schedule.over_selection"))
            v.Declare(Trait.FixedCount.Provided);
        if (v.Get<string>("schedule.late") == "use")
            v.Reject("schedule.late", "participation.kind: oort discards late updates; remove this key");
        v.Forbid("participation.kind: oort discards late updates, so none is stale; remove this key", "schedule.staleness");
        ValidateReports(v);
    }
}

/// <summary>
/// The training selector of Oort: Lai, Zhu, Madhyastha, Chowdhury, "Oort: efficient federated learning via guided participant selection",
/// OSDI 2021, Algorithm 1, with the constants of the authors' code. Its state follows from the calls of <see cref="Report"/>.
/// </summary>
/// <param name="oort">The options.</param>
/// <param name="samples">The number b_i of samples that each client trains on in a round, shape (N).</param>
/// <param name="durations">The duration D_i of each client's dispatch in nanoseconds, shape (N).</param>
internal sealed class OortSelector(Oort oort, int[] samples, long[] durations)
{
    private readonly double[] _utilities = Array.ConvertAll(samples, b => (double)b);       // U_i
    private readonly int[] _lastRounds = new int[samples.Length];                           // L_i, or 0 if the client is unseen
    private readonly long[] _sortedDurations = [.. durations.Order()];
    private readonly List<double> _exploited = [0];                                         // h_t, from t = 0

    /// <summary>The percentile p of the next round.</summary>
    public int Percentile { get; private set; } = oort.Percentile;

    private int NextRound => _exploited.Count;

    /// <summary>Returns U_i = b_i √(mean ℓ²), given the loss ℓ of each of a client's samples.</summary>
    public double UtilityOf(int client, double[] losses) => samples[client] * Math.Sqrt(losses.Average(loss => loss * loss));

    /// <summary>Returns the participants of the next round, in ascending order. The state does not change.</summary>
    /// <param name="present">The available clients, in ascending order.</param>
    /// <param name="overSelection">Multiplies the number of participants. At least 1.</param>
    public int[] Select(int[] present, double overSelection)
    {
        var t = NextRound;
        var k = Math.Min(present.Length, (int)Math.Ceiling(Decimals.FromDouble(overSelection) * oort.Count));
        var clients = present.ToLookup(client => _lastRounds[client] > 0);
        var (seen, unseen) = (clients[true].ToArray(), clients[false].ToArray());
        var epsilon = Math.Max(0.2, 0.9 * PortableMath.Pow(0.95, t));
        var exploited = Math.Min(seen.Length, Math.Max((int)(k * (1 - epsilon)), k - unseen.Length));
        var random = oort.Population.Key.AtRound(t).Stream(Purpose.Oort);
        return [.. Exploit(random, seen, exploited).Concat(Explore(random, unseen, k - exploited)).Order()];
    }

    /// <summary>Ends the next round.</summary>
    /// <param name="participants">Its participants.</param>
    /// <param name="utilities">The utility that each of them reported.</param>
    public void Report(int[] participants, double[] utilities)
    {
        var round = NextRound;
        _exploited.Add(utilities.Where((_, place) => _lastRounds[participants[place]] > 0).DefaultIfEmpty().Average());
        foreach (var (place, client) in participants.Index())
            (_utilities[client], _lastRounds[client]) = (utilities[place], round);
        Pace(round + 1, oort.PacerRounds);
    }

    private static T Quantile<T>(T[] sorted, int percent) => sorted[(int)Math.Min((long)sorted.Length * percent / 100, sorted.Length - 1)];

    // If the utility stalls, slower clients are admitted. If it jumps, fewer are.
    private void Pace(int t, int window)
    {
        if (t % window != 0 || t / window < 2)
            return;
        var (a, b) = (_exploited.GetRange(t - (2 * window), window).Sum(), _exploited.GetRange(t - window, window).Sum());
        if (Math.Abs(b - a) <= 0.1 * a)
            Percentile = Math.Min(100, Percentile + 5);
        else if (Math.Abs(b - a) >= 5 * a)
            Percentile = Math.Max(5, Percentile - 5);
    }

    private int[] Exploit(RandomStream random, int[] seen, int count)
    {
        double[] sorted = [.. _utilities.Order()];
        var (least, clip, log) = (0.999 * sorted[0], Quantile(sorted, 98), PortableMath.Log(NextRound));
        var scores = new double[samples.Length];
        foreach (var i in seen)
        {
            var utility = (Math.Min(_utilities[i], clip) - least) / Math.Max(sorted[^1] - least, 1e-4);
            scores[i] = PenaltyOf(i) * (utility + Math.Sqrt(0.1 * log / _lastRounds[i]));
        }

        var cutOff = 0.7 * seen.Select(i => scores[i]).OrderDescending().ElementAtOrDefault(count);
        return GuidedParticipation.Draw(random, seen.Where(i => scores[i] >= cutOff), i => scores[i], count);
    }

    private int[] Explore(RandomStream random, int[] unseen, int count)
    {
        return GuidedParticipation.Draw(random, unseen.OrderByDescending(Weight).Take(5 * count).Order(), Weight, count);

        double Weight(int i) => samples[i] * PenaltyOf(i);
    }

    // P_i = (T/D_i)^α for clients that are slower than the preferred duration T.
    private double PenaltyOf(int i) => Quantile(_sortedDurations, Percentile) is var preferred && durations[i] > preferred
        ? PortableMath.Pow((double)preferred / durations[i], oort.Penalty)
        : 1;
}
