using System.Collections;

namespace Starling.Server.Rounds;

/// <summary>
/// The finished rounds of an experiment, in little memory. Its items lack <see cref="Commit.Details"/>. In a long run without external
/// clients, they also lack the arrays of the participants, so use <see cref="ReadUpdates(int)"/> for those. Not thread-safe.
/// </summary>
/// <param name="hasExternalClients">Whether the items keep their arrays, which the summaries of sites need.</param>
internal sealed class CommitLog(ExperimentStore store, string id, bool hasExternalClients) : IReadOnlyList<Commit>
{
    private const long MaxKeptUpdates = 100_000;

    private readonly List<Entry> _entries = [];

    public int Count => _entries.Count;

    /// <summary>The number of updates in all rounds.</summary>
    public long Updates { get; private set; }

    public Commit this[int index] => _entries[index].Commit;

    /// <summary>Adds a round, which must be stored as a commit or as progress before anything else is read of it.</summary>
    public void Add(Commit commit)
    {
        Updates += commit.Participants.Length;
        var hasUpdates = hasExternalClients || Updates <= MaxKeptUpdates;
        var kept = hasUpdates ? commit with { Details = null } : new(commit.Record, [], [], [], commit.Dropped, commit.MixedKernels);
        _entries.Add(new(kept with { IsOfFirstKernels = commit.IsOfFirstKernels }, hasUpdates, HasDetails: commit.Details is not null));
    }

    /// <summary>Returns the rounds up to the given one, 1-based.</summary>
    public CommitLog CopyUpTo(int round)
    {
        var copy = new CommitLog(store, id, hasExternalClients);
        copy._entries.AddRange(_entries.TakeWhile(entry => entry.Commit.Record.Round <= round));
        copy.Updates = copy.Sum(commit => (long)commit.Record.Participants);
        return copy;
    }

    /// <summary>Returns a round with the arrays of its participants.</summary>
    /// <exception cref="StorageException">Its record is damaged or missing.</exception>
    public Commit ReadUpdates(int index) => _entries[index].HasUpdates ? this[index] : Read(_entries[index]);

    /// <summary>Returns all rounds with those arrays, one at a time.</summary>
    public IEnumerable<Commit> ReadUpdates() => Enumerable.Range(0, Count).Select(ReadUpdates);

    /// <summary>Returns the rows of <see cref="EvaluationFile"/>, one at a time.</summary>
    /// <param name="last">The number of rows to return, counted from the end.</param>
    public IEnumerable<double[]> ReadDetails(int last = int.MaxValue) =>
        _entries.Where(entry => entry.HasDetails).TakeLast(last).Select(entry => Read(entry).Details!);

    public IEnumerator<Commit> GetEnumerator() => _entries.Select(entry => entry.Commit).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private Commit Read(Entry entry) => store.RequireFinished(id, entry.Commit.Record.Round);

    private readonly record struct Entry(Commit Commit, bool HasUpdates, bool HasDetails);
}
