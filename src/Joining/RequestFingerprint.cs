using System.Security.Cryptography;

namespace Starling.Joining;

/// <summary>SHA-256 of what an order's result depends on, beside data and experiment: equal fingerprints mean equal results.</summary>
internal static class RequestFingerprint
{
    /// <param name="before">Fingerprint of the previous step of the same round; empty at its beginning.</param>
    public static byte[] Compute(Order order, byte[] before)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(before);
        Add(hash, (uint)order.Kind, order.Round, order.Phase, order.StateRound, order.Follows);
        Add(hash, order.Stepwise ? 1u : 0, order.Delta ? 1u : 0, order.WantsModel ? 1u : 0, (uint)order.Inbox.Count);
        hash.AppendData((order.Message?.Sha256 ?? ByteString.Empty).Span);
        foreach (var inbound in order.Inbox)
        {
            Add(hash, inbound.From, BitConverter.SingleToUInt32Bits(inbound.Weight));
            hash.AppendData(inbound.Message.Sha256.Span);
        }

        return hash.GetHashAndReset();
    }

    private static void Add(IncrementalHash hash, params ReadOnlySpan<uint> numbers) => hash.AppendData(MemoryMarshal.AsBytes(numbers));
}
