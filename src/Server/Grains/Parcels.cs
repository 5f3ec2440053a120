using System.Diagnostics.CodeAnalysis;

namespace Starling.Server.Grains;

/// <summary>
/// Contents that are too large for a message between silos. The message carries a <see cref="Parcel"/> in their place, and its receiver
/// fetches them piece by piece, so that other messages, and the probes by which silos know that they are alive, pass in between.
/// </summary>
/// <param name="piece">Bytes that go within a message, or are fetched at a time.</param>
internal sealed class Parcels(IGrainFactory grains, ClusterView cluster, TimeProvider time, int piece = Parcels.PieceBytes) : IDisposable
{
    /// <summary>
    /// Orleans' own limit for a message, which silos of earlier versions have. They cannot fetch parcels: while there is one, all that it
    /// can receive goes within messages.
    /// </summary>
    public const int MostInMessage = 100 << 20;

    /// <summary>Bytes of a whole message: who takes part in a round, and so on, comes on top of its content.</summary>
    public const int MostWithContent = 2 * MostInMessage;

    // At 1 Gbit/s, such a piece takes 30 ms.
    private const int PieceBytes = 4 << 20;

    // A parcel that nobody asks for in this time is given up, unless somebody else still holds its content.
    private static readonly TimeSpan _patience = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<long, Offered> _offered = [];
    private readonly ConcurrentDictionary<Parcel, Task<WireBuffer>> _coming = [];
    private ITimer? _timer;
    private long _last;

    /// <summary>Holds a content for those who will receive the message about it.</summary>
    public Parcel Offer(Payload content)
    {
        LazyInitializer.EnsureInitialized(ref _timer, () => time.CreateTimer(_ => GiveUp(), null, _patience, _patience));
        var parcel = content.Parcel ?? new(cluster.Here, Interlocked.Increment(ref _last), content.Length, HasPieces: true);
        _offered[parcel.Number] = new(new(content), content, time.GetTimestamp());
        return parcel;
    }

    /// <summary>Whether so many bytes have to go as a parcel.</summary>
    /// <exception cref="OrleansException">They have, and a silo of an earlier version is there.</exception>
    public bool IsTooMuch(long bytes)
    {
        if (bytes <= piece)
            return false;
        if (cluster.AllKnow(typeof(IParcelGrain)))
            return true;
        return bytes <= MostInMessage
            ? false
            : throw new OrleansException($"A silo of an earlier version cannot receive {bytes / 1e6:0} MB; upgrade it.");
    }

    /// <summary>A round's message, if all silos can receive it.</summary>
    /// <exception cref="OrleansException">A silo of an earlier version cannot.</exception>
    public BroadcastMessage? Sendable(BroadcastMessage? message)
    {
        _ = IsTooMuch(Payload.LengthOf(message?.Payloads));
        return message;
    }

    /// <summary>The next bytes of a parcel of this silo.</summary>
    /// <exception cref="OrleansException">It was given up; who needs it asks for a new one.</exception>
    public ParcelPiece Read(long number, int offset)
    {
        if (!_offered.TryGetValue(number, out var offered) || !offered.Content.TryGetTarget(out var content))
            throw new OrleansException("The silo does not hold this content any more.");
        var length = Math.Min(piece, content.Length - offset);

        // Whoever sent it may have let it go; of those who fetch it, the first to have all of it does so here.
        var isLast = offset + length == content.Length;
        _offered[number] = offered with { Held = isLast ? null : content, Touched = time.GetTimestamp() };
        return new(content.Buffer, offset, length);
    }

    /// <summary>Fetches a content, unless it is here.</summary>
    /// <exception cref="OrleansException">The other silo does not respond, or does not hold it any more.</exception>
    public async Task Open(Payload? content)
    {
        if (content is null or { IsHere: true })
            return;

        // Blocks and clients of this silo get the same broadcast at once.
        var parcel = content.Parcel!;
        var coming = _coming.GetOrAdd(parcel, static (parcel, self) => Task.Run(() => self.Fetch(parcel)), this);
        try
        {
            content.Arrive(await coming);
        }
        finally
        {
            _coming.TryRemove(new(parcel, coming));
        }
    }

