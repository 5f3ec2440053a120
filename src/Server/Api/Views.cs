namespace Starling.Server.Api;

/// <summary>An experiment in JSON.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Name">Its name.</param>
/// <param name="State">queued, running, complete, cancelled, diverged or failed.</param>
/// <param name="Algorithm">Name of the algorithm.</param>
/// <param name="Clients">Number of clients or nodes.</param>
/// <param name="Parameters">Number of parameters.</param>
/// <param name="RoundsDone">Finished rounds.</param>
/// <param name="Rounds">Total number of rounds.</param>
/// <param name="Message">Why it failed or waits, or a warning about its result; else empty.</param>
/// <param name="FinalHash">SHA-256 of the final parameters, or null before the end.</param>
/// <param name="SubmittedAt">When it was submitted.</param>
/// <param name="MixedKernels">Whether clients or silos with different kernel signatures took part.</param>
/// <param name="Notes">How the data were read where that is a choice; a sentence each.</param>
/// <param name="Submitter">The name of the token that submitted it, or null.</param>
/// <param name="Silos">The silos of a cluster on which it is running.</param>
internal sealed record ExperimentView(
    string Id, string Name, string State, string Algorithm, int Clients, long Parameters, int RoundsDone, int Rounds, string Message,
    string? FinalHash, DateTimeOffset SubmittedAt, bool MixedKernels, IReadOnlyList<string> Notes, string? Submitter,
    IReadOnlyList<string> Silos)
{
    public static ExperimentView From(ExperimentInfo info)
    {
        var (submission, status) = (info.Submission, info.Status);
        return new(
            info.Id, submission.Name, status.State, submission.Algorithm, submission.Clients, submission.Parameters,
            info.RoundsDone, submission.Rounds, status.Message, status.FinalHash, submission.SubmittedAt, info.MixedKernels,
            submission.Notes, submission.Submitter, info.Silos);
    }
}

/// <summary>A round in JSON: its record, and who was left out.</summary>
internal sealed record RoundView : RoundRecord
{
    public RoundView(RoundSummary commit)
        : base(commit.Record) => Dropped = commit.Dropped;

    /// <summary>Who was left out, and why.</summary>
    [JsonPropertyOrder(1)]
    public IReadOnlyList<DroppedClient> Dropped { get; }
}
