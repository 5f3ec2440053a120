namespace Starling.Experiments.Setup.Algorithm;

/// <summary>The warning that simulated differential privacy does not protect real clients. Every output takes it from here.</summary>
internal static class SeededNoise
{
    public const string Warning = "the privacy noise follows from the seed, so it protects nothing from the server or any client";

    /// <summary>Returns the warning, or null if the experiment has no external clients or no noise.</summary>
    public static string? Describe(Experiment experiment)
    {
        if (!experiment.HasExternalClients)
            return null;
        if (AlgorithmFacts.EntryOf(experiment).HidesClients)
            return Warning;
        return experiment.Local.Privacy is null ? null : $"{Warning}, except at sites whose --allow file has a privacy rule";
    }

    /// <summary>Returns the warning among the notes of a run, or null.</summary>
    public static string? Find(IEnumerable<string>? notes) =>
        notes?.FirstOrDefault(note => note.StartsWith(Warning, StringComparison.Ordinal));
}
