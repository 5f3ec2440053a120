namespace Starling.Server.Tests;

/// <summary>Submissions that tests put into a server's store without calling its API.</summary>
internal static class TestSubmission
{
    public static Submission Create(string yaml, Experiment experiment)
    {
        var submission = new Submission(yaml, experiment.Name, experiment.Rounds, DateTimeOffset.UnixEpoch, [])
        {
            Version = Submission.NewestVersion,
            Release = BuildIdentity.Version,
        };

        // Without a resolved file, the experiment counts as one that lacks its corrections and keeps the earlier defaults.
        var needsResolvedFile = experiment.Compression.Up.ErrorFeedback || experiment.Schedule is { Staleness.Kind: not "none" }
            || DefaultChange.All.Any(change => !change.IsSilent && change.Matters(experiment));
        try
        {
            return needsResolvedFile ? submission with { Resolved = ExperimentSetup.Load(experiment).File.Text } : submission;
        }
        catch (InputException)
        {
            // Some experiments are meant to fail on the silo.
            return submission;
        }
    }
}
