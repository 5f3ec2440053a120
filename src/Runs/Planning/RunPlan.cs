namespace Starling.Reports.Planning;

/// <summary>What a run will cost, known before its first round, beside what its <see cref="RunSetup"/> says.</summary>
/// <param name="Participants">Participants of a round, expected.</param>
/// <param name="LocalSteps">Local steps of a participant in a round; null where only external clients know.</param>
/// <param name="Samples">Samples in the data set.</param>
/// <param name="Traffic">What is sent: the rounds from which on messages have another length, the first being round 1.</param>
/// <param name="Late">Messages of clients that come later or come back; null where nobody does, or it makes no difference.</param>
/// <param name="TotalUp">Bytes sent by all participants in all rounds: exactly those of the run, unless external clients miss rounds or the
/// run stops early.</param>
/// <param name="TotalDown">Bytes received by all participants in all rounds, likewise.</param>
/// <param name="Memory">Memory that data and states take.</param>
/// <param name="Topology">The graph; null with a server.</param>
/// <param name="Time">Simulated time; null where there is none, or where external clients work in real time.</param>
public sealed record RunPlan(
    double Participants,
    StepPlan? LocalSteps,
    SamplePlan Samples,
    IReadOnlyList<TrafficPlan> Traffic,
    LatePlan? Late,
    long TotalUp,
    long TotalDown,
    MemoryPlan Memory,
    TopologyReport? Topology,
    TimePlan? Time)
{
    /// <summary>What goes to the disk.</summary>
    public required DiskPlan Disk { get; init; }

    /// <summary>
    /// Plans a run. The messages of a few clients are encoded for real, with a constant in place of their gradients, and counted for
    /// the participants of every round; nothing is trained or written.
    /// </summary>
    /// <param name="setup">The experiment, loaded.</param>
    /// <exception cref="InputException">An option does not fit the model.</exception>
    public static RunPlan Of(RunSetup setup)
    {
        var dry = DryRun.Of(setup);
        var traffic = new Traffic(setup, dry);
        var time = setup.Time is null or { IsReal: true } ? null : TimePlan.Of(setup);
        return new(
            setup.Time is { TakesAll: false } && time is not null ? (double)time.Updates / time.Rounds : ExpectedParticipants(setup),
            StepPlan.Of(setup),
            SamplePlan.Of(setup),
            traffic.Plans,
            traffic.Late,
            traffic.Total.Up,
            traffic.Total.Down,
            MemoryPlan.Of(setup, dry),
            setup.Mixing is { } mixing ? TopologyReport.Of(mixing) : null,
            time)
        {
            Disk = DiskPlan.Of(setup, dry),
        };
    }

    // A trace tells, and so do secure sums and the schedule of nodes that do not wait; everything else declares a probability for every
    // client, and N times S/N is S again after rounding.
    private static double ExpectedParticipants(RunSetup setup) => setup switch
    {
        { IsGossip: true, NewExchanges: null } => setup.Clients,
        { IsGossip: true } or { Experiment.Participation.Kind: "trace" } or { Secure: not null } =>
            Enumerable.Range(1, setup.Experiment.Rounds).Average(t => setup.Participation.Participants(t).Length),
        _ => Math.Round(Enumerable.Range(0, setup.Clients).Sum(setup.Participation.Probability), 6),
    };
}

/// <summary>Samples in the data set.</summary>
/// <param name="Train">Training samples of all simulated clients; 0 where there are none.</param>
/// <param name="Test">Held-out samples.</param>
/// <param name="Smallest">Training samples of the simulated client with the fewest.</param>
/// <param name="Largest">Training samples of the simulated client with the most.</param>
public sealed record SamplePlan(int Train, int Test, int Smallest, int Largest)
{
    internal static SamplePlan Of(RunSetup setup)
    {
        var test = setup.Data.Test?.Count ?? 0;
        var counts = Enumerable.Range(0, setup.SimulatedClients).Select(setup.Data.Partition.Count).ToArray();
        return counts.Length == 0 ? new(0, test, 0, 0) : new(setup.Data.TrainingSamples, test, counts.Min(), counts.Max());
    }
}

/// <summary>Local steps of a participant in a round.</summary>
/// <param name="Min">Fewest, over clients.</param>
/// <param name="Max">Most, over clients.</param>
/// <param name="Mean">Mean over clients.</param>
public sealed record StepPlan(int Min, int Max, double Mean)
{
    /// <summary>Over simulated clients; null where there are none and the steps follow from samples.</summary>
    internal static StepPlan? Of(RunSetup setup)
    {
        if (setup.Local.Steps is { } fixedSteps)
            return new(fixedSteps, fixedSteps, fixedSteps);
        var samples = Enumerable.Range(0, setup.SimulatedClients).Select(setup.Data.Partition.Count);
        var steps = samples.Select(setup.Local.StepsFor).ToArray();
        return steps.Length == 0 ? null : new(steps.Min(), steps.Max(), steps.Average());
    }
}

/// <summary>Memory that data and states take, in bytes, without the networks' buffers.</summary>
/// <param name="Data">Training and test samples.</param>
/// <param name="ServerState">The server's state; 0 without a server.</param>
/// <param name="ClientState">The state of one client or node that has taken part.</param>
/// <param name="ClientStates">The states of all simulated clients or nodes once each has taken part; external ones keep their own.</param>
public sealed record MemoryPlan(long Data, long ServerState, long ClientState, long ClientStates)
{
    internal static MemoryPlan Of(RunSetup setup, DryRun dry) => new(
        setup.Data.Train.Bytes + (setup.Data.Test?.Bytes ?? 0), dry.ServerState, dry.ClientState, dry.ClientState * setup.SimulatedClients);
}
