namespace Starling.Algorithms.Contracts;

/// <summary>
/// A federated algorithm, written as pure functions over explicit state. Each round calls <see cref="Broadcast"/> on the server,
/// <see cref="Local"/> on every participant, <see cref="Contribute"/> for every upload, and <see cref="Finish"/> on the sum of the
/// contributions. States, messages and contributions are records of vectors and numbers. Methods must not modify their arguments and must
/// be deterministic, because a call may be repeated.
/// </summary>
/// <typeparam name="TServer">The server state.</typeparam>
/// <typeparam name="TClient">The state that a client keeps between rounds, or <see cref="None"/> for stateless clients.</typeparam>
/// <typeparam name="TDown">The message that the server sends to every participant of a round.</typeparam>
/// <typeparam name="TUp">The message that a participant uploads.</typeparam>
/// <typeparam name="TPart">The contribution of one upload to the aggregate. Starling sums contributions in a fixed order.</typeparam>
public interface IFederatedAlgorithm<TServer, TClient, TDown, TUp, TPart>
{
    /// <summary>Returns the server state before round 1.</summary>
    TServer Init(Problem problem);

    /// <summary>Returns the state of a client before it first participates.</summary>
    TClient InitClient(Problem problem, int client);

    /// <summary>Returns the message for the participants of a round.</summary>
    TDown Broadcast(TServer server, RoundContext ctx);

    /// <summary>Runs one participant's local training and returns its new state and its upload.</summary>
    (TClient State, TUp Message) Local(TClient state, TDown down, IObjective f, LocalContext ctx);

    /// <summary>Converts one upload into its contribution to the round's sum, for example by weighting it.</summary>
    TPart Contribute(Upload<TUp> upload, RoundContext ctx);

    /// <summary>Returns the new server state, given the sum of all contributions. Not called in a round without participants.</summary>
    TServer Finish(TServer server, TPart sum, RoundContext ctx);

    /// <summary>Returns the new server state after a round without participants. By default, the state is unchanged.</summary>
    TServer FinishEmpty(TServer server, RoundContext ctx) => server;

    /// <summary>Returns the model parameters x, shape (d), that are evaluated and saved.</summary>
    Vector Model(TServer server);

    /// <summary>Returns a sentence of advice for a run that diverges in this round, or null to show the general advice.</summary>
    string? Remedy(int round) => null;

    /// <summary>Returns a warning, with a remedy, if the result is finite but unreliable; otherwise null.</summary>
    string? Remark(TServer server) => null;

    /// <summary>Describes the server and client state if their types do not; otherwise null.</summary>
    internal string? StateNames => null;

    /// <summary>The bytes of a client's state that its type does not show.</summary>
    internal long DeclaredClientBytes => 0;

    /// <summary>Returns a personal model, shape (d), that also depends on the server state, or null if there is none.</summary>
    /// <param name="open">Returns the client's objective and a context whose changes are discarded. Null outside an evaluation.</param>
    internal Vector? ComputePersonalModel(TServer server, Func<TClient> readClient, Func<(IObjective, LocalContext)>? open) => null;

    /// <summary>The size of the tensors in one message of <see cref="BroadcastToEach"/>, or null if all clients get the same.</summary>
    internal long? OwnMessageBytes => null;

    /// <summary>Returns equally long messages for the clients in <see cref="RoundContext.Who"/>, in place of one broadcast.</summary>
    internal TDown[] BroadcastToEach(TServer server, RoundContext ctx) => throw new NotSupportedException();
}

/// <summary>The state type for a client or server that keeps no state.</summary>
public sealed record None
{
    /// <summary>The only instance.</summary>
    public static None Value { get; } = new();
}
