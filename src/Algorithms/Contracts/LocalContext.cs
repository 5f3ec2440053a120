namespace Starling.Algorithms.Contracts;

/// <summary>What a client or node knows in a round. One object serves one call.</summary>
/// <param name="round">Round t, 1-based.</param>
/// <param name="problem">What was known before round 1.</param>
/// <param name="key">Random address (seed, round, phase, client).</param>
/// <param name="local">The local solver's options.</param>
/// <param name="cancellation">Observed before each local step.</param>
public sealed class LocalContext(int round, Problem problem, RandomKey key, LocalOptions local, CancellationToken cancellation = default)
{
    private Func<Batch>? _another;

    /// <summary>Round t, 1-based.</summary>
    public int Round { get; } = round;

    /// <summary>Number of clients or nodes N.</summary>
    public int Clients => Problem.Clients;

    /// <summary>This client or node, 0-based.</summary>
    public int Client => Key.Client;

    /// <summary>Gossip phase within the round, 0-based.</summary>
    public int Phase => Key.Phase;

    /// <summary>Random address of this call.</summary>
    public RandomKey Key { get; } = key;

    /// <summary>The local solver's options.</summary>
    public LocalOptions Options { get; } = local;

    /// <summary>Simulated time of this call, nanoseconds since the start, where nodes do not wait for each other; else 0.</summary>
    public long Time { get; internal init; }

    /// <summary>Local learning rate η_t of this round, after the decay.</summary>
    public double LearningRate => Options.RateAt(Round);

    /// <summary>Local steps begun so far; after the loop, the K of this client.</summary>
    public int Steps { get; internal set; }

    /// <summary>Tells that the round will not be finished.</summary>
    internal CancellationToken Cancellation => cancellation;

    /// <summary>What was known before round 1.</summary>
    public Problem Problem { get; } = problem;

    /// <summary>
    /// Whether this client received the last message before this one, and so got the one made for <see cref="RoundContext.InStep"/>.
    /// </summary>
    public bool InStep { get; init; }

    /// <summary>
    /// Turns the one vector that <c>compression.up</c> applies to into what is sent; its <see cref="Packet.Value"/> is what the server will
    /// see.
    /// </summary>
    public Func<Vector, Packet> Pack { get; init; } = Packet.Dense;

    /// <summary>What this call reports for state.npz, by the name of the array; null: nothing.</summary>
    public Dictionary<string, ClientReport>? Reports { get; private set; }

    /// <summary>The mini-batches of this round, one per local step. Temporaries made in a step are recycled when it ends.</summary>
    /// <param name="f">The local problem.</param>
    public IEnumerable<Batch> Batches(IObjective f)
    {
        var batches = new BatchSequence(this, f.SampleCount, cancellation);
        _another = batches.Another;
        return batches;
    }

    /// <summary>The next mini-batch within a local step, for steps that take two; the one before is not valid any more.</summary>
    public Batch AnotherBatch() => _another!();

    /// <summary>
    /// The mini-batches that follow those of the local steps, for steps of another model. Temporaries made in a step are recycled when it
    /// ends.
    /// </summary>
    /// <param name="f">The local problem.</param>
    /// <param name="steps">How many; none for a client without samples.</param>
    public IEnumerable<Batch> MoreBatches(IObjective f, int steps)
    {
        using var scope = new VectorScope();
        for (var step = 0; step < steps && f.SampleCount > 0; step++)
        {
            cancellation.ThrowIfCancellationRequested();
            Personal?.BeginStep();
            // The sequence is over, but until another begins on this thread its order is still there.
            yield return _another!();
            Personal?.EndStep();
            scope.Recycle();
        }
    }

    /// <summary>Adds a number to a row of state.npz, one per local step.</summary>
    /// <param name="name">The array.</param>
    /// <param name="value">The number.</param>
    public void ReportStep(string name, double value)
    {
        Reports ??= [];
        if (!Reports.TryGetValue(name, out var row))
            Reports[name] = row = new([], IsRow: true);
        row.Numbers.Add(value);
    }

    /// <summary>Adds this client's number to an array of state.npz.</summary>
    /// <param name="name">The array.</param>
    /// <param name="value">The number.</param>
    public void Report(string name, double value) => (Reports ??= [])[name] = new([value], IsRow: false);

    /// <summary>What the client's optimiser keeps between its rounds: before the call and, when the solver is done, after it.</summary>
    internal OptimizerState? Optimizer { get; set; }

    /// <summary>The personal part of the model, which is told when steps begin and end; null: there is none.</summary>
    internal PersonalPart? Personal { get; set; }

    /// <summary>Whether batches are for the personal part alone, and drawn apart from the algorithm's.</summary>
    internal bool IsOfPersonalSteps { get; init; }

    /// <summary>A solver for this call: optimiser, clipping, weight decay and momentum as configured.</summary>
    public LocalSolver Solver() => new(Options, LearningRate) { Context = this };
}

/// <summary>What a client's work in a round reports for an array of state.npz.</summary>
/// <param name="Numbers">One number, or one for each local step.</param>
/// <param name="IsRow">Whether there is one for each local step.</param>
public sealed record ClientReport(List<double> Numbers, bool IsRow);
