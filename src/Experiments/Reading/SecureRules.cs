namespace Starling.Experiments.Reading;

/// <summary>What section <c>secure_aggregation</c> asks of the rest of the file. The data tell the rest.</summary>
internal sealed class SecureRules(SectionValues file, AlgorithmEntry algorithm, FaultList faults)
{
    private const string Section = "secure_aggregation", Hidden = $"which {Section} hides";
    private const string Nobody = "a sum of one or two updates does not hide them";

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
            Fault("aggregation", $"{rule} needs individual updates, {Hidden}; remove one of the two sections");
        else if (file.Get<long?>("aggregation.bucketing") > 1)
            Fault("aggregation.bucketing", $"bucketing needs individual updates, {Hidden}; remove it");
        if (file.Get<string>("attack.kind") is { } attack and ("alie" or "ipm"))
            Fault("attack.kind", $"{attack} needs individual updates, {Hidden}; use another attack, such as sign_flip");
        if (file.HasValue("federation.max_update_norm"))
        {
            Fault(
                "federation.max_update_norm",
                $"this check needs individual updates, {Hidden}; use {Section}.range to bound their elements");
        }

        if (file.Get<string>("participation.kind") == "difficulty")
        {
            Fault(
                "participation.kind", $"difficulty makes every client reveal its loss, which {Section} does not protect; use another kind");
        }

        if (file.Get<string>("algorithm.weighting") == "inverse_probability")
        {
            Fault(
                "algorithm.weighting",
                $"with {Section}, each client weights its own update but does not know its participation probability; "
                + "use another weighting");
        }
    }

    private void CheckMessages()
    {
        if (file.Get<string>("compression.up.kind") is not (null or "none"))
        {
            Fault(
                "compression.up",
                $"secure aggregation needs dense updates; remove this key, and use {Section}.bits: 16 to halve the upload size");
        }

        if (algorithm.FullParticipationOptions.Contains("fragments") && file.Get<long?>("algorithm.fragments") > 1)
            Fault("algorithm.fragments", $"fragments upload part of the model, but {Section} needs dense updates; use 1");
        if (file.HasValue("network.all_reduce"))
            Fault("network.all_reduce", $"{Section} hides updates from a server, but all_reduce has no server; remove one of them");
        if (file.External() > 0 && !file.HasValue($"{Section}.max_samples")
            && SecureAlgorithms.WeighsBySamples(algorithm, file.Get<string>("algorithm.weighting")))
        {
            Fault(
                $"{Section}.max_samples",
                "missing; updates are weighted by sample counts, which are unknown for external clients; "
                + "set the maximum that a client may have");
        }
    }

    private void CheckNumber()
    {
        if (file.Has("federation.min_clients") && file.Get<long?>("federation.min_clients") is { } given && given < Least)
            Fault("federation.min_clients", $"{Nobody}; use at least {Least} with {Section}");
        if (file.Get<string>("participation.kind") == "walk")
            Fault("participation.kind", $"walk has one client per round, and {Nobody}; use another kind with {Section}");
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
            Fault("schedule.kind", $"{Section} sums the updates of one round, but {kind} mixes updates of different staleness; use rounds");
        else if (file.Get<string>("schedule.late") == "use")
            Fault("schedule.late", $"the masks of {Section} cancel only within one round; use discard");
        if (file.Get<string>("devices.kind") == "durations")
            Fault("devices.kind", $"durations cannot time the additional messages of {Section}; use another kind");
    }

    private void CheckSilence()
    {
        var dropsOut = file.Get<double>($"{Section}.drop_out") > 0;
        if (dropsOut && file.External() > 0)
        {
            Fault(
                $"{Section}.drop_out",
                "dropouts cannot be simulated with external clients; remove this key, or remove data.external_clients");
        }

        if (!algorithm.NeedsFullParticipation && algorithm.NeedsEverybody(name => file.Get<object>($"algorithm.{name}")) is null)
            return;
        var needs = $"{algorithm.Name} needs every client in every round";
        if (dropsOut)
            Fault($"{Section}.drop_out", $"{needs}; remove it");
        if (file.External() > 0)
        {
            Fault(
                "algorithm.name",
                $"{needs}, but secure aggregation cannot be retried after an external client drops out; use another algorithm");
        }
    }

    private void Fault(string key, string problem) => faults.Add(file.PlaceOf(key), key, problem);
}
