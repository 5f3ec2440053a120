namespace Starling.Server.Rounds;

/// <summary>
/// Commits an experiment's rounds in their order, while the next ones go on. After a failure, or once another process has committed one of
/// them first, it writes nothing more. Its members are called one at a time.
/// </summary>
/// <param name="id">The experiment's.</param>
/// <param name="gathers">
/// Whether short rounds are committed together, with the server's state after the last of them; else one round at most is not committed.
/// </param>
/// <param name="committed">Called for each round once it is committed, on any thread.</param>
internal sealed class CommitWriter(ExperimentStore store, string id, bool gathers, TimeProvider time, Action<Commit> committed)
{
    /// <summary>Rounds wait for storage that is this far behind.</summary>
    public const int MostWaiting = 1000;

    // Rounds are gathered for so many times as long as the last commit took, but never so long that somebody who watches would notice.
    private const int PausePerWrite = 30;
    private static readonly TimeSpan _longestPause = TimeSpan.FromMilliseconds(200);

    private readonly Lock _gate = new();
    private List<Commit> _waiting = [];
    private long _waitingBytes;
    private WireBuffer? _state;
    private bool _isWriting;
    private Task<bool> _writing = Task.FromResult(true);
    private TaskCompletionSource _hurry = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private (long Since, TimeSpan Length) _pause;

    /// <summary>Whether each commit is flushed to disk with its states, because its round cannot be recomputed.</summary>
    public bool IsDurable { get; init; }

    /// <summary>Waits until another round may be added; otherwise as <see cref="Flush"/>.</summary>
    public Task<bool> Room()
    {
        lock (_gate)
        {
            var isFull = _waiting.Count >= MostWaiting || _waitingBytes > Commit.MaxWaitingDetailBytes;
            return gathers && !_writing.IsCompleted && !isFull ? Task.FromResult(true) : Flush();
        }
    }

    /// <summary>Has a round committed, after <see cref="Room"/>.</summary>
    /// <param name="state">The server's state after it, which is recycled; null without a server.</param>
    public void Add(Commit commit, WireBuffer? state)
    {
        lock (_gate)
        {
            _waiting.Add(commit);
            _waitingBytes += commit.DetailBytes;
            _state?.Recycle();
            _state = state;
            if (_hurry.Task.IsCompleted)
                _hurry = new(TaskCreationOptions.RunContinuationsAsynchronously);
            if (!_isWriting)
                (_isWriting, _writing) = (true, Task.Run(Write));
        }
    }

    /// <summary>Waits until all rounds are committed.</summary>
    /// <returns>False if another process has committed one of them first.</returns>
    /// <exception cref="Exception">The failure of storage.</exception>
    public Task<bool> Flush()
    {
        _hurry.TrySetResult();
        return _writing;
    }

    private async Task<bool> Write()
    {
        while (true)
        {
            if (_pause.Length - time.GetElapsedTime(_pause.Since) is { Ticks: > 0 } left && gathers)
                await Volatile.Read(ref _hurry).Task.EndsWithin(left, time);
            if (!WriteWaiting())
                return false;
            lock (_gate)
            {
                _isWriting = _waiting.Count > 0;
                if (!_isWriting)
                    return true;
            }
        }
    }

    private IEnumerable<RecordKey> ListKeys(Commit commit)
    {
        var round = commit.Record.Round;
        yield return new(id, Table.Server, 0, round);
        foreach (var (index, client) in commit.Participants.Index())
            yield return new(id, Table.Client, client, commit.Updates is { } updates ? updates[index].Version + 1 : round);
        yield return new(id, Table.Commit, 0, round);
    }

    private bool WriteWaiting()
    {
        List<Commit> rounds;
        WireBuffer? state;
        lock (_gate)
            (rounds, state, _waiting, _state, _waitingBytes) = (_waiting, _state, [], null, 0);
        var begin = time.GetTimestamp();
        var isCommitted = store.Add(id, rounds, state);
        state?.Recycle();
        if (isCommitted && IsDurable)
            store.Records.Flush([new(id, Table.Submission), .. rounds.SelectMany(ListKeys)]);
        _pause = (time.GetTimestamp(), new[] { _longestPause, PausePerWrite * time.GetElapsedTime(begin) }.Min());
        if (isCommitted)
            rounds.ForEach(committed);
        return isCommitted;
    }
}
