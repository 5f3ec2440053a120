namespace Starling.Runs.Best;

/// <summary>
/// Keeps the best model of a local run beside its checkpoint. A new one is written before the checkpoint that needs it, under the number of
/// its round, and the earlier one is deleted afterwards. The file starts with the SHA-256 of its rest.
/// </summary>
internal sealed class BestCheckpoint(RunFolder folder, BestRounds rounds)
{
    private byte[]? _unsaved;

    private string Home => Path.GetDirectoryName(folder.Checkpoint)!;

    /// <summary>Takes a finished round with the models after it.</summary>
    public void Add(RoundRecord record, IModels models)
    {
        if (rounds.Add(record))
            _unsaved = BestRounds.Encode(record, models);
    }

    /// <summary>Writes a new best model. Call it before a checkpoint.</summary>
    public void Save()
    {
        if (_unsaved is null)
            return;
        using var file = new AtomicFile(Locate(rounds.Stored!));
        file.Stream.Write(SHA256.HashData(_unsaved));
        file.Stream.Write(_unsaved);
        file.Commit();
        _unsaved = null;
    }

    /// <summary>Deletes the models of other rounds. Call it after a checkpoint.</summary>
    public void DeleteOthers()
    {
        var current = rounds.Stored is { } best ? Locate(best) : null;
        foreach (var path in Directory.GetFiles(Home, "best-*").Where(path => path != current))
            File.Delete(path);
    }

    /// <summary>Checks that the model of a resumed run's best round is intact.</summary>
    /// <exception cref="InputException">It is not.</exception>
    public void Check()
    {
        if (rounds.Stored is { } best)
            Read(best);
    }

    /// <inheritdoc cref="BestRounds.SelectModel"/>
    public BestModel? SelectModel(RoundRecord? last, IModels models) => rounds.SelectModel(last, models, Read);

    private string Locate(RoundRecord record) => Path.Combine(Home, $"best-{record.Round}.bin");

    private float[] Read(RoundRecord record)
    {
        if (_unsaved is not null)
            return BestRounds.Decode(record, _unsaved)!;
        var path = Locate(record);
        ReadOnlySpan<byte> bytes = File.Exists(path) ? File.ReadAllBytes(path) : [];
        var content = bytes[Math.Min(bytes.Length, SHA256.HashSizeInBytes)..];
        var values = bytes.StartsWith(SHA256.HashData(content)) ? BestRounds.Decode(record, content) : null;
        return values ?? throw new InputException(
            $"{path}: the model of the best round is missing or damaged; restore it, or delete {folder.Checkpoint} to restart the run.");
    }
}
