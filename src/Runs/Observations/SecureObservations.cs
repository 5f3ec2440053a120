namespace Starling.Runs.Observations;

/// <summary>The quantization of secure aggregation next to the updates, both per element of the model.</summary>
/// <param name="Step">The change of the model by one quantization step of the sum.</param>
/// <param name="Update">The root mean square change of the model in a round, estimated from its total change.</param>
internal sealed record Resolution(double Step, double Update);

/// <summary>The effects of secure aggregation on a run.</summary>
internal static class SecureObservations
{
    private const double Harmless = 0.001;

    /// <summary>Elements of updates were beyond the range, which biases the sum.</summary>
    public static Observation Cut { get; } = new("cut", run =>
    {
        RoundRecord[] beyond = [.. run.Records.Where(record => record.ExtraOf(NetworkColumns.Cut.Name) > Harmless)];
        if (beyond.MaxBy(record => record.ExtraOf(NetworkColumns.Cut.Name)) is not { } worst)
            return null;
        return $"In {beyond.Length} of {run.Records.Count} rounds, more than 0.1 % of the update elements were clipped, up to "
            + $"{NumberFormat.Percent(worst.ExtraOf(NetworkColumns.Cut.Name)!.Value, 1)} in round {worst.Round}, which biases the "
            + $"sum. Raise secure_aggregation.range above {run.Experiment.SecureAggregation?.Range}.";
    });

    /// <summary>The quantization step is larger than the updates.</summary>
    public static Observation Coarse { get; } = new("coarse", run => run.Resolution is var (step, update) && step > update
        ? $"Rounding errors dominate the updates: secure aggregation changes the model in steps of {NumberFormat.Number(step, 2)}, and "
            + $"an update is about {NumberFormat.Number(update, 2)}. Lower secure_aggregation.range"
            + (run.Experiment.SecureAggregation!.MaxSamples is null ? "" : " or max_samples")
            + (run.Experiment.SecureAggregation.Bits < 32 ? ", or set bits: 32." : ".")
        : null);

    /// <summary>So many clients dropped out that rounds were discarded.</summary>
    public static Observation Void { get; } = new("void", run =>
        run.Records.Count(IsVoid) is > 0 and var rounds
            ? $"{rounds} of {run.Records.Count} rounds were discarded because too many clients dropped out to unmask the sum. "
                + DropOutAdvice(run.Experiment.SecureAggregation?.DropOut ?? 0)
            : null);

    /// <summary>Whether a round has no participants because too many fell silent.</summary>
    public static bool IsVoid(RoundRecord record) => record.Participants == 0 && record.ExtraOf(NetworkColumns.Silent.Name) > 0;

    /// <summary>Measures the quantization of a complete run; null without secure aggregation, or if every round was discarded.</summary>
    public static Resolution? ResolutionOf(RunSoFar run)
    {
        var (setup, rounds) = (run.Setup, run.Records.Count(record => record.Participants > 0));
        if (setup.Runtime.SecureSum is not { Grid: var grid } || rounds == 0)
            return null;

        // The server does not know how many samples external clients have. The limit raises no false alarm.
        double weight = grid.MaxSamples is not { } most ? 1
            : setup.HasExternalClients ? most
            : (double)setup.Data.Partition.TotalSamples / setup.Clients;
        var change = run.Models.Model.ToArray().Zip(setup.Start.ToArray(), (last, first) => (double)last - first).Sum(d => d * d);
        var participants = (double)run.Records.Sum(record => (long)record.Participants) / rounds;
        return new(grid.Step / (weight * participants), Math.Sqrt(change / setup.Problem.X0.Length / rounds));
    }

    // Two thirds of a round's clients must complete the protocol, so more clients help only if each is more likely than that to do so.
    private static string DropOutAdvice(double dropOut) =>
        dropOut == 0 ? "More clients per round help only if more than two thirds of them complete the protocol."
        : SecurePlan.Completing(dropOut) is > 2.0 / 3 ? "More clients per round make this less likely."
        : $"Only {NumberFormat.Percent(SecurePlan.Completing(dropOut), 0)} of the clients complete the protocol, and two thirds must. "
            + "Lower secure_aggregation.drop_out below 0.126; larger rounds would be discarded more often.";
}
