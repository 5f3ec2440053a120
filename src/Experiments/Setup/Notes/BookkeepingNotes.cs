using static Starling.Experiments.Setup.Algorithm.BookkeepingSetup;

namespace Starling.Experiments.Setup.Notes;

/// <summary>Notes on compression and staleness that disturb an algorithm's <see cref="Bookkeeping"/>.</summary>
internal static class BookkeepingNotes
{
    /// <summary>Returns notes on error feedback that is built in, and on client states from which the server's mean can drift.</summary>
    public static IEnumerable<string> CollectNotes(RunSetup setup)
    {
        var experiment = setup.Experiment;
        var name = experiment.Algorithm.Name;
        var growingErrors = Instabilities.DescribeGrowingErrors(experiment, setup.Problem.Layout.Dim);
        foreach (var note in ListIgnoredFeedback(experiment).Concat(ListBiases(setup)).Concat(growingErrors))
            yield return note;
        var isPlugIn = AlgorithmFacts.IsPlugIn(AlgorithmFacts.EntryOf(experiment));
        if (isPlugIn && WeighsStaleUpdates(experiment) && setup.Runtime.HasClientState)
        {
            yield return $"schedule.staleness: the weights scale every vector that {name} uploads; remove them if its server keeps a sum "
                + "or mean of the clients' states";
        }
    }

    /// <summary>Returns notes on an <c>error_feedback</c> without an effect. It may have one in another arm of a study.</summary>
    public static IEnumerable<string> ListIgnoredFeedback(Experiment experiment)
    {
        var name = experiment.Algorithm.Name;
        if (experiment.Lists(Rule.DownlinkFeedback))
            yield return "compression.down.error_feedback: has no effect, because downlink compression always feeds its error back";
        if (experiment.Lists(Rule.UplinkFeedback))
            yield return $"compression.up.error_feedback: has no effect, because {name} always feeds the compression error back";
    }

    /// <summary>Returns the notes that also hold for a run that looks healthy.</summary>
    public static IEnumerable<string> ListBiases(RunSetup setup)
    {
        var experiment = setup.Experiment;
        var name = experiment.Algorithm.Name;
        var roundsStateChange = Declares(experiment, Bookkeeping.SendsStateChange) || Declares(experiment, Bookkeeping.DerivesStateChange);
        if (experiment.SecureAggregation is { Bits: 16 } && roundsStateChange)
        {
            yield return $"secure_aggregation.bits: with 16 bits, rounding errors accumulate in the control variates of {name} and lower "
                + "the accuracy; use 32, or a secure_aggregation.range close to the largest element of a gradient";
        }

        if (CanBeStale(experiment) && Declares(experiment, Bookkeeping.DerivesStateChange))
        {
            yield return $"schedule: with stale updates, the server's control variate of {name} drifts from the mean of the clients', "
                + "which biases the result; use synchronous rounds, or scaffold";
        }
    }
}
