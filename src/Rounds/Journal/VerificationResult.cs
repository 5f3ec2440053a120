namespace Starling.Rounds.Journal;

/// <summary>The result of verifying a run.</summary>
/// <param name="SameKernels">Whether results were compared bit for bit. If not, training losses were compared within 0.1%.</param>
/// <param name="Agrees">Whether all compared values match.</param>
/// <param name="FirstDifference">The first round, 1-based, that differs, or null.</param>
/// <param name="FinalHash">SHA-256 of the recomputed final parameters.</param>
/// <param name="RecordedHash">SHA-256 of the final parameters as recorded.</param>
public sealed record VerificationResult(bool SameKernels, bool Agrees, int? FirstDifference, string FinalHash, string RecordedHash)
{
    /// <summary>Warnings about the experiment, one line each.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
