namespace Starling.Algorithms.Codec;

/// <summary>Remembers what the numbers that several storages share do to a fingerprint. Thread-safe.</summary>
internal sealed class FingerprintCache
{
    private static readonly ConditionalWeakTable<object, FingerprintCache> _caches = [];

    private readonly Lock _lock = new();
    private readonly Fingerprint _before = new();
    private readonly Fingerprint _after = new();
    private bool _isFilled;

    /// <summary>Appends a storage's numbers to a fingerprint. Shared ones are read only once for states that begin alike.</summary>
    public static void Append(FlatStorage storage, Fingerprint fingerprint)
    {
        var bytes = MemoryMarshal.AsBytes(storage.Values);
        if (storage.SharingKey is { } key)
            _caches.GetValue(key, _ => new()).AppendShared(bytes, fingerprint);
        else
            fingerprint.Append(bytes);
    }

    private void AppendShared(ReadOnlySpan<byte> bytes, Fingerprint fingerprint)
    {
        lock (_lock)
        {
            if (!_isFilled || !_before.HasStateOf(fingerprint))
            {
                _before.CopyFrom(fingerprint);
                _after.CopyFrom(fingerprint);
                _after.Append(bytes);
                _isFilled = true;
            }

            fingerprint.CopyFrom(_after);
        }
    }
}
