using static Starling.Experiments.Setup.Algorithm.BookkeepingSetup;

namespace Starling.Experiments.Setup.Notes;

/// <summary>Notes on compression and staleness that disturb an algorithm's <see cref="Bookkeeping"/>.</summary>
internal static class BookkeepingNotes
{
    /// <summary>Returns notes on client states from which the server's mean can drift.</summary>
    public static IEnumerable<RunFinding> Collect(RunSetup setup) =>
        [.. RunFinding.CreateAll(Severities.Warning, "bias", ListBiases(setup)), .. RunFinding.CreateNotes(ListRisks(setup))];

    private static IEnumerable<string> ListRisks(RunSetup setup)
    {
        var experiment = setup.Experiment;
        var name = experiment.Algorithm.Name;
        var hasOwnServer = AlgorithmFacts.HasOwnServer(AlgorithmFacts.EntryOf(experiment));
        if (hasOwnServer && WeighsStaleUpdates(experiment) && RoundSizes.HasStaleUpdates(setup) && setup.Runtime.HasClientState)
        {
            yield return $"schedule.staleness: the weights scale every vector that {name} uploads; remove them if its server keeps a sum "
                + "or mean of the clients' states";
        }
    }

    /// <summary>Returns the notes that also hold for a run that looks healthy.</summary>
    private static IEnumerable<string> ListBiases(RunSetup setup)
    {
        var experiment = setup.Experiment;
        var name = experiment.Algorithm.Name;
        var roundsStateChange = Declares(experiment, Bookkeeping.SendsStateChange) || Declares(experiment, Bookkeeping.DerivesStateChange);
        if (experiment.SecureAggregation is { Bits: 16 } && roundsStateChange)
        {
            yield return $"secure_aggregation.bits: with 16 bits, rounding errors accumulate in the control variates of {name} and lower "
                + "the accuracy; use 32, or a secure_aggregation.range close to the largest element of a gradient";
        }

        if (RoundSizes.HasStaleUpdates(setup) && Declares(experiment, Bookkeeping.DerivesStateChange))
        {
            yield return $"schedule: with stale updates, the server's control variate of {name} drifts from the mean of the clients', "
                + "which biases the result; use synchronous rounds, or scaffold";
        }
    }
}
