namespace Starling.Experiments.Reading;

/// <summary>What an algorithm asks of the rest of the file.</summary>
internal sealed class AlgorithmRules(SectionValues file, AlgorithmEntry algorithm, FaultList faults)
{
    public void Check()
    {
        CheckTopology();
        CheckCompression();
        if (algorithm.Kind == AlgorithmKind.OneStep || algorithm.NeedsSingleStep)
            CheckOneStep();
        CheckSolver();
        if (algorithm.HasOwnRate)
            CheckOwnRate();
        if (algorithm.NeedsFullBatches)
            CheckBatches();
        if (file.Get<string>("participation.kind") == "difficulty")
            CheckDifficulty();
        foreach (var key in algorithm.HasOwnSteps ? (string[])["local.momentum", "local.weight_decay"] : [])
        {
            if (file.Get<double>(key) > 0)
                Fault(key, $"{algorithm.Name} has its own update rule, which does not use this key; remove it");
        }

        if (algorithm.NeedsModel is { } model && file.Get<string>("model.kind") != model)
            Fault("algorithm.name", $"{algorithm.Name} needs model: {{ kind: {model} }}");
        CheckEverybody();
        if (algorithm.NeedsFullParticipation && file.Get<string>("participation.kind") is { } kind and not "full")
            Fault("participation.kind", $"{algorithm.Name} needs every client in every round, not {kind}; use full");
    }

    private void CheckEverybody()
    {
        var needing = algorithm.NeedsEverybody(name => file.Get<object>($"algorithm.{name}"));
        if (needing is not null && (file.Get<string>("participation.kind") is not (null or "full")
            || file.Get<string>("schedule.kind") is not (null or "rounds") || SharedQuestions.Incomplete.Any(file.IsSet)))
        {
            Fault(
                $"algorithm.{needing.Name}",
                $"a client that misses a round would keep a stale model fragment; use {needing.Name}: {needing.Default}");
        }

        if (algorithm.LateStepsOption is { } late && file.Get<long>($"algorithm.{late}") > 0
            && file.HasValue("devices") && !file.HasValue("network.all_reduce"))
        {
            faults.Add(
                file.PlaceOf($"algorithm.{late}"), "",
                $"algorithm.{late} needs network.all_reduce, which determines when the aggregate arrives");
        }
    }

    private void CheckDifficulty()
    {
        if (algorithm.Kind == AlgorithmKind.Gossip)
        {
            Fault(
                "participation.kind",
                $"difficulty needs a server to select clients, but {algorithm.Name} is decentralised; use another kind");
        }

        if (file.Get<string>("compression.down.kind") is not (null or "none"))
            Fault("compression.down", "not supported with participation.kind: difficulty, which sends the model to all clients; remove it");
        if (file.HasValue("devices"))
        {
            Fault(
                "devices",
                "simulated time does not cover the loss reports that participation.kind: difficulty needs from all clients; "
                + "remove this section");
        }

        if (file.External() > 0)
        {
            Fault(
                "participation.kind",
                "difficulty needs the data of all clients, but external clients keep theirs private; use another kind");
        }
    }

    private void CheckSolver()
    {
        var (hasOptimizer, countsSteps) = (file.HasValue("local.optimizer"), file.Get<string>("local.schedule.clock") == "step");
        if (!algorithm.TakesOptimizer && hasOptimizer)
            Fault(
                "local.optimizer",
                $"{algorithm.Name} supports only plain SGD; "
                + "remove this key, or use an algorithm that accepts any optimiser, such as fedavg");
        if (!algorithm.TakesOptimizer && countsSteps)
            Fault("local.schedule.clock", $"{algorithm.Name} needs a constant learning rate within a round; use round");
        if (file.Get<string>("local.optimizer.kind") == OptimizerRules.ServerOnly)
            Fault("local.optimizer.kind", $"{OptimizerRules.ServerOnly} is a server optimiser; use a client optimiser such as nesterov");
        foreach (var key in hasOptimizer ? (string[])["local.momentum", "local.weight_decay"] : [])
        {
            if (file.Get<double>(key) > 0)
                Fault(key, "cannot be combined with local.optimizer; remove it, or set it inside local.optimizer");
        }

        if (file.HasValue("local.optimizer.sam") && file.HasValue("local.optimizer.extragradient"))
            Fault("local.optimizer.extragradient", "cannot be combined with sam; remove one of them");
        if (file.HasValue("local.schedule") && file.Get<double>("local.learning_rate_decay") is not (0 or 1))
            Fault("local.learning_rate_decay", "cannot be combined with local.schedule; remove it");
        if (file.HasValue("local.curriculum") && algorithm.Kind != AlgorithmKind.Federated)
        {
            Fault(
                "local.curriculum",
                $"not supported by {algorithm.Name}: it needs an algorithm with a server and several local steps; remove it");
        }

        if (file.HasValue("local.curriculum") && file.HasValue("devices"))
        {
            Fault(
                "local.curriculum",
                "not supported with simulated time, which counts all samples of a client; remove it, or remove devices");
        }

        if (file.HasValue("local.curriculum") && file.External() > 0)
            Fault("local.curriculum", "not supported with external clients, which choose their own samples; remove it");
        if (countsSteps && !file.Has("local.steps"))
            Fault("local.schedule.clock", "step needs a fixed number of local steps; set local.steps, or use round");
        if (algorithm.Kind == AlgorithmKind.Gossip && !algorithm.KeepsOptimizer && file.Get<bool>("local.optimizer.keep_state"))
            Fault("local.optimizer.keep_state", $"the nodes of {algorithm.Name} do not keep optimiser state; use false");
    }

