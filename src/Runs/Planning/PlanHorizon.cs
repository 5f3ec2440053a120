namespace Starling.Runs.Planning;

/// <summary>The rounds that a plan simulates. The costs of the remaining ones are extrapolated from those after the warm-up.</summary>
/// <param name="Rounds">The number of simulated rounds, at most those of the experiment.</param>
/// <param name="WarmUp">The number of first rounds that are unlike the later ones.</param>
internal readonly record struct PlanHorizon(int Rounds, int WarmUp)
{
    private const long MaxMessages = 2_000_000;
    private const int MinRounds = 10, MaxRounds = 50_000;

    /// <summary>Returns a horizon whose simulation takes about a second, whatever the number of rounds.</summary>
    public static PlanHorizon Choose(RunSetup setup)
    {
        var experiment = setup.Experiment;
        var warmUp = AlgorithmFacts.WarmUp(experiment) ?? 0;
        var later = Math.Clamp(MaxMessages / CountMessages(setup), MinRounds, MaxRounds) + (DryRun.CycleOf(experiment) ?? 0);
        return new((int)Math.Min(experiment.Rounds, warmUp + later), warmUp);
    }

    // For synchronous rounds, Predict would run the participation policy, which may be the user's code.
    private static long CountMessages(RunSetup setup)
    {
        if (setup.Mixing is { } mixing)
            return setup.Clients + (mixing.First.Messages * setup.Gossip.Phases);
        return setup.Experiment.Schedule is null or { Kind: "rounds" } ? RoundSizes.MostUpdates(setup) : RoundSizes.Predict(setup).Most;
    }
}
