using System.Collections.Concurrent;

namespace Starling.Rounds.Executors;

/// <summary>
/// Trains the clients of an asynchronous schedule. A client's starting point is fixed when it is dispatched, so it can train at any time
/// before its result is due. Other threads train the next few clients that are due while the calling thread aggregates.
/// </summary>
/// <param name="workers">The threads.</param>
/// <param name="start">A client's work with a version of the model, which is then done on any thread.</param>
internal sealed class WorkAhead(Workers workers, Func<int, int, Func<ClientObjective, ClientUpdate>> start)
{
    private const int PerThread = 4;

    private readonly ClientObjective _objective = workers.Objective;
    private readonly ConcurrentBag<ClientObjective> _spare = [];
    private readonly Dictionary<int, Piece> _pieces = [];
    private readonly PriorityQueue<Piece, (long End, int Client)> _due = new();
    private readonly ConcurrentQueue<Piece> _next = [];

    // Pieces handed to the helpers whose result nobody has taken yet, and helpers at work.
    private int _ahead, _busy;

    private int Helpers => workers.Networks.Count - 1;

    /// <summary>A client begins.</summary>
    /// <param name="end">When its result is due in simulated time.</param>
    public void Add(int client, int version, long end)
    {
        var piece = new Piece(client, version);
        _pieces.Add(client, piece);
        if (Helpers > 0)
            _due.Enqueue(piece, (end, client));
    }

    /// <summary>Takes a client's result. It is made now, if it was not before; where its work failed, this is where it shows.</summary>
    public ClientUpdate Take(int client)
    {
        var piece = Remove(client)!;
        LookAhead();
        piece.Work ??= start(client, piece.Version);
        piece.TryDo(_objective);
        while (!piece.Reply.IsCompleted && _next.TryDequeue(out var other))
            other.TryDo(_objective);
        try
        {
            return piece.Reply.GetAwaiter().GetResult();
        }
        catch (OperationCanceledException)
        {
            // It may have started with the token of an earlier round. If this round is cancelled too, the first step throws again.
            return piece.Work(_objective);
        }
    }

    /// <summary>Forgets a client's work.</summary>
    public void Abandon(int client)
    {
        if (Remove(client) is { } piece && !piece.TryTake())
            ((Task)piece.Reply).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
    }

    /// <summary>Begins nothing more before its result is asked for.</summary>
    public void Stop() => _next.Clear();

    private Piece? Remove(int client)
    {
        if (!_pieces.Remove(client, out var piece))
            return null;
        _ahead -= piece.Work is null ? 0 : 1;
        return piece;
    }

    private void LookAhead()
    {
        // While no core is free, no helper removes the pieces that the calling thread has done.
        while (Volatile.Read(ref _busy) == 0 && _next.TryPeek(out var first) && first.IsTaken)
            _next.TryDequeue(out _);

        while (_ahead < PerThread * Helpers && _due.TryDequeue(out var piece, out _))
        {
            if (_pieces.GetValueOrDefault(piece.Client) != piece)
                continue;
            piece.Work = start(piece.Client, piece.Version);
            _next.Enqueue(piece);
            _ahead++;
        }

        while (Volatile.Read(ref _busy) < Math.Min(Helpers, _next.Count) && ThreadTeam.TryStart(Help))
            Interlocked.Increment(ref _busy);
    }

    private void Help()
    {
        var objective = _spare.TryTake(out var spare) ? spare : workers.NewObjective();
        while (_next.TryDequeue(out var piece))
            piece.TryDo(objective);
        _spare.Add(objective);
        Interlocked.Decrement(ref _busy);
    }

    private sealed class Piece(int client, int version)
    {
        private readonly TaskCompletionSource<ClientUpdate> _reply = new();
        private int _taken;

        public int Client => client;

        public int Version => version;

        public bool IsTaken => Volatile.Read(ref _taken) != 0;

        public Func<ClientObjective, ClientUpdate>? Work { get; set; }

        /// <summary>The result, or why there is none.</summary>
        public Task<ClientUpdate> Reply => _reply.Task;

        /// <summary>Whether nobody has taken the work, nor will.</summary>
        public bool TryTake() => Interlocked.Exchange(ref _taken, 1) == 0;

        /// <summary>Does the work, unless somebody has taken it.</summary>
        public void TryDo(ClientObjective objective)
        {
            if (!TryTake())
                return;
            try
            {
                _reply.SetResult(Work!(objective));
            }
            catch (Exception failure)
            {
                _reply.SetException(failure);
            }
        }
    }
}
