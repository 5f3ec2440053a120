namespace Starling.Server.Rounds;

/// <summary>Keeps an experiment's <see cref="LossRecord"/>, and stores its changes in order. Use it only within a grain's turns.</summary>
internal sealed class LossWriter(ExperimentStore store, string id)
{
    private LossRecord _stored = LossRecord.Empty;
    private Task _access = Task.CompletedTask;

    /// <summary>The latest value, which may not be stored yet.</summary>
    public LossRecord Current { get; private set; } = LossRecord.Empty;

    /// <summary>Reads the record again, because resuming the experiment deletes it.</summary>
    public async Task Reload()
    {
        while (!_access.IsCompleted)
            await Task.WhenAny(_access);
        _access = ReadRecord();
        await _access;
    }

    /// <summary>Stores a value unless it is already stored. After a failure, the next call tries again.</summary>
    public async Task Save(LossRecord next)
    {
        Current = next;
        while (!_access.IsCompleted)
            await Task.WhenAny(_access);
        if (Current == _stored)
            return;
        _access = WriteRecord(Current);
        await _access;
    }

    /// <summary>Like <see cref="Save"/>, but ignores a failure, which can only miscount one crash.</summary>
    public async Task TrySave(LossRecord next)
    {
        var saving = Save(next);
        saving.Ignore();
        await Task.WhenAny(saving);
    }

    private async Task ReadRecord()
    {
        _stored = await Task.Run(() => store.ReadLosses(id));
        Current = _stored;
    }

    private async Task WriteRecord(LossRecord record)
    {
        await Task.Run(() =>
        {
            // The records of an inactive experiment may have been removed.
            if (store.ReadStatusOrDeleted(id).IsActive)
                store.SetLosses(id, record);
        });
        _stored = record;
    }
}
