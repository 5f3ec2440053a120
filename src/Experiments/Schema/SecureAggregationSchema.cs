namespace Starling.Experiments.Schema;

/// <summary>The keys of <c>secure_aggregation</c>, and what the section requires of the rest of the file.</summary>
internal static class SecureAggregationSchema
{
    private const string Section = "secure_aggregation";

    public static SectionSpec Keys { get; } = new(
    [
        Option.Positive("range", 8, "Clipping bound for each element of an update, rounded up to a power of two.") with
        {
            Min = 1e-20, MinExclusive = false, Max = 1e20,
        },
        new("bits", OptionKind.Integer, "Quantization width: bits per element of the sum.") { Default = 32, PatternText = "16 or 32" },
        Option.Count(
            "max_samples", null, "Maximum samples per client when updates are weighted by samples; required with external clients.") with
        {
            Required = false, Max = 1 << 24, DefaultText = "the size of the largest simulated client",
        },
        Option.Positive("phase_seconds", 60, "Timeout of each protocol phase after local training, in seconds.") with
        {
            Max = 1e6,
        },
        Option.Decay(
            "drop_out", 0,
            "Probability that a simulated client drops out in each of the three protocol phases that follow local training: sharing "
                + "secrets, sending the masked update and unmasking."),
    ]);

    public static void Validate(Validation v)
    {
        if (v.Get<long?>($"{Section}.bits") is { } bits and not (16 or 32))
            v.Reject($"{Section}.bits", $"{bits} is not allowed; use 16 or 32");
        v.Declare(Trait.SecureSum.Imposed.Or($"remove {Section}"));
        // The remaining errors would only distract from an algorithm that cannot be used at all.
        if (v.Algorithm is not { } algorithm || algorithm.RulesOut(Trait.SecureSum))
            return;
        v.Declare(
            Trait.IndividualUpdates.RuledOut("hides them"), Trait.LossReports.RuledOut("does not protect it"), Trait.DenseUpdates.Imposed,
            Trait.SeveralParticipants.Imposed, Trait.SynchronousRounds.Imposed, Trait.MessageTimes.Imposed);
        v.Forbid($"{Section} hides updates from a server, but all_reduce has no server; remove one of them", "network.all_reduce");
        v.Forbid($"the masks of {Section} cancel only within one round; use discard", "schedule.late");
        CheckWeights(v, algorithm, v.Get<string>("algorithm.weighting"));
        CheckClients(v);
        CheckDropouts(v, algorithm);
    }

    private static void CheckWeights(Validation v, AlgorithmEntry algorithm, string? weighting)
    {
        const string ownWeight = $"with {Section}, each client weights its own update but does not know its participation probability";
        const string bySamples = "updates are weighted by sample counts, which are unknown for external clients";
        if (weighting == "inverse_probability")
            v.Reject("algorithm.weighting", $"{ownWeight}; use another weighting");
        if (v.ExternalClients > 0 && !v.IsSet($"{Section}.max_samples") && algorithm.WeighsBySamples(weighting))
            v.Reject($"{Section}.max_samples", $"missing; {bySamples}; set the maximum that a client may have");
    }

    private static void CheckClients(Validation v)
    {
        var given = v.Get<long?>("federation.min_clients");
        var least = Math.Max(SecureAggregationSection.LeastClients, given ?? 0);
        if (given < least)
            v.Reject("federation.min_clients", $"a sum of one or two updates does not hide them; use at least {least} with {Section}");
        var clients = v.ExternalClients > 0 ? "data.external_clients" : "data.clients";
        foreach (var key in (string[])[clients, "participation.count", "schedule.wait_for"])
        {
            if ((key == "data.clients" ? v.SimulatedClients : v.Get<long?>(key)) is { } count && count < least)
                v.Reject(key, SecureAggregationSection.TooFew(count, least));
        }
    }

    private static void CheckDropouts(Validation v, AlgorithmEntry algorithm)
    {
        if (v.HasExternalClients)
            v.Forbid("dropouts cannot be simulated with external clients; remove this key", $"{Section}.drop_out");
        if (!algorithm.NeedsFullParticipation && algorithm.NeedsEverybody(name => v.Get<object>($"algorithm.{name}")) is null)
            return;
        var needs = $"{algorithm.Name} needs every client in every round";
        v.Forbid($"{needs}; remove it", $"{Section}.drop_out");
        if (v.HasExternalClients)
            v.Reject("algorithm.name", $"{needs}, but a secure round cannot be retried if a client drops out; use another algorithm");
    }
}