    private void CheckOwnRate()
    {
        if (file.Get<double>("local.learning_rate_decay") is not (0 or 1))
            Fault("local.learning_rate_decay", $"{algorithm.Name} adapts its own learning rate; remove this key");
        if (file.HasValue("local.schedule"))
            Fault("local.schedule", $"{algorithm.Name} adapts its own learning rate; remove this key");
        if (file.Get<string>("schedule.staleness.kind") is not (null or "none"))
            Fault("schedule.staleness", $"{algorithm.Name} compensates for staleness itself; remove this key");
    }

    private void CheckBatches()
    {
        var why = $"{algorithm.Name} compares values across steps, so every step must use the same samples";
        if (file.Get<long?>("local.batch_size") is not null)
            Fault("local.batch_size", $"{why}; use full");
        foreach (var key in (string[])["local.curriculum", "data.augment"])
        {
            if (file.HasValue(key))
                Fault(key, $"{why}; remove this key");
        }
    }

    private void CheckTopology()
    {
        var (gossip, walks) = (algorithm.Kind == AlgorithmKind.Gossip, file.Get<string>("participation.kind") == "walk");
        if (gossip && !file.Has("topology"))
            Fault("topology", $"missing; {algorithm.Name} is decentralised and needs a topology, such as {{ kind: ring }}");
        if (algorithm.NeedsPairs && file.Get<string>("topology.kind") is { } kind and not "pairs")
            Fault("topology.kind", $"{algorithm.Name} communicates in pairs and does not support {kind}; use pairs");
        if (gossip && algorithm.NeedsFixedTopology)
            CheckFixedTopology(algorithm.Name);
        if (walks)
            CheckWalk(gossip);
        else if (!gossip && file.Has("topology"))
            Fault("topology", $"{algorithm.Name} uses a server, not a topology; remove this section, or use a decentralised algorithm");
    }

    private void CheckWalk(bool gossip)
    {
        if (gossip)
        {
            Fault(
                "participation.kind",
                $"walk passes one model from client to client, but {algorithm.Name} has a model on every node; use full");
            return;
        }

        if (!file.Has("topology"))
            Fault("topology", "missing; participation.kind: walk needs a topology, such as { kind: ring }");
        if (file.HasValue("network"))
            Fault("network", "this section simulates links to a server, but in a walk the model moves between nodes; remove it");
        CheckFixedTopology("walk");
    }

    private void CheckFixedTopology(string name)
    {
        if (file.Get<string>("topology.kind") is "one-peer-exponential" or "pairs")
            Fault("topology.kind", $"{name} needs the same graph in every round; use exponential or another fixed kind");
        if (file.Get<long?>("topology.redraw_every") is not null)
            Fault("topology.redraw_every", $"{name} needs the same graph in every round; remove it");
    }

    private void CheckOneStep()
    {
        if (file.Has("local.epochs"))
            Fault("local.epochs", $"{algorithm.Name} takes exactly one step per round; use steps: 1");
        else if (file.Get<long?>("local.steps") is { } steps and not 1)
            Fault("local.steps", $"{steps} is not allowed, because {algorithm.Name} takes exactly one step per round; use steps: 1");
        if (file.Get<double>("local.momentum") > 0 && !algorithm.HasOwnSteps)
            Fault("local.momentum", $"{algorithm.Name} has no local momentum; remove it");
    }

    private void CheckCompression()
    {
        var up = file.Get<string>("compression.up.kind") is { } kind and not "none" ? kind : null;
        var down = file.Get<string>("compression.down.kind") is { } other and not "none" ? other : null;
        if (algorithm.Compression == CompressionUse.None && up is not null)
            Fault("compression.up", $"{algorithm.Name} sends uncompressed messages or has built-in compression; remove this key");
        if (algorithm.Compression != CompressionUse.Optional && down is not null)
            Fault("compression.down", $"{algorithm.Name} does not support a compressor in this direction; remove this key");
        if (algorithm.Compression == CompressionUse.Own && file.Get<bool>("compression.up.error_feedback"))
            Fault("compression.up.error_feedback", $"{algorithm.Name} has built-in error feedback; use false");
        CheckUnbiased();
    }

    // What is scaled by d/k has an error larger than itself where k is below d/2, and a feedback of errors lets it grow for ever.
    private void CheckUnbiased()
    {
        foreach (var direction in (string[])["compression.up", "compression.down"])
        {
            if (!file.Get<bool>($"{direction}.unbiased"))
                continue;
            if (algorithm.Compression == CompressionUse.Own)
                Fault($"{direction}.unbiased", $"{algorithm.Name} uses error feedback, and scaling by d/k makes the error grow; use false");
            else if (file.Get<bool>($"{direction}.error_feedback"))
                Fault(
                    $"{direction}.unbiased",
                    "cannot be combined with error_feedback, because scaling by d/k makes the error grow; use only one of them");
            else if (direction == "compression.down")
                Fault(
                    $"{direction}.unbiased",
                    "each broadcast corrects the compression error of earlier ones, and scaling by d/k makes that error grow; use false");
        }
    }

    private void Fault(string key, string problem) => faults.Add(file.PlaceOf(key), key, problem);
}
