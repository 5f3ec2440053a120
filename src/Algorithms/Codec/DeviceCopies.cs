namespace Starling.Algorithms.Codec;

/// <summary>
/// Keeps the decoded vectors of one round's broadcasts on their devices, so that only the first client decodes and uploads them. Each
/// client gets a copy of its own. Thread-safe.
/// </summary>
internal sealed class DeviceCopies
{
    private readonly Lock _lock = new();
    private readonly List<(Place Place, VectorStorage Values)> _kept = [];
    private int _round;

    /// <summary>Frees the vectors of any other round. With an asynchronous schedule, many rounds are open at once.</summary>
    public void BeginRound(int round)
    {
        lock (_lock)
        {
            if (round != _round)
                Free(_ => true);
            _round = round;
        }
    }

    /// <summary>Returns a copy of a vector that has been decoded for the device of <paramref name="like"/>, or null.</summary>
    public Vector? TryCopy(WireBuffer buffer, int offset, IEncoding encoding, Vector like)
    {
        var place = Place.Of(buffer, offset, encoding, like);
        lock (_lock)
        {
            if (_kept.Find(kept => kept.Place == place).Values is not { } values)
                return null;
            var copy = like.Empty();
            copy.Storage.Copy(values);
            return copy;
        }
    }

    /// <summary>Keeps a copy of a vector that has just been decoded, if it is on a device.</summary>
    public void Keep(WireBuffer buffer, int offset, IEncoding encoding, Vector decoded)
    {
        var place = Place.Of(buffer, offset, encoding, decoded);
        lock (_lock)
        {
            if (place.Device is null || _kept.Exists(kept => kept.Place == place))
                return;
            var values = decoded.Storage.Allocate(decoded.Length);
            values.Copy(decoded.Storage);
            _kept.Add((place, values));
        }
    }

    /// <summary>Frees the vectors of a buffer.</summary>
    public void Forget(WireBuffer buffer)
    {
        lock (_lock)
            Free(place => place.Buffer == buffer);
    }

    private void Free(Predicate<Place> condition)
    {
        foreach (var (_, values) in _kept.Where(kept => condition(kept.Place)))
            values.Recycle();
        _kept.RemoveAll(kept => condition(kept.Place));
    }

    private sealed record Place(WireBuffer Buffer, int Offset, Type Encoding, int Length, object? Device)
    {
        public static Place Of(WireBuffer buffer, int offset, IEncoding encoding, Vector like) =>
            new(buffer, offset, encoding.GetType(), like.Length, like.Storage.Device);
    }
}
