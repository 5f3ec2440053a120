using Starling.Experiments.Yaml;

namespace Starling.Server.Silos;

/// <summary>Reads the resolved file of a submission, without the choices of the machine that accepted it.</summary>
internal static class SubmittedExperiment
{
    /// <param name="home">The directory that contains its <c>inputs</c>.</param>
    /// <exception cref="InputException">The catalogue lacks one of its components.</exception>
    public static Experiment Parse(Submission submission, string home, Catalogue catalogue)
    {
        var resolved = ExperimentFile.ParseStored(submission.Resolved, home, submission.Start, catalogue);
        var requested = ExperimentFile.ParseUnchecked(submission.Text);

        // Only the submitted text tells whether the user has set these keys, or that machine.
        return resolved with
        {
            Parallelism = IsSet(requested, "parallelism") ? resolved.Parallelism : null,
            Device = IsSet(requested, "device") ? resolved.Device : "auto",
            MaxMemory = IsSet(requested, "max_memory") ? resolved.MaxMemory : null,
        };
    }

    /// <summary>Returns the ε for which the noise in the resolved file was calibrated, or null.</summary>
    public static double? FindTargetEpsilon(Submission submission)
    {
        var requested = ExperimentFile.ParseUnchecked(submission.Text);
        Node?[] places = [requested.Find("algorithm", "target_epsilon"), requested.Find("local", "privacy", "target_epsilon")];
        foreach (var place in places.OfType<ScalarNode>())
        {
            if (double.TryParse(place.Text, CultureInfo.InvariantCulture, out var epsilon))
                return epsilon;
        }

        return null;
    }

    private static bool IsSet(MapNode file, string key) => file.Find(key) is ScalarNode { IsNull: false, Text: not "auto" };
}
