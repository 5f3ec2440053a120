using System.Collections.ObjectModel;

namespace Starling.Algorithms.Runtime;

/// <summary>
/// Messages that all nodes mix with the same weights, as on a complete graph, so that each average is computed once. Dispose it after the
/// last node has mixed. Thread-safe.
/// </summary>
/// <param name="decoded">The same messages as records. Only the selectors of <see cref="Average"/> see them.</param>
/// <param name="vectors">All vectors of those records. The inbox owns them.</param>
internal sealed class SharedInbox(Inbound<WireBuffer>[] messages, object[] decoded, HashSet<Vector> vectors)
    : ReadOnlyCollection<Inbound<WireBuffer>>(messages), IDisposable
{
    // An algorithm may combine the vectors of different senders in many ways, and each average takes the memory of a model.
    private const int MaxAverages = 8;

    private readonly Lock _gate = new();
    private readonly List<(Vector[] Terms, float[] Values)> _averages = [];

    /// <summary>The number of weighted sums that <see cref="Average"/> has computed and kept.</summary>
    public int SharedSums => _averages.Count;

    /// <summary>Decodes the messages. Returns null if they are compressed, because each node then decompresses them itself.</summary>
    public static SharedInbox? Create<TMessage>(Inbound<WireBuffer>[] messages, Codec<TMessage> codec, Vector like)
        where TMessage : class
    {
        var decoded = new object[messages.Length];
        var vectors = new HashSet<Vector>(ReferenceEqualityComparer.Instance);
        var inbox = new SharedInbox(messages, decoded, vectors);
        foreach (var (i, inbound) in messages.Index())
        {
            using var scope = new VectorScope();
            List<object> leaves = [];
            var message = codec.Decode(inbound.Message, like);
            codec.VisitLeaves(message, leaves.Add);
            if (!leaves.TrueForAll(leaf => leaf is Vector))
            {
                inbox.Dispose();
                return null;
            }

            decoded[i] = message;
            foreach (var vector in leaves.Cast<Vector>().Where(vectors.Add))
                scope.Keep(vector);
        }

        return inbox;
    }

    /// <summary>Returns the sum of one vector for each message, with the messages' weights.</summary>
    public static Vector SumWeighted<TMessage>(IReadOnlyList<Inbound<TMessage>> inbox, Vector[] terms)
    {
        var vectors = new VectorStorage[terms.Length];
        var weights = new float[terms.Length];
        for (var i = 0; i < weights.Length; i++)
            (vectors[i], weights[i]) = (terms[i].Storage, inbox[i].Weight);
        var mean = terms[0].Empty();
        mean.Storage.WeightedSum(weights, vectors);
        return mean;
    }

    /// <summary>Returns the weighted sum of one vector of each message, as a new vector.</summary>
    public Vector Average(Func<object, Vector> select)
    {
        // The vectors identify an average. Its selector does not, because that may capture the variable of a loop.
        var terms = Array.ConvertAll(decoded, message => select(message));
        if (FindValues(terms) is not { } values)
            return SumWeighted(this, terms);
        var mean = terms[0].Empty();
        mean.Storage.CopyFromHost(values);
        return mean;
    }

    public void Dispose()
    {
        foreach (var vector in vectors)
            vector.Recycle();
    }

    // Returns null if the sum cannot be shared, because the selector has computed its terms.
    private float[]? FindValues(Vector[] terms)
    {
        lock (_gate)
        {
            foreach (var average in _averages)
            {
                if (average.Terms.SequenceEqual(terms))
                    return average.Values;
            }

            if (_averages.Count == MaxAverages || !Array.TrueForAll(terms, vectors.Contains))
                return null;
            using var scope = new VectorScope();
            _averages.Add((terms, SumWeighted(this, terms).ToArray()));
            return _averages[^1].Values;
        }
    }
}

/// <summary>One node's view of a <see cref="SharedInbox"/>. It decodes its own messages only if the algorithm reads them.</summary>
/// <param name="decodeOwn">Returns the node's own copy of the messages.</param>
/// <param name="convert">Turns a record of the shared inbox into a message.</param>
internal sealed class LazyInbox<TMessage>(SharedInbox shared, Func<Inbound<TMessage>[]> decodeOwn, Func<object, TMessage> convert)
    : IReadOnlyList<Inbound<TMessage>>
{
    public int Count => shared.Count;

    private Inbound<TMessage>[] Own => field ??= decodeOwn();

    public Inbound<TMessage> this[int index] => Own[index];

    /// <inheritdoc cref="SharedInbox.Average"/>
    public Vector Average(Func<TMessage, Vector> select) => shared.Average(message => select(convert(message)));

    /// <summary>Returns a view of one part of each message.</summary>
    public LazyInbox<TPart> SelectPart<TPart>(Func<TMessage, TPart> select) => new(
        shared,
        () => Array.ConvertAll(Own, inbound => new Inbound<TPart>(inbound.From, inbound.Weight, select(inbound.Message))),
        message => select(convert(message)));

    public IEnumerator<Inbound<TMessage>> GetEnumerator() => Own.AsEnumerable().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
