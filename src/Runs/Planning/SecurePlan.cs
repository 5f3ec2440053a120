namespace Starling.Runs.Planning;

/// <summary>What secure sums cost, known before the run.</summary>
/// <param name="setup">An experiment with section <c>secure_aggregation</c>.</param>
/// <param name="dry">The lengths of its messages.</param>
internal sealed class SecurePlan(RunSetup setup, DryRun dry)
{
    // The last round in whose sum a client was, and the last that had a sum.
    private readonly int[] _lastRounds = new int[setup.Clients];
    private int _lastRound;

    /// <summary>The text of row <c>secure sum</c>, for a round with the most participants.</summary>
    public static string Row(RunSetup setup)
    {
        var (grid, rounds) = (setup.Runtime.SecureSum!.Grid, setup.Secure!);
        var clients = setup.HasExternalClients ? Math.Min(grid.Participants, setup.Experiment.Data.ExternalClients) : grid.Participants;
        var course = Complete(rounds.Begin(1, [.. Enumerable.Range(0, clients)]));
        var holders = Math.Min(clients, SecureSimulation.MostNeighbours + 1);
        var stay = $"{SecureSimulation.Threshold(holders)}{(holders < clients ? $" of any {holders} neighbours" : "")} must not drop out";
        if (rounds.DropOut > 0)
        {
            var share = SignificantDigits.Percent(Discarded(holders, Completing(rounds.DropOut)), 0);
            stay += $", so {(holders < clients ? "at least" : "about")} {share} of the rounds will be discarded";
        }

        var isFixed = setup.Experiment.Participation.Kind is "full" or "uniform" && setup.Time is not { TakesAll: false };
        return $"{(isFixed ? "" : "up to ")}{clients} clients, {stay}; quantization step {grid.Step:G2}; "
            + $"{NumberFormat.Bytes(course.Up(0) - rounds.Integers)} up and {NumberFormat.Bytes(course.Down(0))} down "
            + "of overhead per participant";
    }

    /// <summary>The probability that a client completes all three phases, given that of dropping out in one.</summary>
    public static double Completing(double dropOut) => (1 - dropOut) * (1 - dropOut) * (1 - dropOut);

    /// <summary>Bytes of all clients in all exchanges of a sum, beside the model.</summary>
    public static Messages BytesOf(SecureSimulation course)
    {
        var places = Enumerable.Range(0, course.Clients.Length);
        return new(places.Sum(course.Up), places.Sum(course.Down));
    }

    /// <summary>Bytes of the next round, where no schedule decides who is in it, and external clients all answer.</summary>
    /// <param name="round">Round, 1-based.</param>
    /// <param name="lengths">The messages of that round.</param>
    public Messages Next(int round, DryRound lengths)
    {
        var (rounds, asked) = (setup.Secure!, setup.Secure!.Asked(round));
        var course = setup.HasExternalClients ? Complete(rounds.Begin(round, [.. asked.Where(setup.IsExternal)])) : rounds.CourseOf(round);
        var (up, down) = BytesOf(course);
        up += (asked.Length - course.Clients.Length) * rounds.Integers;
        down += asked.Sum(client => ModelTo(client, round, lengths));
        foreach (var client in setup.HasExternalClients ? asked : course.Summed)
            _lastRounds[client] = _lastRound = round;
        return new(up, down);
    }

    // The binomial probability that fewer clients than the threshold complete the protocol.
    private static double Discarded(int clients, double completing)
    {
        var (ways, sum) = (1.0, 0.0);
        for (var k = 0; k < SecureSimulation.Threshold(clients); ways *= (double)(clients - k) / ++k)
            sum += ways * PortableMath.Pow(completing, k) * PortableMath.Pow(1 - completing, clients - k);
        return Math.Min(1, sum);
    }

    private static SecureSimulation Complete(SecureSimulation course)
    {
        while (course.Next is not null)
            course.Pass(_ => false);
        return course;
    }

    // The first message may be a shorter one, in whichever round it is sent, and so may that after a round without anybody.
    private long ModelTo(int client, int round, DryRound lengths) => (_lastRounds[client] switch
    {
        _ when _lastRound == 0 && !dry.IsCyclic => dry.Rounds[0].First,
        _ when _lastRound < round - 1 && lengths.AfterNobody is { } after => after,
        0 => lengths.First,
        var last => last == _lastRound ? lengths.InStep : lengths.Returning,
    }).Down;
}
