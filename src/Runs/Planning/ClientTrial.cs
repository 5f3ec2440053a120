using Starling.Training.Objectives;

namespace Starling.Runs.Planning;

/// <summary>Times a few local steps of one client or node, and extrapolates them to its whole round. All times are in seconds.</summary>
internal sealed class ClientTrial
{
    private const double SecondsOfSteps = 0.4;
    private const int MinSteps = 4;

    // A client that trains alone, and skips a warm-up, could diverge at the real rate.
    private const double LearningRate = 1e-6;

    private readonly RunSetup _setup;
    private readonly int _client;
    private readonly ClientObjective _objective;
    private readonly CancellationToken _cancellation;
    private readonly double _secondsPerRound;
    private readonly double _secondsPerSample;

    /// <param name="client">A client of typical size.</param>
    public ClientTrial(RunSetup setup, int client, Workers workers, CancellationToken cancellation)
    {
        (_setup, _client, _cancellation) = (setup, client, cancellation);
        _objective = setup.ObjectiveOf(workers.Objective, client);
        (_secondsPerRound, ServerSeconds) = TimeLastCycle(DryRun.RoundsOf(setup), steps: 1);
        var samples = _objective.SampleCount;
        var steps = (int)Math.Min(setup.Local.StepsFor(samples), Math.Max(MinSteps, SecondsOfSteps / _secondsPerRound));
        var firstBatch = Shorten(steps: 1).SamplesFor(samples);
        var moreSamples = Shorten(steps).SamplesFor(samples) - firstBatch;
        if (moreSamples <= 0)
            return;
        var first = Enumerable.Range(1, Cycle);
        var moreSeconds = TimeLastCycle(first, steps).Client - TimeLastCycle(first, steps: 1).Client;
        _secondsPerSample = Math.Max(0, moreSeconds) / moreSamples;
        _secondsPerRound = Math.Max(0, _secondsPerRound - (firstBatch * _secondsPerSample));
    }

    /// <summary>The server's work in a round, during which no client trains.</summary>
    public double ServerSeconds { get; }

    // Some algorithms do different work in each round of a cycle.
    private int Cycle => Math.Min(DryRun.CycleOf(_setup.Experiment) ?? 1, _setup.Experiment.Rounds);

    /// <summary>Returns the time of a round of a client with so many samples.</summary>
    public double EstimateSeconds(int samples) => _secondsPerRound + (_secondsPerSample * _setup.Local.SamplesFor(samples));

    private LocalOptions Shorten(int steps) =>
        _setup.Local with { Steps = steps, Epochs = null, PartialWork = null, LearningRate = LearningRate };

    private RoundTime TimeLastCycle(IEnumerable<int> rounds, int steps)
    {
        var brief = _setup with { Runtime = _setup.Runtime.With(_setup.Runtime.Settings with { Local = Shorten(steps) }) };
        var times = brief.IsGossip ? TimeNode(brief.Gossip, rounds) : TimeClient(brief.Federated, rounds);
        var last = times.TakeLast(Cycle).ToArray();
        return new(last.Average(time => time.Client), last.Average(time => time.Server));
    }

    private IEnumerable<RoundTime> TimeClient(FederatedRuntime runtime, IEnumerable<int> rounds)
    {
        var senders = ChooseSenders(runtime);
        var server = runtime.InitServer();
        object? state = null;
        foreach (var round in rounds)
        {
            var whole = Stopwatch.StartNew();
            var (broadcast, sent) = runtime.Broadcast(server, round, senders);
            var client = Stopwatch.StartNew();
            var reply = runtime.Local(state, broadcast, _client, _objective, _cancellation);
            object? sum = null;
            foreach (var sender in senders)
            {
                sum = runtime.Add(sum, new(sender, 1, 1, round, reply.Message), round);
                client.Stop();
            }

            var next = runtime.Finish(sent, sum!, round, senders);
            _ = runtime.Server.Digest(next);
            yield return new(client.Elapsed.TotalSeconds, (whole.Elapsed - client.Elapsed).TotalSeconds);

            // As in a run, later rounds reuse this memory.
            if (!ReferenceEquals(next, server))
                runtime.Server.Recycle(server, by: next);
            if (state is not null)
                runtime.Rows.Recycle(state, by: reply.Row);
            reply.Message.Recycle();
            broadcast.Recycle();
            (server, state) = (next, reply.Row);
        }
    }

    // A server that may see individual updates gets a copy of the client's for each participant.
    private int[] ChooseSenders(FederatedRuntime runtime)
    {
        if (runtime is { Settings.Aggregation: null, KeptVectors: 0 } && !PlugInChecks.HasPythonAlgorithm(_setup.Experiment))
            return [_client];
        var count = (int)Math.Ceiling(Math.Max(MemoryEstimate.Of(_setup).Participants, runtime.Settings.Aggregation?.Least ?? 1));
        return [.. Enumerable.Range(_client, Math.Min(count, _setup.Clients)).Select(sender => sender % _setup.Clients).Order()];
    }

    private IEnumerable<RoundTime> TimeNode(GossipRuntime runtime, IEnumerable<int> rounds)
    {
        var state = runtime.InitRow(_client);
        foreach (var round in rounds)
        {
            var clock = Stopwatch.StartNew();
            for (var phase = 0; phase < runtime.Phases; phase++)
            {
                var task = new NodeTask(round, phase, _client, _cancellation);
                state = DryRun.Exchange(runtime, state, _objective, _setup.Mixing!.At(round, phase), task).Row;
            }

            yield return new(clock.Elapsed.TotalSeconds, Server: 0);
        }
    }

    private readonly record struct RoundTime(double Client, double Server);
}
