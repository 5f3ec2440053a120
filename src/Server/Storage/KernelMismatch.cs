namespace Starling.Server.Storage;

/// <summary>
/// Records that a silo loaded an experiment with another kernel signature than that of its submission. The record is written before that
/// silo computes anything. It holds the first such signature, in UTF-8.
/// </summary>
internal static class KernelMismatch
{
    /// <summary>Compares the signature of an experiment on one device with the submitted one, if that is known.</summary>
    public static void CompareKernels(this ExperimentStore store, string id, Submission submission, RunSetup setup)
    {
        var signature = setup.Kernels.ToString();
        if (submission.Kernels is { } submitted && submitted != signature)
            store.Records.Add(new(id, Table.OtherKernels), Encoding.UTF8.GetBytes(signature));
    }

    /// <summary>Returns whether any silo has recorded a mismatch.</summary>
    public static bool HasOtherKernels(this ExperimentStore store, string id) => store.Records.Rounds(id, Table.OtherKernels).Count > 0;

    /// <summary>Explains a recorded mismatch to the user, or returns null if there is none.</summary>
    /// <exception cref="StorageException">The record is damaged.</exception>
    public static string? DescribeOtherKernels(this ExperimentStore store, string id, Submission submission)
    {
        if (store.Records.Read(new(id, Table.OtherKernels)) is not { } record)
            return null;
        return $"The experiment was submitted with the kernel signature '{submission.Kernels}', but a silo loaded it with "
            + $"'{Encoding.UTF8.GetString(record.Bytes)}'. For bit-identical results, give all silos the same libraries and devices.";
    }
}
