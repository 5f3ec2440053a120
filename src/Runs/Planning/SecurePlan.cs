namespace Starling.Runs.Planning;

/// <summary>What secure sums cost, known before the run.</summary>
internal static class SecurePlan
{
    /// <summary>The text of row <c>secure sum</c>, for a round with the most participants.</summary>
    public static string Row(RunSetup setup)
    {
        var (grid, rounds) = (setup.Runtime.SecureSum!.Grid, setup.Secure!);
        var clients = setup.HasExternalClients ? Math.Min(grid.Participants, setup.ExternalClients) : grid.Participants;
        var course = (rounds with { DropOut = 0 }).CourseOf(1, [.. Enumerable.Range(0, clients)]);
        var holders = Math.Min(clients, SecureSimulation.MostNeighbours + 1);
        var stay = $"{SecureSimulation.Threshold(holders)}{(holders < clients ? $" of any {holders} neighbours" : "")} must not drop out";
        if (rounds.DropOut > 0)
        {
            var share = NumberFormat.Percent(Discarded(holders, Completing(rounds.DropOut)), 0);
            stay += $", so {(holders < clients ? "at least" : "about")} {share} of the rounds will be discarded";
        }

        var isFixed = setup.Experiment.BuiltIn.Participation is "full" or "uniform" && setup.Time is not { TakesAll: false };
        return $"{(isFixed ? "" : "up to ")}{clients} clients, {stay}; quantization step {grid.Step:G2}; "
            + $"{NumberFormat.Bytes(course.Up(0) - rounds.Integers)} up and {NumberFormat.Bytes(course.Down(0))} down "
            + "of overhead per participant";
    }

    /// <summary>The probability that a client completes all three phases, given that of dropping out in one.</summary>
    public static double Completing(double dropOut) => (1 - dropOut) * (1 - dropOut) * (1 - dropOut);

    // The binomial probability that fewer clients than the threshold complete the protocol.
    private static double Discarded(int clients, double completing)
    {
        var (ways, sum) = (1.0, 0.0);
        for (var k = 0; k < SecureSimulation.Threshold(clients); ways *= (double)(clients - k) / ++k)
            sum += ways * PortableMath.Pow(completing, k) * PortableMath.Pow(1 - completing, clients - k);
        return Math.Min(1, sum);
    }
}
