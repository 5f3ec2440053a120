namespace Starling.Server.Silos;

/// <summary>
/// The states of an experiment's simulated clients and nodes. All are in the store; the last two of each stay decoded in memory, since the
/// last round may be retried.
/// </summary>
internal sealed class ClientStates(string experiment, AlgorithmRuntime runtime, ExperimentStore store)
{
    private readonly ConcurrentDictionary<int, ((int Round, object Row) Last, (int Round, object Row) Before)> _known = [];

    /// <summary>The state that a participant starts from; null: the initial one.</summary>
    public object? Get(Participant who)
    {
        var (client, round) = who;
        if (round == 0 || !runtime.HasClientState)
            return null;
        if (_known.TryGetValue(client, out var known) && (known.Last.Round == round || known.Before.Round == round))
            return known.Last.Round == round ? known.Last.Row : known.Before.Row;
        var encoded = store.Client(experiment, client, round);
        var row = runtime.Rows.Decode(encoded);
        encoded.Recycle();
        return row;
    }

    /// <summary>Stores the state after a round; it is valid once the round is committed.</summary>
    /// <param name="from">The round whose state it started from, where others may have been stored since that nobody needs; else
    /// null.</param>
    /// <param name="batch">Writes it later, with others; null: it is written at once.</param>
    public void Store(int client, int round, object row, int? from = null, StateBatch? batch = null)
    {
        var encoded = runtime.Rows.Encode(row);
        if (batch is null)
        {
            store.SetClient(experiment, client, round, encoded, from);
            encoded.Recycle();
        }
        else
        {
            batch.Add(client, encoded);
        }

        Remember(client, round, row);
    }

    private void Remember(int client, int round, object row) => _known.AddOrUpdate(
        client,
        _ => ((round, row), default),
        (_, known) => ((round, row), known.Last.Round == round ? known.Before : known.Last));
}
