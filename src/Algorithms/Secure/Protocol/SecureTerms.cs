namespace Starling.Algorithms.Secure.Protocol;

/// <summary>What both ends know of a secure sum before its first message. All but the lengths is part of every key.</summary>
/// <param name="Experiment">Id of the experiment.</param>
/// <param name="Round">Round, 1-based.</param>
/// <param name="Attempt">Attempt at the round.</param>
/// <param name="Model">SHA-256 of the round's broadcast in its dense encoding.</param>
/// <param name="Exponent">An element counts steps of 2 to this power.</param>
/// <param name="Layout">The integers of an update.</param>
internal sealed record SecureTerms(string Experiment, int Round, int Attempt, byte[] Model, int Exponent, IntegerLayout Layout)
{
    /// <summary>The smallest sum that hides anybody.</summary>
    public const int LeastClients = 3;

    /// <summary>Beyond it, the ring is not known to be safe.</summary>
    public const int MostClients = SecureGrid.MostParticipants;

    /// <summary>Holders of a client's secrets at most: its neighbours and itself.</summary>
    public const int MostHolders = SecureSimulation.MostNeighbours + 1;

    /// <summary>Neighbours of a client at most; even. Other than 150 in recorded rounds and tests alone.</summary>
    public int MostNeighbours { get; init; } = SecureSimulation.MostNeighbours;

    /// <summary>Those of an algorithm's sum in an attempt at a round.</summary>
    public static SecureTerms From(SecureSum sum, string experiment, int round, int attempt, byte[] model) =>
        new(experiment, round, attempt, model, sum.Grid.Exponent, sum.Integers);

    /// <summary>Holders m of a client's secrets among so many clients.</summary>
    public int Holders(int clients) => Math.Min(clients, MostNeighbours + 1);

    /// <summary>Shares t that tell a secret among so many clients.</summary>
    public int Threshold(int clients) => SecureSimulation.Threshold(Holders(clients));
}
