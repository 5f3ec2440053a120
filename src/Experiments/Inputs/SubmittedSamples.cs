namespace Starling.Experiments.Inputs;

/// <summary>Compares the TorchSharp datasets of a submitter and a server. No file is attached for them, so each reads its own.</summary>
internal static class SubmittedSamples
{
    /// <summary>Returns the value that <c>data.sha256</c> will have, or null for another source.</summary>
    /// <exception cref="InputException">The samples cannot be read.</exception>
    public static string? ComputeHash(Experiment experiment) =>
        experiment.Catalogue.Sources.Named(experiment.Data.Source).HasTorchDataset
            ? PartitionedDataLoader.ComputeHash(PartitionedDataLoader.Read(experiment))
            : null;

    /// <summary>Checks the samples of a server.</summary>
    /// <param name="submitted">The submitter's hash, or empty if it has sent none.</param>
    /// <exception cref="InputException">They differ.</exception>
    public static void Check(Experiment experiment, string submitted)
    {
        if (submitted == "" || ComputeHash(experiment) == submitted)
            return;
        throw new InputException(
            $"data.source: the server's samples of {experiment.Data.Source} differ from the submitter's; give the server the same data "
            + "and code, and restart it, because it reads a dataset only once.");
    }
}
