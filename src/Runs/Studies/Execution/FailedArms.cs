using System.Collections.Concurrent;

namespace Starling.Runs.Studies.Execution;

/// <summary>The arms of a study of which a run has failed on the server. Thread-safe.</summary>
internal sealed class FailedArms
{
    private const string Remedy = "Fix the cause, and run the same command again.";

    private readonly ConcurrentDictionary<string, string> _reasons = new();

    public void Add(string arm, string reason) => _reasons[arm] = reason;

    public bool Contains(string arm) => _reasons.ContainsKey(arm);

    /// <param name="folder">The directory of the runs.</param>
    /// <exception cref="StarlingException">There is such an arm. The inner exception has the server's reasons, for programs.</exception>
    public void ThrowIfAny(string folder, bool isTuning)
    {
        if (_reasons.IsEmpty)
            return;
        var failed = string.Join(", ", _reasons.Keys.Order(StringComparer.Ordinal));
        var reasons = new StarlingException(string.Join(Environment.NewLine, _reasons.Values.Distinct()));
        if (isTuning)
            throw new StarlingException($"Tuning has failed for {failed} on the server. {Remedy}", reasons);
        throw new StarlingException(
            $"The study has no table, because {failed} failed on the server. Finished runs are kept in {folder}; for their results, "
            + $"pass the other arms' subdirectories to `starling compare`. {Remedy}",
            reasons);
    }
}
