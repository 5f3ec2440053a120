namespace Starling.Rounds.Models;

/// <summary>The server's half of a round, in this process and on a cluster alike. Not thread-safe.</summary>
/// <param name="runtime">The algorithm.</param>
/// <param name="simulated">Secure sums whose course follows from the seed, and whose bytes <see cref="Close"/> counts; else null.</param>
/// <exception cref="InputException">An option does not fit the model.</exception>
internal sealed class FederatedServer(FederatedRuntime runtime, SecureRounds? simulated = null) : IModels
{
    private object _state = runtime.InitServer();

    // What the state becomes when the round's message is sent; null before.
    private object? _sent;

    // Of the last message: its lengths, and the round that a client must have been in to get the second.
    private (int Dense, int? Delta, int Follows) _message;

    /// <inheritdoc/>
    public Vector Model => runtime.Model(_state);

    /// <summary>The module's averaged buffers; empty if there are none.</summary>
    public float[] Buffers => runtime.AveragedBuffers(_state);

    /// <inheritdoc/>
    public string? Remark => runtime.Remark(_state);

    /// <inheritdoc/>
    public double? StateNumber(string name, int round) => runtime.Report(_state, round).First(value => value.Name == name).Numbers[0];

    /// <inheritdoc cref="FederatedRuntime.ModelFor"/>
    public ChosenModel? ModelFor(IObjective f) => runtime.ModelFor(_state, f);

    public Vector? FindPersonalModel(object? row, int client, EvaluatedClient? evaluated) =>
        runtime.FindPersonalModel(_state, row, client, evaluated);

    /// <summary>The server of an experiment before round 1.</summary>
    public static FederatedServer Create(RunSetup setup) =>
        new(setup.Federated, setup is { HasExternalClients: false, Time: not { TakesAll: false } } ? setup.Secure : null);

    /// <summary>The round's message to its participants. May be asked again.</summary>
    /// <param name="round">Round, 1-based.</param>
    /// <param name="participants">Ascending; at least one.</param>
    public Broadcast Open(int round, int[] participants)
    {
        (var message, _sent) = runtime.Broadcast(_state, round, participants);
        _message = (message.Dense.Length, message.Delta?.Length, message.Follows);
        return message;
    }

    /// <summary>Updates the state from the participants' uploads.</summary>
    /// <param name="round">Round, 1-based.</param>
    /// <param name="replies">Of all participants, ascending by client.</param>
    /// <param name="sum">The sum over their uploads, or null where there is none; recycled.</param>
    /// <param name="replacing">Called before the state is replaced. An exception until then leaves that of the round before.</param>
    /// <exception cref="DivergedException">The parameters are not finite; the state is that of the round before.</exception>
    public RoundOutcome Close(int round, RoundReply[] replies, object? sum, Action? replacing = null)
    {
        var course = simulated?.CourseOf(round);
        if (sum is null && course is { Clients: [_, ..] asked })
            Open(round, asked).Recycle();
        var secure = runtime.SecureSum is { } integers
            ? new SecureOutcome(sum is null ? null : integers.CutShare(sum, replies.Length))
            : null;
        var log = new MetricLog();
        using var logging = log.Collect();
        var next = sum is null
            ? runtime.FinishEmpty(_state, round)
            : runtime.FinishInContext(_sent ?? _state, sum, CreateContext(round, replies));
        replacing?.Invoke();
        if (!ReferenceEquals(next, _state))
            runtime.Server.Recycle(_state, by: next);
        _state = next;

        // Nobody counts as having received the message of a round that nobody is in.
        _sent = null;

        var outcome = RoundOutcome.Of(replies, runtime.Server.Digest(_state)) with { Secure = secure, LoggedByServer = log.ComputeMeans() };
        return course is null ? outcome : SecureOutcome.After(WithReceivers(outcome, course.Clients), course);
    }

    /// <summary>What the server keeps after a round, for state.npz.</summary>
    internal IReadOnlyList<StateValue> Report(int round) => runtime.Report(_state, round);

    /// <summary>What there is to say of a client after a round, for state.npz.</summary>
    internal IReadOnlyList<StateValue> Report(object? row, int client, IObjective f, int round) =>
        runtime.Report(_state, row, client, f, round);

    /// <summary>The encoded state.</summary>
    public WireBuffer Encode() => runtime.Server.Encode(_state);

    /// <summary>Replaces the state by an encoded one; the buffer is recycled.</summary>
    public void Load(WireBuffer encoded)
    {
        _state = runtime.Server.Decode(encoded);
        encoded.Recycle();
    }

    private RoundContext CreateContext(int round, RoundReply[] replies)
    {
        var who = Array.ConvertAll(replies, reply => reply.Client);
        return runtime.Settings.ContextOf(round, who) with { CountSamples = client => replies[Array.BinarySearch(who, client)].Samples };
    }

    // Those who fall silent have got the model, too. A client is in step if it was in the sum of the last message.
    private RoundOutcome WithReceivers(RoundOutcome outcome, int[] asked)
    {
        var inStep = _message is { Delta: not null, Follows: > 0 } ? simulated!.Participants(_message.Follows) : [];
        return outcome with { Receivers = asked, BytesDown = Array.ConvertAll(asked, Received) };

        long Received(int client) => Array.BinarySearch(inStep, client) >= 0 ? _message.Delta!.Value : _message.Dense;
    }
}
