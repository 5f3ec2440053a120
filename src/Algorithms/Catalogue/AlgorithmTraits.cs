namespace Starling.Algorithms.Catalogue;

/// <summary>Translates the flags of an <see cref="AlgorithmEntry"/> into claims, and into checks of the keys that they restrict.</summary>
internal static class AlgorithmTraits
{
    public static IEnumerable<TraitClaim> Of(AlgorithmEntry entry)
    {
        var isGossip = entry.Kind == AlgorithmKind.Gossip;
        (bool Applies, TraitClaim Claim)[] claims =
        [
            (isGossip, Trait.Server.RuledOut("is decentralised")),
            (isGossip, Trait.GraphUse.Provided),
            (isGossip && entry.NeedsFixedTopology, Trait.FixedGraph.Imposed),
            (isGossip, Trait.SecureSum.RuledOut("is decentralised, so there is no server to hide updates from")),
            (entry.NeedsSingleUploads, Trait.SecureSum.RuledOut("applies updates one at a time")),
            (entry.HidesClients, Trait.SecureSum.RuledOut("clips each individual update at the server")),
            (entry.Compression == CompressionUse.Own, Trait.SecureSum.RuledOut("compresses updates")),
            (entry.NeedsFullParticipation, Trait.FullParticipation.Imposed),
            (entry.NeedsFullParticipation && !isGossip, Trait.CompleteRounds.Imposed),
            (entry.NeedsRounds, Trait.SynchronousRounds.Imposed),
            (entry.IsAsynchronous, Trait.Clock.Provided),
            (entry.IsAsynchronous, Trait.UndirectedGraph.Imposed),
            (entry.IsAsynchronous, Trait.Edges.Imposed),
            (entry.AsksForLosses, Trait.LossValues.Needed.WithRemedy("use a gradient-based algorithm")),
            (!entry.TakesOptimizer, Trait.AnyOptimizer.NotSupported),
            (!entry.TakesPrivacy, Trait.PrivateGradients.NotSupported),
            (!entry.TakesAggregation, Trait.PlainAveraging.NotSupported),
            (!entry.TakesHierarchy, isGossip ? Trait.ModelOnlyServer.RuledOut("is decentralised") : Trait.ModelOnlyServer.NotSupported),
            (entry is { AddsOneVector: false, AllReduce: null }, Trait.SingleVector.NotSupported),
            (entry.ExcludesPersonalisation && !entry.NeedsLevels,
                Trait.SingleModel.RuledOut("personalises it").WithRemedy("use multiblock")),
        ];
        return claims.Where(each => each.Applies).Select(each => each.Claim);
    }

    public static void Validate(Validation v)
    {
        var entry = v.Algorithm!;
        CheckSections(v, entry, entry.Name);
        CheckSteps(v, entry, entry.Name);
        CheckUpdateRule(v, entry, entry.Name);
        CheckCompression(v, entry, entry.Name);
        CheckTime(v, entry, entry.Name);
        CheckOptions(v, entry);
    }

    private static void CheckSections(Validation v, AlgorithmEntry entry, string name)
    {
        if (!v.HasServer && !v.IsGiven("topology"))
            v.Reject("topology", $"missing; {name} is decentralised and needs a topology, such as {{ kind: ring }}");
        if (v.IsGiven("topology"))
            v.Declare(Trait.GraphUse.Needed.At("topology").By($"{name} uses a server, but a topology"));
        if (v.IsGiven("topology") && v.Clients < 2)
            v.Reject("data.clients", "a topology needs at least 2 nodes; use at least 2 clients");
        if (!v.HasServer)
            v.Forbid($"this setting is not supported with {name}, which is decentralised; remove it", "local.adversarial", "schedule");
        if (entry.NeedsPairs && v.IsSet("topology"))
            v.Declare(Trait.Pairs.Needed.At("topology.kind"));
        if (entry.NeedsLevels && !v.IsSet("bilevel"))
            v.Reject("bilevel", $"missing; {name} needs this section, such as {{ upper: {{ kind: weights, ridge: 0.01 }} }}");
        if (entry.NeedsModel is { } model && v.Get<string>("model.kind") != model)
            v.Reject("algorithm.name", $"{name} needs model: {{ kind: {model} }}");
        if (!v.HasServer || entry.ExcludesPersonalisation)
            v.Forbid($"{name} already has a personalised model for each client; remove this key", "evaluation.fine_tune");
    }

