namespace Starling.Rounds.Timing;

/// <summary>
/// An experiment's schedule without any training: clients "send" messages of the lengths that <see cref="DryRun"/> found. Where lengths do
/// not depend on values, the events are those of the run.
/// </summary>
/// <param name="schedule">Another schedule for the same clients in its initial state, or null for the experiment's.</param>
internal sealed class DrySchedule(RunSetup setup, DryRun lengths, ISchedule? schedule = null) : IScheduledWork
{
    private readonly ISchedule _schedule = schedule ?? setup.Time!.NewSchedule();
    private readonly DryMessages _messages = new(lengths, setup.Clients);
    private readonly int[] _counts = new int[setup.Clients];
    private readonly long[] _uploads = new long[setup.Clients];
    private List<(int Client, long Bytes)>? _downloads;

    // How many clients work with each version.
    private readonly Dictionary<int, int> _users = [];

    /// <summary>Most versions of the model with which clients worked at a time.</summary>
    public int MostVersions { get; private set; }

    /// <summary>
    /// Whether the share of the aggregations that a client is in follows from its speed alone, and not from the number of rounds.
    /// </summary>
    public double[]? RegularShares =>
        lengths.Rounds.SelectMany(round => new[] { round.First, round.InStep, round.Returning }).Distinct().ToArray() is [var only]
            ? _schedule.Shares(only.Down, only.Up)
            : null;

    /// <summary>Returns the share of the aggregations so far that each client is in, shape (N).</summary>
    public double[] ComputeShares(int rounds) => RegularShares ?? Array.ConvertAll(_counts, count => (double)count / rounds);

    /// <summary>The share of the aggregations that each client is in: π_i of an asynchronous schedule.</summary>
    public static double[] Shares(RunSetup setup)
    {
        // The shares weight the updates, so stored results depend on these lengths.
        var dry = new DrySchedule(setup, DryRun.Measure(setup) with { IgnoresEmptyRounds = true });
        var end = setup.Experiment.Evaluation.StopAtSeconds?.Nanoseconds;
        if (dry.RegularShares is { } regular)
            return regular;
        var rounds = 0;
        for (; rounds < setup.Experiment.Rounds && !(dry._schedule.Now >= end); rounds++)
            dry.Next();
        return dry.ComputeShares(rounds);
    }

    /// <summary>Returns the next aggregation with its traffic.</summary>
    public RoundOutcome PredictRound()
    {
        _downloads = [];
        var aggregation = Next();
        var clients = Array.ConvertAll(aggregation.Updates, update => update.Client);
        var uploads = Array.ConvertAll(aggregation.Updates, update => update.BytesUp);
        return new RoundOutcome(clients, uploads, [], "").WithSchedule(aggregation, [.. _downloads]);
    }

    /// <summary>The next aggregation.</summary>
    public Aggregation Next()
    {
        var aggregation = _schedule.Next(this)!;
        foreach (var update in aggregation.Updates)
        {
            _messages.RecordUpdate(update.Client, update.Version + 1, aggregation.Version + 1);
            _counts[update.Client]++;
            Abandon(update.Client, update.Version);
        }

        return aggregation;
    }

    void IScheduledWork.Open(int version, int[] clients)
    {
        _users[version] = _users.GetValueOrDefault(version) + clients.Length;
        MostVersions = Math.Max(MostVersions, _users.Count);
    }

    long IScheduledWork.Send(int client, int version)
    {
        var messages = _messages.FindLengths(client, version + 1);
        _uploads[client] = messages.Up;
        _downloads?.Add((client, messages.Down));
        return messages.Down;
    }

    long? IScheduledWork.Length(int client, int version) => _uploads[client];

    /// <summary>Ends a client's use of a model version, whether or not its update was aggregated.</summary>
    public void Abandon(int client, int version)
    {
        if (--_users[version] == 0)
            _users.Remove(version);
    }
}
