using System.Security.Cryptography;

namespace Starling.Joining;

/// <summary>The result of an order, stored so that a repeated order gets the same reply without being computed again.</summary>
/// <param name="Fingerprint"><see cref="RequestFingerprint"/> of the order, 32 bytes.</param>
/// <param name="State">The client's encoded state after the work; empty if the algorithm keeps none.</param>
/// <param name="Message">The message of the reply; may be empty. With secure sums: the integers, which leave only with masks.</param>
/// <param name="Digest">Fingerprint of the state; empty if the reply needs none. With secure sums: that of the round's broadcast.</param>
/// <param name="Steps">Number of gradient steps made.</param>
internal sealed record KeptStep(byte[] Fingerprint, byte[] State, byte[] Message, byte[] Digest, int Steps)
{
    private static readonly SealedFormat _format = new("starling-step-1\n", hashAt: 16);

    /// <summary>The file's bytes: head, lengths of state, message and digest, number of steps, then the four parts.</summary>
    public byte[] Encode()
    {
        ReadOnlySpan<int> numbers = [State.Length, Message.Length, Digest.Length, Steps];
        byte[] bytes = [.. new byte[_format.HeadBytes], .. MemoryMarshal.AsBytes(numbers), .. Fingerprint, .. State, .. Message, .. Digest];
        _format.Head(bytes.AsSpan(_format.HeadBytes)).CopyTo(bytes, 0);
        return bytes;
    }

    /// <summary>Whether the bytes are a step of a newer version.</summary>
    public static bool IsNewer(byte[] bytes) => _format.IsNewer(bytes);

    /// <summary>Reads a step; null if the bytes are not what <see cref="Encode"/> gave.</summary>
    public static KeptStep? Decode(byte[] bytes)
    {
        var head = _format.HeadBytes;
        if (bytes.Length < head || _format.Check(bytes.AsSpan(0, head), bytes.AsSpan(head)) is not null)
            return null;
        using var from = new BinaryReader(new MemoryStream(bytes) { Position = head });
        var (state, message, digest, steps) = (from.ReadInt32(), from.ReadInt32(), from.ReadInt32(), from.ReadInt32());
        return new(from.ReadBytes(SHA256.HashSizeInBytes), from.ReadBytes(state), from.ReadBytes(message), from.ReadBytes(digest), steps);
    }
}
