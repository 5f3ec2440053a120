namespace Starling.Simulation.Tests.Extending;

/// <summary>Selects a fixed number of clients per round, in round-robin order.</summary>
/// <param name="clients">Number of clients N.</param>
/// <param name="count">Number of participants S per round, from 1 to N.</param>
public sealed class RoundRobin(int clients, int count) : IParticipation
{
    /// <summary>The catalogue entry: name, description and options.</summary>
    public static Kind<IParticipation, Population> Kind { get; } = new(
        "round-robin",
        "Selects clients in round-robin order.",
        [Option.Count("count", 1, "Clients per round.")],
        (o, population) => new RoundRobin(population.Clients, o.Integer("count")))
    {
        Traits = [Trait.Server.Needed.WithRemedy("use full")],
    };

    /// <inheritdoc/>
    public int[] Participants(int round) =>
        [.. Enumerable.Range(0, count).Select(i => (int)((((round - 1L) * count) + i) % clients)).Order()];

    /// <inheritdoc/>
    public double Probability(int client) => (double)count / clients;
}
