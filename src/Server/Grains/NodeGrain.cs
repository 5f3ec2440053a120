namespace Starling.Server.Grains;

[PreferLocalPlacement]
[Reentrant]
internal sealed class NodeGrain(SiloResources silo, IGrainFactory grains) : ParticipantGrain(silo, grains), INodeGrain
{
    // A neighbour asks once whenever the round is looked after; a node that was lost at its work has its order again after the first time.
    private const int MostInVain = 3;

    private readonly Mailbox _mailbox = new();
    private readonly Dictionary<int, NeighbourMessage> _sent = [];
    private readonly Dictionary<(RoundAddress Round, int By), int> _askedInVain = [];

    public override Task Begin(ClientRequest order)
    {
        _sent.Clear();
        _askedInVain.Clear();
        return base.Begin(order);
    }

    public async Task Receive(NeighbourMessage message)
    {
        await Silo.Transfers.Open(message.Content);
        _mailbox.Put(message);
    }

    public Task Repeat(RoundAddress round, int phase, int to)
    {
        if (Request is { } order && order.At == round)
            return _sent.TryGetValue(phase, out var message) ? Deliver(message, [to]) : Task.CompletedTask;
        var times = _askedInVain[(round, to)] = _askedInVain.GetValueOrDefault((round, to)) + 1;
        return times < MostInVain ? Task.CompletedTask : Interrupt(round, to);
    }

    public override async Task<bool> IsAt(RoundAddress round)
    {
        if (!await base.IsAt(round) || Request is not { } order)
            return false;

        // While messages keep arriving, the missing ones are probably on their way, and repeating them would double the load.
        if (_mailbox.TakeProgress())
            return true;

        // Messages that arrived before this activation are lost; ask their senders to repeat them.
        foreach (var (phase, from) in _mailbox.Missing())
            await GrainFactory.Node(round, from).Repeat(round, phase, order.Who.Client);
        return true;
    }

    protected override async Task<ClientResult> Do(ClientRequest order)
    {
        var (trainers, experiment) = await Silo.PlaceAsync(order.At.Experiment, order.Who.Client);
        if (!experiment.Setup.IsExternal(order.Who.Client))
        {
            using var node = new SimulatedNode(experiment, trainers, Silo.Holders, order, () => ReferenceEquals(Request, order));
            return (await Exchange(order, experiment, node))!;
        }

        var work = new ExternalNode(experiment, Silo.Store, Remote, GrainFactory, Silo.Transfers, order)
        {
            IsCurrent = () => ReferenceEquals(Request, order),
        };
        return await Exchange(order, experiment, work) ?? ClientResult.Failed(order, new(FailureKind.Dropped, work.Failure));
    }

    private async Task<ClientResult?> Exchange(ClientRequest order, LoadedExperiment experiment, INodeWork work)
    {
        var (at, node) = (order.At, order.Who.Client);
        var plan = experiment.Gossip.At(at.Round, order.Absent);
        var (up, down, lengths) = (0L, 0L, plan.HasPhases ? new int[plan.Waves.Length] : null);
        foreach (var (number, wave) in plan.Waves.Index().Where(wave => Array.BinarySearch(wave.Item.Nodes, node) >= 0))
        {
            if (await work.Send(wave, number) is not { } message)
                return null;
            if (Request?.At != at)
                throw new OperationCanceledException("A newer request has replaced this one.");
            if (wave.Inbound(node) is not { Count: > 0 } edges)
                continue;
            _sent[number] = message;
            lengths?[number] = message.Length;
            await DeliverOncePerSilo(message, wave.Receivers(node), experiment.Setup.Clients);
            _mailbox.Put(message);
            var messages = await _mailbox.Take(at, number, [.. edges.Select(edge => edge.From)]);
            if (!await work.Mix(wave, messages))
                return null;
            up += (long)message.Length * wave.Receivers(node).Count();
            down += messages.Where(inbound => inbound.From != node).Sum(inbound => (long)inbound.Length);
        }

        return await work.Finish() with { BytesUp = up, BytesDown = down, Lengths = lengths };
    }

    // This node was lost after its work, so nobody orders it again. The block of the one that waits still takes a result.
    private async Task Interrupt(RoundAddress round, int waiting)
    {
        var blocks = new Blocks((await Silo.LoadAsync(round.Experiment)).Setup.Clients);
        WorkFailure why = new(
            FailureKind.Interrupted, $"A message to node {waiting} was lost together with its sender; the round will restart.");
        await GrainFactory.Block(round, blocks.Of(waiting)).Finished(new(round, waiting, 0, null, 0, 0, [], why));
    }

