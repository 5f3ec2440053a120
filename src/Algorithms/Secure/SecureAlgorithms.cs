namespace Starling.Algorithms.Secure;

/// <summary>Which algorithms can do with the sum of a round's updates alone.</summary>
internal static class SecureAlgorithms
{
    private const string ShortUpload = "it compresses updates, but secure aggregation needs dense ones";

    /// <summary>Why an algorithm cannot, as part of a sentence; null where it can, as far as its entry tells.</summary>
    public static string? ReasonAgainst(AlgorithmEntry entry) => entry switch
    {
        { Kind: AlgorithmKind.Gossip } => "it is decentralised, so there is no server to hide updates from",
        { NeedsSingleUploads: true } => "it applies updates one at a time",
        { HidesClients: true } => "its server clips each individual update",
        { Compression: CompressionUse.Own } => ShortUpload,
        _ when Is<SignSgd>(entry) || Is<OneBitAdam>(entry) => ShortUpload,
        _ when Is<FlexLora>(entry) => "it sends small adapters, but secure aggregation would need their much larger products",
        _ when Is<GradientCoding>(entry) || Is<SequentialCoding>(entry) => "its server decodes individual updates",
        _ when Is<FZooS>(entry) => "it also aggregates feature weights, which have no known range",
        _ when Is<DualAveraging>(entry) =>
            "its learning rate depends on small differences between sums of norms, which quantization destroys",
        _ => null,
    };

    /// <summary>Whether an update is multiplied by the number of its client's samples.</summary>
    /// <param name="entry">The algorithm.</param>
    /// <param name="weighting">Its option <c>weighting</c>; null where it has none.</param>
    public static bool WeighsBySamples(AlgorithmEntry entry, string? weighting) => weighting == "samples" || Is<FedPca>(entry);

    private static bool Is<T>(AlgorithmEntry entry) => entry.Implementation == typeof(T);
}
