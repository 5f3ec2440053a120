namespace Starling.Experiments.Reading;

/// <summary>What must hold for a guarantee of differential privacy to be true.</summary>
internal sealed class PrivacyRules(
    SectionValues file, IReadOnlyList<AlgorithmEntry> algorithms, AlgorithmEntry algorithm, FaultList faults)
{
    private const string Section = "local.privacy";

    public void Check()
    {
        foreach (var key in algorithm.HidesClients ? (string[])["algorithm.noise", $"{Section}.noise"] : [$"{Section}.noise"])
        {
            if (file.HasValue(key) && file.External() > 0)
                Fault(key, "files are not sent to external clients; remove this key");
        }

        if (file.NormalisesByData() && (algorithm.HidesClients || file.HasValue(Section)))
        {
            Fault(
                "data.normalise",
                "true computes statistics from the private samples; "
                + "give values that do not depend on them: { mean: [0.5], deviation: [0.25] }");
        }

        if (algorithm.HidesClients)
            CheckClients();
        if (file.HasValue(Section))
            CheckSamples();
    }

    private void CheckClients()
    {
        if (!CheckAccount("algorithm"))
            return;
        var kind = file.Get<string>("participation.kind");
        if (kind is not (null or "full") && !(kind == "bernoulli" && file.Get<double?>("participation.probability") is not null))
        {
            Fault(
                "participation.kind",
                "the privacy accountant needs the same participation probability for every client; "
                + "use full or { kind: bernoulli, probability: 0.1 }, or set algorithm.accounting: none");
        }
    }

    private void CheckSamples()
    {
        if (!algorithm.TakesPrivacy)
        {
            var fitting = string.Join(", ", algorithms.Where(entry => entry.TakesPrivacy).Select(entry => entry.Name));
            Fault(Section, $"{algorithm.Name} uses the data in ways that {Section} does not protect; use one of {fitting}");
        }

        if (file.Get<double?>("local.clip_norm") is not null)
            Fault("local.clip_norm", $"cannot be combined with {Section}.clip; remove it");
        foreach (var key in ((string[])["local.optimizer.sam", "local.optimizer.extragradient"]).Where(file.HasValue))
            Fault(key, $"uses each batch twice, which {Section} does not account for; remove it");
        if (file.HasValue("local.curriculum"))
            Fault("local.curriculum", $"depends on losses that {Section} must keep private; remove it");
        if (file.Get<string>("participation.kind") == "difficulty")
            Fault("participation.kind", $"difficulty depends on losses that {Section} must keep private; use another kind");
        if (algorithm.HidesClients && file.Get<double?>($"{Section}.target_epsilon") is not null)
        {
            Later(
                $"{Section}.target_epsilon",
                $"{algorithm.Name} reports a client-level epsilon, not a sample-level one; set noise_multiplier instead");
        }

        var isDice = file.Get<string>($"{Section}.kind") == "dicesgd";
        if (isDice && file.HasValue("local.optimizer"))
            Fault("local.optimizer", "the error feedback of dicesgd supports only plain SGD; remove this key");
        if (!CheckAccount(Section))
            return;
        if (isDice)
            Fault($"{Section}.accounting", "no privacy guarantee is known for dicesgd; use none");
        if (file.Get<string>($"{Section}.sampling") == "shuffled")
            Fault($"{Section}.sampling", "the privacy accountant does not cover shuffled batches; use poisson, or accounting: none");
        if (file.HasValue("participation.label_alpha"))
        {
            Later(
                "participation.label_alpha",
                $"participation would depend on the private data; use probability, or {Section}.accounting: none");
        }

        if (file.Get<string>("schedule.kind") is not (null or "rounds"))
        {
            Fault(
                "schedule.kind",
                $"the privacy accountant must know in advance how often a client trains; use rounds, or {Section}.accounting: none");
        }
    }

    // Whether ε is to be computed.
    private bool CheckAccount(string section)
    {
        if (file.Get<string>($"{section}.accounting") == "none")
        {
            if (file.Get<double?>($"{section}.target_epsilon") is not null)
                Fault($"{section}.target_epsilon", "needs accounting: rdp; set that, or set noise_multiplier instead");
            return false;
        }

        if (file.Get<double?>($"{section}.delta") is null)
        {
            Fault(
                $"{section}.delta",
                "missing; allowed: a number > 0 and < 1; choose less than 1/n, where n is the number of protected samples or clients");
        }

        // Through them the speed of clients, and so the number of their samples, would decide.
        foreach (var key in SharedQuestions.Incomplete.Where(file.IsSet))
        {
            Fault(
                key, $"which updates are aggregated would depend on the private data; remove this key, or use {section}.accounting: none");
        }

        return true;
    }

    private void Fault(string key, string problem) => faults.Add(file.PlaceOf(key), key, problem);

    private void Later(string key, string problem) => faults.AddLater(file.PlaceOf(key), key, problem);
}
