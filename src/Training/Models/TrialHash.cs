namespace Starling.Training.Models;

/// <summary>What a TorchSharp module computed in its trial. It reveals settings that are neither in its code nor in its options.</summary>
/// <param name="Conditions">A hash of what else decides the result: the seed, the samples, the kernels and the processor.</param>
/// <param name="Sha256">The hash of its outputs, losses, gradients and buffers.</param>
internal sealed record TrialHash(string Conditions, string Sha256)
{
    /// <summary>Whether both results exist, and were computed under the same conditions.</summary>
    public static bool AreComparable(TrialHash? one, TrialHash? other) => one is not null && one.Conditions == other?.Conditions;

    /// <summary>Whether two results prove that their modules differ.</summary>
    public static bool Differ(TrialHash? one, TrialHash? other) => AreComparable(one, other) && one != other;
}