    /// <summary>Fetches contents one after another, so that no more than one is under way.</summary>
    public async Task Open(IEnumerable<Payload?> contents)
    {
        foreach (var content in contents)
            await Open(content);
    }

    public void Dispose() => _timer?.Dispose();

    private async Task<WireBuffer> Fetch(Parcel parcel)
    {
        if (parcel.Silo == cluster.Here && _offered.TryGetValue(parcel.Number, out var own) && own.Content.TryGetTarget(out var content))
            return content.Buffer;
        var (from, whole) = (grains.GetGrain<IParcelGrain>(parcel.Silo), default(WireBuffer));
        for (var offset = 0; offset < parcel.Length;)
        {
            var next = parcel.HasPieces
                ? (await from.ReadPiece(parcel.Number, offset)).Buffer
                : WireBuffer.Of(await from.Read(parcel.Number, offset));
            if (next.Length == 0 || next.Length > parcel.Length - offset)
                throw new OrleansException($"{parcel}: a piece at byte {offset} has {next.Length} bytes.");
            if (next.Length == parcel.Length)
                return next;
            next.Bytes.CopyTo((whole ??= new(parcel.Length)).Bytes[offset..]);
            offset += next.Length;
            next.Recycle();
        }

        return whole ?? new(0);
    }

    private void GiveUp()
    {
        foreach (var (number, offered) in _offered)
        {
            if (!offered.Content.TryGetTarget(out _))
                _offered.TryRemove(number, out _);
            else if (offered.Held is not null && time.GetElapsedTime(offered.Touched) > _patience)
                _offered.TryUpdate(number, offered with { Held = null }, offered);
        }
    }

    /// <param name="Held">The content while nobody has fetched it.</param>
    private sealed record Offered(WeakReference<Payload> Content, Payload? Held, long Touched);
}

/// <summary>A content that another silo holds until it is fetched.</summary>
/// <param name="Silo">That silo's address.</param>
/// <param name="Number">Its number there.</param>
/// <param name="Length">Length in bytes.</param>
/// <param name="HasPieces">Whether that silo knows <see cref="IParcelGrain.ReadPiece"/>.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.Parcel")]
internal sealed record Parcel(
    [property: Id(0)] string Silo, [property: Id(1)] long Number, [property: Id(2)] int Length, [property: Id(3)] bool HasPieces)
{
    /// <summary>
    /// How long a call may take whose receiver fetches parcels before it answers: 2 GB at 10 Mbit/s. A dead silo ends it at once.
    /// </summary>
    public const string Timeout = "00:30:00";
}

/// <summary>What the serializer calls for contents on their way to another silo.</summary>
[SuppressMessage("Performance", "CA1822", Justification = "Generated serializers call all of them on an instance.")]
internal sealed class ParcelHooks(Parcels parcels)
{
    public void OnSerializing(Payload content) => content.Leave(parcels);

    public void OnSerializing(PartialSum sum) => sum.Leave(parcels);

    public void OnSerialized(object value)
    {
    }

    public void OnDeserializing(object value)
    {
    }

    public void OnDeserialized(object value)
    {
    }
}

[SiloPlacement]
[Reentrant]
internal sealed class ParcelGrain(Parcels parcels) : Grain, IParcelGrain
{
    public Task<byte[]> Read(long number, int offset) => Task.Run(() => parcels.Read(number, offset).Bytes.ToArray());

    public Task<ParcelPiece> ReadPiece(long number, int offset) => Task.FromResult(parcels.Read(number, offset));
}

/// <summary>The parcels that a silo holds for others. Key: the silo's address.</summary>
[Alias("starling.IParcelGrain")]
internal interface IParcelGrain : IGrainWithStringKey
{
    /// <summary>The next bytes of a parcel, for another silo.</summary>
    /// <exception cref="OrleansException">The silo does not hold it any more.</exception>
    [Alias("ReadPiece")]
    Task<ParcelPiece> ReadPiece(long number, int offset);

    /// <summary>The same in an array, which silos of earlier versions ask for and answer with.</summary>
    [Alias("Read")]
    Task<byte[]> Read(long number, int offset);
}
