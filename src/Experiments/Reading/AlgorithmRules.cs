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
                Fault(key, $"the steps of {algorithm.Name} are its own; remove it");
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
                $"a client that misses a round would keep an old fragment; use {needing.Name}: {needing.Default}");
        }

        if (algorithm.LateStepsOption is { } late && file.Get<long>($"algorithm.{late}") > 0
            && file.HasValue("devices") && !file.HasValue("network.all_reduce"))
        {
            faults.Add(file.PlaceOf($"algorithm.{late}"), "", $"algorithm.{late} needs network.all_reduce, to know when the answer comes");
        }
    }

    private void CheckDifficulty()
    {
        if (algorithm.Kind == AlgorithmKind.Gossip)
            Fault("participation.kind", $"difficulty needs a server that admits clients, and {algorithm.Name} has none; use another");
        if (file.Get<string>("compression.down.kind") is not (null or "none"))
            Fault("compression.down", "participation.kind: difficulty sends the model to everybody; remove it");
        if (file.HasValue("devices"))
            Fault("devices", "simulated time does not count what participation.kind: difficulty asks of all clients; remove it");
        if (file.External() > 0)
            Fault("participation.kind", "difficulty looks at the data of all clients, and external ones keep theirs; use another");
    }

    private void CheckSolver()
    {
        var (hasOptimizer, countsSteps) = (file.HasValue("local.optimizer"), file.Get<string>("local.schedule.clock") == "step");
        if (!algorithm.TakesOptimizer && hasOptimizer)
            Fault(
                "local.optimizer",
                $"the rule of {algorithm.Name} is made for plain SGD; remove it, or use fedavg or another that takes any");
        if (!algorithm.TakesOptimizer && countsSteps)
            Fault("local.schedule.clock", $"the rule of {algorithm.Name} has one learning rate per round; use round");
        if (file.Get<string>("local.optimizer.kind") == OptimizerRules.ServerOnly)
            Fault("local.optimizer.kind", $"{OptimizerRules.ServerOnly} is for servers; use nesterov or another");
        foreach (var key in hasOptimizer ? (string[])["local.momentum", "local.weight_decay"] : [])
        {
            if (file.Get<double>(key) > 0)
                Fault(key, "local.optimizer takes its place; remove it, or set it there");
        }

        if (file.HasValue("local.optimizer.sam") && file.HasValue("local.optimizer.extragradient"))
            Fault("local.optimizer.extragradient", "it excludes sam; use one of the two");
        if (file.HasValue("local.schedule") && file.Get<double>("local.learning_rate_decay") is not (0 or 1))
            Fault("local.learning_rate_decay", "local.schedule takes its place; remove it");
        if (file.HasValue("local.curriculum") && algorithm.Kind != AlgorithmKind.Federated)
            Fault("local.curriculum", $"it belongs to clients with several local steps and a server, not to {algorithm.Name}; remove it");
        if (file.HasValue("local.curriculum") && file.HasValue("devices"))
            Fault("local.curriculum", "simulated time counts all samples of a client; remove it, or devices");
        if (file.HasValue("local.curriculum") && file.External() > 0)
            Fault("local.curriculum", "external clients choose their samples themselves; remove it");
        if (countsSteps && !file.Has("local.steps"))
            Fault("local.schedule.clock", "step needs a fixed number of local steps; give local.steps, or use round");
        if (algorithm.Kind == AlgorithmKind.Gossip && !algorithm.KeepsOptimizer && file.Get<bool>("local.optimizer.keep_state"))
            Fault("local.optimizer.keep_state", $"the nodes of {algorithm.Name} keep none; use false");
    }

    private void CheckOwnRate()
    {
        if (file.Get<double>("local.learning_rate_decay") is not (0 or 1))
            Fault("local.learning_rate_decay", $"{algorithm.Name} finds its rate itself; remove it");
        if (file.HasValue("local.schedule"))
            Fault("local.schedule", $"{algorithm.Name} finds its rate itself; remove it");
        if (file.Get<string>("schedule.staleness.kind") is not (null or "none"))
            Fault("schedule.staleness", $"{algorithm.Name} makes up for delays itself; remove it");
    }

    private void CheckBatches()
    {
        var why = $"{algorithm.Name} compares values of different steps";
        if (file.Get<long?>("local.batch_size") is not null)
            Fault("local.batch_size", $"{why}; use full");
        foreach (var key in (string[])["local.curriculum", "data.augment"])
        {
            if (file.HasValue(key))
                Fault(key, $"{why}; remove it");
        }
    }

    private void CheckTopology()
    {
        var (gossip, walks) = (algorithm.Kind == AlgorithmKind.Gossip, file.Get<string>("participation.kind") == "walk");
        if (gossip && !file.Has("topology"))
            Fault("topology", $"missing; {algorithm.Name} is decentralised and needs one, such as {{ kind: ring }}");
        if (algorithm.NeedsPairs && file.Get<string>("topology.kind") is { } kind and not "pairs")
            Fault("topology.kind", $"{algorithm.Name} works in pairs, not in a {kind}; use pairs");
        if (gossip && algorithm.NeedsFixedTopology)
            CheckFixedTopology(algorithm.Name);
        if (walks)
            CheckWalk(gossip);
        else if (!gossip && file.Has("topology"))
            Fault("topology", $"{algorithm.Name} has a server and no topology; remove it, or use a decentralised algorithm");
    }

    private void CheckWalk(bool gossip)
    {
        if (gossip)
        {
            Fault("participation.kind", $"walk takes one model from client to client, and {algorithm.Name} has one for each; use full");
            return;
        }

        if (!file.Has("topology"))
            Fault("topology", "missing; participation.kind: walk needs one, such as { kind: ring }");
        if (file.HasValue("network"))
            Fault("network", "the model goes from node to node, and network times messages to a server; remove it");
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
            Fault("local.epochs", $"one step of {algorithm.Name} is one round; use steps: 1");
        else if (file.Get<long?>("local.steps") is { } steps and not 1)
            Fault("local.steps", $"{steps} is not allowed, one step of {algorithm.Name} is one round; use steps: 1");
        if (file.Get<double>("local.momentum") > 0 && !algorithm.HasOwnSteps)
            Fault("local.momentum", $"{algorithm.Name} has no local momentum; remove it");
    }

    private void CheckCompression()
    {
        var up = file.Get<string>("compression.up.kind") is { } kind and not "none" ? kind : null;
        var down = file.Get<string>("compression.down.kind") is { } other and not "none" ? other : null;
        if (algorithm.Compression == CompressionUse.None && up is not null)
            Fault("compression.up", $"the messages of {algorithm.Name} are not compressed, or in its own way; remove it");
        if (algorithm.Compression != CompressionUse.Optional && down is not null)
            Fault("compression.down", $"{algorithm.Name} has no compression of this direction; remove it");
        if (algorithm.Compression == CompressionUse.Own && file.Get<bool>("compression.up.error_feedback"))
            Fault("compression.up.error_feedback", $"{algorithm.Name} has its own feedback of errors; use false");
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
                Fault($"{direction}.unbiased", $"{algorithm.Name} feeds back what compression loses, which d/k lets grow; use false");
            else if (file.Get<bool>($"{direction}.error_feedback"))
                Fault($"{direction}.unbiased", "error_feedback feeds back what compression loses, which d/k lets grow; use one of the two");
            else if (direction == "compression.down")
                Fault($"{direction}.unbiased", "broadcasts make up for what the last ones lost, which d/k lets grow; use false");
        }
    }

    private void Fault(string key, string problem) => faults.Add(file.PlaceOf(key), key, problem);
}
