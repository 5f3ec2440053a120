namespace Starling.Algorithms.Secure.Protocol;

/// <summary>A client's two public keys of one attempt at a round.</summary>
/// <param name="Client">Client, 0-based.</param>
/// <param name="Keys">C ‖ S: with the first, shares are sealed; with the second, masks are agreed.</param>
internal sealed record KeyEntry(int Client, byte[] Keys)
{
    /// <summary>Length of both keys.</summary>
    public const int KeyBytes = 2 * Curve.PointBytes;

    /// <summary>Length of an entry: the client, then its keys.</summary>
    public const int Bytes = sizeof(int) + KeyBytes;

    public ReadOnlySpan<byte> Channel => Keys.AsSpan(0, Curve.PointBytes);

    public ReadOnlySpan<byte> Mask => Keys.AsSpan(Curve.PointBytes);

    /// <summary>Whether the keys are two different points of the curve.</summary>
    public bool IsSound => Keys.Length == KeyBytes && !Channel.SequenceEqual(Mask) && Curve.IsPoint(Channel) && Curve.IsPoint(Mask);

    public static byte[] Encode(IEnumerable<KeyEntry> entries) =>
        [.. entries.SelectMany(entry => (byte[])[.. Session.Words(entry.Client), .. entry.Keys])];

    /// <param name="bytes">A whole number of entries.</param>
    public static KeyEntry[] Decode(ReadOnlySpan<byte> bytes)
    {
        var entries = new KeyEntry[bytes.Length / Bytes];
        for (var i = 0; i < entries.Length; i++)
        {
            var entry = bytes.Slice(i * Bytes, Bytes);
            entries[i] = new(BinaryPrimitives.ReadInt32LittleEndian(entry), entry[sizeof(int)..].ToArray());
        }

        return entries;
    }

    /// <summary>The clients who have a key that stands twice among the entries.</summary>
    public static HashSet<int> Doubled(IEnumerable<KeyEntry> entries) =>
    [
        .. entries.SelectMany(entry => new[] { Convert.ToHexString(entry.Channel), Convert.ToHexString(entry.Mask) }
                .Select(key => (Key: key, entry.Client)))
            .GroupBy(owned => owned.Key, owned => owned.Client).Where(owners => owners.Count() > 1).SelectMany(owners => owners),
    ];
}