    private Task DeliverOncePerSilo(NeighbourMessage message, IEnumerable<int> receivers, int nodes)
    {
        if (!RoundSilos.AreSeveral(message.At.Silos))
            return Deliver(message, receivers);
        var silos = new RoundSilos(message.At.Experiment, message.At.Silos, nodes, Silo.Cluster);
        return Task.WhenAll(receivers.GroupBy(silos.FindSiloOfClient).Select(group => group.Key == Silo.Cluster.Here
            ? Deliver(message, group)
            : GrainFactory.GetGrain<IRelayGrain>(group.Key).Relay(message, [.. group])));
    }

    private Task Deliver(NeighbourMessage message, IEnumerable<int> receivers) => NodeDelivery.Send(GrainFactory, message, receivers);
}

/// <summary>Sends a node's message to other node grains.</summary>
internal static class NodeDelivery
{
    // With all calls at once, a dense graph would fill the silo's queues ahead of the API and the timers.
    private const int MaxCallsInFlight = 4;

    public static async Task Send(IGrainFactory grains, NeighbourMessage message, IEnumerable<int> receivers)
    {
        foreach (var (number, nodes) in receivers.Chunk(MaxCallsInFlight).Index())
        {
            if (number > 0)
                await YieldToOtherWork();
            await Task.WhenAll(nodes.Select(node => grains.Node(message.At, node).Receive(message)));
        }
    }

    // A pool thread prefers the work that it has queued itself, so a chain of grain calls would keep it from the API's requests.
    private static Task YieldToOtherWork() =>
        Task.Factory.StartNew(() => { }, CancellationToken.None, TaskCreationOptions.PreferFairness, TaskScheduler.Default);
}

/// <summary>The messages that a node has received in the current round. Use it only within the turns of one grain.</summary>
internal sealed class Mailbox
{
    private readonly Dictionary<(int Phase, int From), NeighbourMessage> _messages = [];
    private RoundAddress? _round;
    private (TaskCompletionSource Filled, int Phase, int[] From)? _waiting;

    // How many of the awaited senders, from the first on, have a message here.
    private int _arrived;
    private int _countAtLastCheck;

    /// <summary>Stores a message. Messages from an earlier round or attempt are discarded.</summary>
    public void Put(NeighbourMessage message)
    {
        if (!Turn(message.At))
            return;
        _messages[(message.Phase, message.From)] = message;
        if (_waiting is var (filled, phase, from) && HasAll(phase, from))
            filled.TrySetResult();
    }

    /// <summary>Returns whether a new message has arrived since the last call.</summary>
    public bool TakeProgress()
    {
        var hasNew = _messages.Count > _countAtLastCheck;
        _countAtLastCheck = _messages.Count;
        return hasNew;
    }

    /// <summary>The messages that <see cref="Take"/> is waiting for.</summary>
    public IReadOnlyList<(int Phase, int From)> Missing() => _waiting is var (_, phase, from)
        ? [.. from.Select(sender => (phase, sender)).Where(key => !_messages.ContainsKey(key))]
        : [];

    /// <summary>Waits for all messages of a phase and returns them in the order of their senders.</summary>
    /// <exception cref="OperationCanceledException">A later round or attempt has begun.</exception>
    public async Task<IReadOnlyList<NeighbourMessage>> Take(RoundAddress round, int phase, int[] from)
    {
        if (!Turn(round))
            throw new OperationCanceledException();
        var waiting = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _waiting = (waiting, phase, from);
        _arrived = 0;
        if (HasAll(phase, from))
            waiting.SetResult();
        await waiting.Task;
        return [.. from.Select(sender => _messages[(phase, sender)])];
    }

    // True if the round is the newest known; drops the messages of an older one.
    private bool Turn(RoundAddress round)
    {
        if (_round == round)
            return true;
        if (_round is { } known && (round.Attempt, round.Round).CompareTo((known.Attempt, known.Round)) < 0)
            return false;
        _round = round;
        _messages.Clear();
        _countAtLastCheck = 0;
        _waiting?.Filled.TrySetCanceled();
        _waiting = null;
        return true;
    }

    private bool HasAll(int phase, int[] from)
    {
        while (_arrived < from.Length && _messages.ContainsKey((phase, from[_arrived])))
            _arrived++;
        return _arrived == from.Length;
    }
}
