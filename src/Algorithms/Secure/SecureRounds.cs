namespace Starling.Algorithms.Secure;

/// <summary>The secure sums of an experiment: who is asked, and how the sum goes where clients are simulated.</summary>
/// <param name="Drawn">Section <c>participation</c>.</param>
/// <param name="Key">Random address of the experiment.</param>
/// <param name="Integers">Bytes of an update.</param>
/// <param name="Least"><c>federation.min_clients</c>: a round with fewer is one without participants.</param>
/// <param name="DropOut">Probability that a client falls silent in an exchange, 0 to below 1; 0 with external clients.</param>
/// <param name="FirstExternal">The first external client; null: all are simulated.</param>
internal sealed record SecureRounds(IParticipation Drawn, RandomKey Key, long Integers, int Least, double DropOut, int? FirstExternal)
{
    /// <summary>Who is sent the model, ascending: those drawn, or nobody where too few of them would hide each other.</summary>
    /// <param name="round">Round, 1-based.</param>
    public int[] Asked(int round) =>
        Drawn.Participants(round) is var drawn && drawn.Count(client => client >= (FirstExternal ?? 0)) >= Least ? drawn : [];

    /// <summary>Those asked but for simulated clients whose updates are not added up, and which therefore need not work.</summary>
    /// <param name="round">Round, 1-based.</param>
    public int[] Participants(int round) => DropOut == 0 ? Asked(round) : CourseOf(round).Summed;

    /// <summary>The whole sum of simulated clients that are all there, and all in time.</summary>
    /// <param name="round">Round, 1-based.</param>
    /// <param name="clients">The clients that run the protocol, or null for all that are asked.</param>
    public SecureSimulation CourseOf(int round, int[]? clients = null)
    {
        var course = Begin(round, clients ?? Asked(round));
        while (course.Next is { } exchange)
            course.Pass(client => DropsOut(round, exchange, client));
        return course;
    }

    /// <summary>A sum of simulated clients with the keys there. Their ring follows from the seed, since they hide nothing.</summary>
    /// <param name="round">Round, 1-based.</param>
    /// <param name="clients">Who gave keys, ascending.</param>
    public SecureSimulation Begin(int round, int[] clients) =>
        new(clients, Integers, () => Key.AtRound(round).Stream(Purpose.Ring).NextPermutation(clients.Length), Least);

    /// <summary>Whether a simulated client falls silent by <c>drop_out</c>.</summary>
    public bool DropsOut(int round, SecureExchange exchange, int client) =>
        DropOut > 0 && Key.AtRound(round).AtPhase((int)exchange).ForClient(client).Stream(Purpose.Loss).NextBernoulli(DropOut);
}

/// <summary>The participants that remain of the <c>participation</c> section after secure aggregation's minimum and dropouts.</summary>
internal sealed class SecureParticipation(SecureRounds rounds) : IParticipation
{
    public int[] Participants(int round) => rounds.Participants(round);

    public double Probability(int client) => rounds.DropOut == 0 ? rounds.Drawn.Probability(client) : double.NaN;
}
