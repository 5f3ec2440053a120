namespace Starling.Experiments.Reading;

/// <summary>What section <c>secure_aggregation</c> asks of the rest of the file. The data tell the rest.</summary>
internal sealed class SecureRules(SectionValues file, AlgorithmEntry algorithm, FaultList faults)
{
    private const string Section = "secure_aggregation", Hidden = $"which {Section} hides", Nobody = "a sum of one or two hides nobody";

    private long Least => Math.Max(SecureAggregationSection.LeastClients, file.Get<long?>("federation.min_clients") ?? 0);

    public void Check()
    {
        if (!file.HasValue(Section))
            return;
        if (file.Get<long?>($"{Section}.bits") is { } bits and not (16 or 32))
            Fault($"{Section}.bits", $"{bits} is not allowed; use 16 or 32");
        if (SecureAlgorithms.ReasonAgainst(algorithm) is { } reason)
        {
            Fault("algorithm.name", $"{algorithm.Name} cannot be used with {Section}: {reason}; use fedavg, for example");
            return;
        }

        CheckSingleUpdates();
        CheckMessages();
        CheckNumber();
        CheckTime();
        CheckSilence();
    }

    private void CheckSingleUpdates()
    {
        if (file.Get<string>("aggregation.kind") is { } rule and not "mean")
            Fault("aggregation", $"{rule} looks at single updates, {Hidden}; remove one of both");
        else if (file.Get<long?>("aggregation.bucketing") > 1)
            Fault("aggregation.bucketing", $"it looks at single updates, {Hidden}; remove it");
        if (file.Get<string>("attack.kind") is { } attack and ("alie" or "ipm"))
            Fault("attack.kind", $"{attack} looks at single updates, {Hidden}; use sign_flip or another");
        if (file.HasValue("federation.max_update_norm"))
            Fault("federation.max_update_norm", $"it looks at single updates, {Hidden}; {Section}.range bounds their elements");
        if (file.Get<string>("participation.kind") == "difficulty")
            Fault("participation.kind", $"with difficulty every client reports its loss, beside the sum of {Section}; use another");
        if (file.Get<string>("algorithm.weighting") == "inverse_probability")
            Fault("algorithm.weighting", $"with {Section} a client weighs its own update, and does not know its probability; use another");
    }

    private void CheckMessages()
    {
        if (file.Get<string>("compression.up.kind") is not (null or "none"))
            Fault("compression.up", $"a masked update is dense; remove it, and use {Section}.bits: 16 for half the bytes");
        if (algorithm.FullParticipationOptions.Contains("fragments") && file.Get<long?>("algorithm.fragments") > 1)
            Fault("algorithm.fragments", $"their point is a short upload, and that of {Section} is dense; use 1");
        if (file.HasValue("network.all_reduce"))
            Fault("network.all_reduce", $"there is no server from which {Section} could hide anything; remove one of both");
        if (file.External() > 0 && !file.HasValue($"{Section}.max_samples")
            && SecureAlgorithms.WeighsBySamples(algorithm, file.Get<string>("algorithm.weighting")))
        {
            Fault(
                $"{Section}.max_samples",
                "missing; updates are weighted by samples, and nobody knows those of external clients; give the most that one may have");
        }
    }

    private void CheckNumber()
    {
        if (file.Has("federation.min_clients") && file.Get<long?>("federation.min_clients") is { } given && given < Least)
            Fault("federation.min_clients", $"{Nobody}; use at least {Least} with {Section}");
        if (file.Get<string>("participation.kind") == "walk")
            Fault("participation.kind", $"walk has one client in a round, and {Nobody}; use another with {Section}");
        var (key, clients) = file.External() > 0 ? ("data.external_clients", file.External()) : ("data.clients", file.Simulated());
        foreach (var (name, count) in (IEnumerable<(string, long?)>)[
            (key, clients), ("participation.count", file.Get<long?>("participation.count")),
            ("schedule.wait_for", file.Get<long?>("schedule.wait_for"))])
        {
            if (count < Least)
                Fault(name, SecureSetup.TooFew(count.Value, Least));
        }
    }

    private void CheckTime()
    {
        if (file.Get<string>("schedule.kind") is { } kind and not "rounds")
            Fault("schedule.kind", $"{Section} adds up the updates of a round together, and {kind} those of any age; use rounds");
        else if (file.Get<string>("schedule.late") == "use")
            Fault("schedule.late", $"the masks of {Section} cancel within one round alone; use discard");
        if (file.Get<string>("devices.kind") == "durations")
            Fault("devices.kind", $"durations do not tell how long the further messages of {Section} take; use another kind");
    }

    private void CheckSilence()
    {
        var dropsOut = file.Get<double>($"{Section}.drop_out") > 0;
        if (dropsOut && file.External() > 0)
            Fault($"{Section}.drop_out", "external clients fall silent by themselves; remove it, or data.external_clients");
        if (!algorithm.NeedsFullParticipation && algorithm.NeedsEverybody(name => file.Get<object>($"algorithm.{name}")) is null)
            return;
        var needs = $"{algorithm.Name} needs every client in every round";
        if (dropsOut)
            Fault($"{Section}.drop_out", $"{needs}; remove it");
        if (file.External() > 0)
            Fault("algorithm.name", $"{needs}, and a secure sum in which an external one falls silent cannot be repeated; use another");
    }

    private void Fault(string key, string problem) => faults.Add(file.PlaceOf(key), key, problem);
}
