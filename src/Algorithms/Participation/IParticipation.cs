namespace Starling.Algorithms.Participation;

/// <summary>
/// Selects the participants of each round. The selection must be a pure function of the round, so that a run can resume at any round.
/// </summary>
public interface IParticipation
{
    /// <summary>Returns the participants of a round, in ascending order. Do not modify the result.</summary>
    /// <param name="round">Round t, 1-based.</param>
    int[] Participants(int round);

    /// <summary>Returns the participants of a round in which only some clients are available.</summary>
    /// <param name="round">Round t, 1-based.</param>
    /// <param name="present">The available clients, in ascending order. They are not modified.</param>
    /// <param name="overSelection">Multiplies the number of participants, for kinds that sample a fixed number. At least 1.</param>
    /// <returns>A subset of <paramref name="present"/>, in ascending order. Do not modify it.</returns>
    int[] Participants(int round, int[] present, double overSelection) =>
        [.. Participants(round).Where(client => Array.BinarySearch(present, client) >= 0)];

    /// <summary>Returns a client's declared participation probability π_i per round, or NaN if none is declared.</summary>
    /// <param name="client">Client, 0-based.</param>
    double Probability(int client);
}
