namespace Starling.Algorithms.Secure;

/// <summary>Which algorithms can do with the sum of a round's updates alone.</summary>
internal static class SecureAlgorithms
{
    private const string ShortUpload = "its point is a short upload, and a masked update is dense";

    /// <summary>Why an algorithm cannot, as part of a sentence; null where it can, as far as its entry tells.</summary>
    public static string? ReasonAgainst(AlgorithmEntry entry) => entry switch
    {
        { Kind: AlgorithmKind.Gossip } => "it has no server that could learn anything",
        { NeedsSingleUploads: true } => "it adds updates one by one",
        { HidesClients: true } => "its server clips each update",
        { Compression: CompressionUse.Own } => ShortUpload,
        _ when Is<SignSgd>(entry) || Is<OneBitAdam>(entry) => ShortUpload,
        _ when Is<FlexLora>(entry) => "its point is to send adapters, and the sum is one of their far larger products",
        _ when Is<GradientCoding>(entry) || Is<SequentialCoding>(entry) => "its server decodes single updates",
        _ when Is<FZooS>(entry) => "it also adds up the weights of features, which have no known range",
        _ when Is<DualAveraging>(entry) => "its rate follows from small differences of sums of norms, which rounding spoils",
        _ => null,
    };

    /// <summary>Whether an update is multiplied by the number of its client's samples.</summary>
    /// <param name="entry">The algorithm.</param>
    /// <param name="weighting">Its option <c>weighting</c>; null where it has none.</param>
    public static bool WeighsBySamples(AlgorithmEntry entry, string? weighting) => weighting == "samples" || Is<FedPca>(entry);

    private static bool Is<T>(AlgorithmEntry entry) => entry.Implementation == typeof(T);
}