    private static void CheckSteps(Validation v, AlgorithmEntry entry, string name)
    {
        if (entry.Kind == AlgorithmKind.OneStep || entry.NeedsSingleStep)
        {
            var key = v.IsGiven("local.epochs") ? "local.epochs" : "local.steps";
            if (v.IsGiven("local.epochs") || v.Get<long>(key) > 1)
                v.Reject(key, $"{name} takes exactly one step per round; use steps: 1");
            if (!entry.HasOwnSteps)
                v.Forbid($"{name} has no local momentum; remove it", "local.momentum");
        }

        if (entry.Kind != AlgorithmKind.Federated)
            v.Forbid($"this setting is not supported with {name}; remove it", "local.curriculum");
        if (!entry.NeedsFullBatches)
            return;
        var why = $"{name} compares values across steps, so every step must use the same samples";
        v.Forbid($"{why}; use full", "local.batch_size");
        v.Forbid($"{why}; remove this key", "local.curriculum", "data.augment");
    }

    private static void CheckUpdateRule(Validation v, AlgorithmEntry entry, string name)
    {
        if (entry.HasOwnSteps)
            v.Forbid($"{name} has its own update rule, which does not use this key; remove it", "local.momentum", "local.weight_decay");
        if (entry.AsksForLosses)
            v.Forbid($"adversarial examples need gradients, but {name} uses only loss values; remove this key", "local.adversarial");
        if (!entry.TakesOptimizer && !entry.IsPushSum)
            v.Forbid($"a schedule by step is not supported with {name}; use round", "local.schedule.clock");
        if (!entry.HasOwnRate)
            return;
        v.Forbid($"{name} adapts its own learning rate; remove this key", "local.learning_rate_decay", "local.schedule");
        v.Forbid($"{name} compensates for staleness itself; remove this key", "schedule.staleness");
    }

    private static void CheckCompression(Validation v, AlgorithmEntry entry, string name)
    {
        if (entry.Compression == CompressionUse.None)
        {
            var other = entry.Kind == AlgorithmKind.Gossip ? ", or use choco_sgd for gossip with a compressor" : "";
            v.Forbid($"{name} sends uncompressed messages or has built-in compression; remove this key{other}", "compression.up");
        }

        if (entry.Compression != CompressionUse.Optional)
            v.Forbid($"{name} does not support a compressor in this direction; remove this key", "compression.down");
        if (entry.Compression != CompressionUse.Own)
            return;
        v.Forbid($"{name} has built-in error feedback; use false", "compression.up.error_feedback");
        if (!v.IsGiven("compression.up.kind") && AlgorithmCatalogue.All.Contains(entry))
        {
            v.Reject(
                "compression.up",
                $"missing; {name} needs a compressor, such as {{ kind: top_k, fraction: 0.1 }}, or {{ kind: none }} to compress nothing");
        }
    }

    private static void CheckTime(Validation v, AlgorithmEntry entry, string name)
    {
        if (entry.NeedsSingleUploads)
            v.Declare(Trait.SingleUpdates.Needed.At(v.IsSet("schedule") ? "schedule" : "algorithm.name"));
        if (entry.ExchangeRate is not null)
            v.Forbid($"{name} is defined with its own Poisson clocks; remove this section", "devices");
        // Devices that give the total time of a dispatch need no estimate of its work.
        if (entry.HasUnevenWork && !v.Lists(Trait.MessageTimes, ClaimKind.RulesOut))
            v.Forbid($"the computation time of {name} per round cannot be predicted; use kind: durations", "devices");
        if (entry.LateStepsOption is { } late && v.IsSet("devices") && !v.IsSet("network.all_reduce"))
            v.Forbid("needs network.all_reduce, which determines when the aggregate arrives; add that, or use 0", $"algorithm.{late}");
    }

    private static void CheckOptions(Validation v, AlgorithmEntry entry)
    {
        if (v.Get<string>("algorithm.weighting") is { } weighting and not "uniform")
            v.Declare(Trait.EqualWeights.RuledOut($"has weighting: {weighting}").At("algorithm.weighting").WithRemedy("use uniform"));
        if (entry.NeedsEverybody(option => v.Get<object>($"algorithm.{option}")) is { } partial)
        {
            v.Declare(Trait.EveryUpdate.Select(need => need.At($"algorithm.{partial.Name}").By("keeping model fragments up to date")
                .WithRemedy($"use {partial.Name}: {partial.Default}")));
        }

        foreach (var (option, key) in entry.Options.Select(option => (option, $"algorithm.{option.Name}")))
        {
            var value = v.Get<WordOrFile>(key);
            if (value?.Path is not null && v.HasExternalClients)
                v.Reject(key, $"files are not sent to external clients; use {option.Default}");
            if (value?.Word is not { } word || word != option.Surveying)
                continue;
            v.Declare(Trait.ClientData.Needed.At(key).By(word).WithRemedy($"use {option.Default}"));
            v.Forbid($"{word} of {entry.Name} inspects the images before augmentation; remove one of the two", "data.augment");
        }
    }
}
