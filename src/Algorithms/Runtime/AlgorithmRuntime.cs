namespace Starling.Algorithms.Runtime;

/// <summary>
/// An algorithm without its type parameters: states are opaque objects, messages are bytes. It keeps nothing between calls, so that any
/// call may be made from any thread, and again with the same result.
/// </summary>
public abstract class AlgorithmRuntime
{
    private protected AlgorithmRuntime(RuntimeSettings settings) => Settings = settings;

    /// <summary>What the algorithm was given of the experiment.</summary>
    public RuntimeSettings Settings { get; }

    /// <summary>The states ("rows") that clients or nodes keep between rounds.</summary>
    public abstract StateCodec Rows { get; }

    /// <summary>Names and types of the fields of its states: what a checkpoint must agree with.</summary>
    public abstract string Layout { get; }

    /// <summary>Whether a checkpoint agrees with its states.</summary>
    /// <param name="stored">The <see cref="Layout"/> that it was made with.</param>
    internal virtual bool Continues(string stored) => stored == Layout;

    /// <summary>What clients send, and what they get; of nodes, both are the message to a neighbour.</summary>
    internal abstract (IReadOnlyList<MessageField> Up, IReadOnlyList<MessageField> Down) MessageFields { get; }

    /// <summary>What is stored or sent as a whole, with its length in bytes at least, which may be more than is possible.</summary>
    internal abstract LeastSize[] LeastSizes { get; }

    /// <summary>The row of a client or node before it first takes part.</summary>
    /// <param name="owner">Client or node, 0-based.</param>
    public abstract object InitRow(int owner);

    /// <summary>The same algorithm with other settings.</summary>
    public abstract AlgorithmRuntime With(RuntimeSettings settings);

    /// <summary>What usually helps where a run diverges in a round, as one sentence; null for the general advice.</summary>
    /// <param name="round">Round, 1-based.</param>
    public virtual string? Remedy(int round) => null;
}

/// <summary>What the algorithm needs from the experiment.</summary>
/// <param name="Problem">Initial parameters, their layout, and the number of clients or nodes.</param>
/// <param name="Seed">The experiment's seed.</param>
/// <param name="Local">The clients' solver.</param>
/// <param name="Up">Compression from clients to server.</param>
/// <param name="Down">Compression from server to clients.</param>
public sealed record RuntimeSettings(Problem Problem, ulong Seed, LocalOptions Local, Link Up, Link Down)
{
    /// <summary>What stands in place of the mean of updates or models; null: nothing.</summary>
    public RobustAggregation? Aggregation { get; init; }

    /// <summary>Who sends wrong updates; null: nobody.</summary>
    public Attack? Attack { get; init; }
}

/// <summary>One direction of communication.</summary>
/// <param name="Compressor">C, or null for dense vectors.</param>
/// <param name="ErrorFeedback">Whether what C lost is added to the next vector.</param>
public sealed record Link(ICompressor? Compressor, bool ErrorFeedback)
{
    /// <summary>Dense vectors.</summary>
    public static Link Dense { get; } = new(null, false);

    /// <summary>Makes C for vectors of another layout; null: <see cref="Compressor"/> serves all.</summary>
    internal Func<ParameterLayout, ICompressor?>? For { get; init; }
}

/// <summary>Something that is stored or sent as a whole. A type of its own is compiled ahead, which tuples of others are not.</summary>
/// <param name="What">Its name in messages.</param>
/// <param name="Bytes">Its length at least.</param>
internal readonly record struct LeastSize(string What, long Bytes);
