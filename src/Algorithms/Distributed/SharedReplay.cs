namespace Starling.Algorithms.Distributed;

/// <summary>
/// Remembers the last step that a worker of 1-bit Adam has replayed in this process. A worker with the same state and message, bit for bit,
/// gets that result in shared memory, and any other computes its own. Thread-safe.
/// </summary>
internal sealed class SharedReplay
{
    private readonly Lock _lock = new();
    private Replayed? _last;

    /// <summary>Returns what <paramref name="replay"/> computes, which must depend only on the state, the message and the round.</summary>
    public AdamState Run(AdamState state, Packet message, int round, Func<AdamState> replay)
    {
        // Short vectors are not worth a lock, and those on a device cannot be compared cheaply.
        if (!Slices.Suit(state.X) || message.ReceivedBytes.IsEmpty)
            return replay();
        lock (_lock)
        {
            if (_last?.Matches(state, message, round) != true)
            {
                _last?.Recycle();
                _last = null;
                var next = new HeldState(replay());
                _last = new(round, CopyBytes(message), new(state), next);
            }

            return _last.After.Share();
        }
    }

    private static WireBuffer CopyBytes(Packet message)
    {
        var copy = new WireBuffer(message.Size);
        message.ReceivedBytes.CopyTo(copy.Bytes);
        return copy;
    }

    private sealed record Replayed(int Round, WireBuffer Message, HeldState Before, HeldState After)
    {
        public bool Matches(AdamState state, Packet message, int round) =>
            round == Round && message.ReceivedBytes.SequenceEqual(Message.Bytes) && Before.Matches(state);

        public void Recycle()
        {
            Message.Recycle();
            Before.Recycle();
            After.Recycle();
        }
    }

    // It holds storages, because vectors would be recycled with the scope of the worker that created them.
    private sealed class HeldState(AdamState state)
    {
        private readonly FlatStorage[] _vectors = Array.ConvertAll(ListStorages(state), storage => storage.Share());
        private readonly int _steps = state.Steps;

        public AdamState Share() => new(new(_vectors[0].Share()), new(_vectors[1].Share()), new(_vectors[2].Share()), _steps);

        public bool Matches(AdamState other) => other.Steps == _steps && _vectors.Zip(ListStorages(other), AreSame).All(isSame => isSame);

        public void Recycle() => Array.ForEach(_vectors, storage => storage.Recycle());

        private static FlatStorage[] ListStorages(AdamState state) =>
            [(FlatStorage)state.X.Storage, (FlatStorage)state.M.Storage, (FlatStorage)state.V.Storage];

        // From the second round on, the memory is usually the same.
        private static bool AreSame(FlatStorage a, FlatStorage b) =>
            a.Values == b.Values || MemoryMarshal.Cast<float, int>(a.Values).SequenceEqual(MemoryMarshal.Cast<float, int>(b.Values));
    }
}
