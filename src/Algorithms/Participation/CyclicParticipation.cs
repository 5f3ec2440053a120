namespace Starling.Algorithms.Participation;

/// <summary>
/// Every client is on for max(1, round(T p_i)) rounds and off for max(1, T minus that), over and over; it starts off, and is
/// first on after a uniform number of rounds below the latter. The pattern of FedAU's experiments. Where p_i is 1, the client
/// is always on. The probability declared is on/(on + off): what whole rounds make of p_i.
/// </summary>
/// <param name="key">Random address of the experiment.</param>
/// <param name="probabilities">p_i of each client, above 0 and at most 1.</param>
/// <param name="period">T in rounds, at least 1.</param>
internal sealed class CyclicParticipation(RandomKey key, IReadOnlyList<double> probabilities, int period) : IParticipation
{
    public static Kind<IParticipation, Population> Kind { get; } = new(
        "cyclic",
        "Each client is active for part of every period: at least one round, and never the whole period if its probability is below 1.",
        [.. Probabilities.Options, Option.Count("period", 100, "Length of the period, in rounds.")],
        (o, population) => new CyclicParticipation(population.Key, Probabilities.Resolve(o, population), o.Integer("period")))
    {
        Validate = Probabilities.Validate,
        ExactlyOne = Probabilities.ExactlyOne,
    };

    private readonly Cycle[] _cycles = [.. Coins.Checked(probabilities).Select((p, i) => CycleOf(key.ForClient(i), p, period))];

    public int[] Participants(int round) => Coins.Where(_cycles.Length, i => _cycles[i].IsOn(round - 1));

    public double Probability(int client) => _cycles[client].Share;

    private static Cycle CycleOf(RandomKey key, double p, int period)
    {
        if (p == 1)
            return new(Start: 0, On: 1, Off: 0);
        var on = Math.Max(1, (int)Math.Round(period * p));
        var off = Math.Max(1, period - on);
        return new(key.Stream(Purpose.Participation).NextInt(off), on, off);
    }

    private readonly record struct Cycle(int Start, int On, int Off)
    {
        public double Share => On / ((double)On + Off);

        public bool IsOn(int round) => round >= Start && (round - Start) % ((long)On + Off) < On;
    }
}
