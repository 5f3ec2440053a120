namespace Starling.Algorithms.Participation;

/// <summary>
/// Power-of-choice: Cho, Wang, Joshi, "Towards understanding biased client selection in federated learning", AISTATS 2022. Of some random
/// candidates, those with the largest losses train.
/// </summary>
/// <param name="population">The clients.</param>
/// <param name="count">Participants per round K.</param>
/// <param name="candidates">Candidates per round, K to N.</param>
internal sealed class PowerOfChoice(Population population, int count, int candidates)
    : GuidedParticipation(population, count), ILossParticipation
{
    // The selection, the traffic and the clock each ask for the candidates. A reference is replaced atomically.
    private Tuple<int, int[]>? _lastDraw;

    public static Kind<IParticipation, Population> Kind { get; } = new(
        "power-of-choice",
        "Random candidates report their loss at the current model, and those with the largest losses train.",
        [
            CountOption,
            Option.Count("candidates", null, "Number of candidates per round, drawn in proportion to their samples. At least count.") with
            {
                Required = false, DefaultText = "min(3·count, clients)",
            },
        ],
        Create)
    {
        Traits = [.. LossTraits, Trait.MessageTimes.Imposed.Or("use another participation kind")],
        Validate = Validate,
        IsMethod = true,
    };

    public int[] Candidates(int round)
    {
        if (_lastDraw is var (lastRound, known) && lastRound == round)
            return known;
        var random = Population.Key.AtRound(round).Stream(Purpose.Candidates);
        int[] drawn = [.. Draw(random, Enumerable.Range(0, Population.Clients), client => Population.Samples(client), candidates).Order()];
        _lastDraw = new(round, drawn);
        return drawn;
    }

    public int[] Participants(int round, IReadOnlyList<double> losses) =>
        [.. Candidates(round).OrderByDescending(client => losses[client]).Take(Count).Order()];

    public override int[] Participants(int round)
    {
        var polled = Candidates(round);
        return Array.ConvertAll(Uniform(round, polled.Length), place => polled[place]);
    }

    private static PowerOfChoice Create(OptionValues options, Population population)
    {
        var (clients, count) = (population.Clients, UniformParticipation.Count(options, population.Clients));
        var candidates = options.IntegerOrNull("candidates") ?? (int)Math.Min(3L * count, clients);
        return candidates >= count && candidates <= clients
            ? new(population, count, candidates)
            : throw new InputException(
                $"participation.candidates: cannot choose {count} participants from {candidates} candidates among {clients} clients; "
                + $"use an integer from {count} to {clients}.");
    }

    private static void Validate(Validation v)
    {
        ValidateRounds(v);
        v.Forbid(
            "simulated time does not cover the polling of power-of-choice over a shared link; remove this key",
            "network.server.up", "network.server.down");
    }
}
