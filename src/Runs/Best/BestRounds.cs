namespace Starling.Runs.Best;

/// <summary>The model that <c>output.best</c> selects.</summary>
/// <param name="Values">Its parameters and changing buffers.</param>
internal sealed record BestModel(ManifestBest Record, float[] Values);

/// <summary>
/// Decides which round is the best for <c>output.best</c>, in one process and on a server alike. The records alone decide, so a resumed run
/// makes the same choice. Not thread-safe.
/// </summary>
/// <remarks>
/// Only the rounds of <c>evaluation.every</c> need a stored model. Another round is evaluated only as the last one, whose model is at hand,
/// and it loses that evaluation if the run is extended.
/// </remarks>
internal sealed class BestRounds
{
    private readonly Experiment _experiment;
    private readonly BestColumn _column;

    // Each is better than all before it.
    private readonly List<RoundRecord> _stored = [];

    private BestRounds(RunSetup setup)
    {
        _experiment = setup.Experiment;
        _column = new(setup);
    }

    /// <summary>The best round so far whose model must be stored, or null.</summary>
    public RoundRecord? Stored => _stored.LastOrDefault();

    /// <summary>Returns the choice after some rounds, or null without <c>output.best</c>.</summary>
    /// <exception cref="InputException">The key does not name a column.</exception>
    public static BestRounds? Create(RunSetup setup, IEnumerable<RoundRecord> records)
    {
        if (setup.Experiment.Output.Best is null)
            return null;
        var rounds = new BestRounds(setup);
        foreach (var record in records)
            rounds.Add(record);
        return rounds;
    }

    /// <summary>Takes the next round, and returns whether its model must be stored.</summary>
    public bool Add(RoundRecord record)
    {
        if (!RoundEvaluation.IsScheduled(_experiment, record.Round) || !_column.IsBetter(record, Stored))
            return false;
        _stored.Add(record);
        return true;
    }

    /// <summary>Returns what <see cref="Stored"/> was after an earlier round.</summary>
    public RoundRecord? FindStored(int round) => _stored.FindLast(record => record.Round <= round);

    /// <summary>Returns the best model of a run, or null if no evaluated round has a finite value.</summary>
    /// <param name="last">The run's last round, or null if its model is lost.</param>
    /// <param name="models">The models after it.</param>
    /// <param name="readStored">Returns the values of <see cref="Stored"/>.</param>
    public BestModel? SelectModel(RoundRecord? last, IModels models, Func<RoundRecord, float[]> readStored)
    {
        if (last is not null && RoundEvaluation.IsKept(_experiment, last) && _column.IsBetter(last, Stored))
            return new(_column.Describe(last), models.Model.ToArray());
        return Stored is { } best ? new(_column.Describe(best), readStored(best)) : null;
    }

    /// <summary>Encodes the model after a round. It starts with the state hash, which tells attempts at the round apart.</summary>
    public static byte[] Encode(RoundRecord record, IModels models) =>
        [.. Convert.FromHexString(record.StateHash), .. MemoryMarshal.AsBytes<float>(models.Model.ToArray())];

    /// <summary>Returns the values that <see cref="Encode"/> wrote, or null if they are those of another attempt.</summary>
    public static float[]? Decode(RoundRecord record, ReadOnlySpan<byte> bytes)
    {
        var hash = Convert.FromHexString(record.StateHash);
        return bytes.StartsWith(hash) ? MemoryMarshal.Cast<byte, float>(bytes[hash.Length..]).ToArray() : null;
    }
}
