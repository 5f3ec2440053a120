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

        // Without a resolved file, the experiment counts as one that lacks its corrections. Other experiments are not loaded, because some are meant to fail there.
        var mayBeCorrected = experiment is { Attack: not null } or { Compression.Up.ErrorFeedback: true } or { Schedule.Staleness.Kind: not "none" };
        return mayBeCorrected ? submission with { Resolved = ExperimentSetup.Load(experiment).File.Text } : submission;
    }
}
