namespace Starling.Runs.Reuse;

/// <summary>What a study does to obtain one of its runs.</summary>
internal enum RunAction
{
    /// <summary>The run has ended, and its inputs are unchanged.</summary>
    Keep,

    /// <summary>The run has started, perhaps in another process.</summary>
    Resume,

    /// <summary>The run continues from the final checkpoint of one with fewer rounds.</summary>
    Extend,

    /// <summary>The run starts with round 1.</summary>
    Train,

    /// <summary>Earlier work can be reused if the remaining tuning runs lead to the same choice.</summary>
    AwaitTuning,
}

/// <summary>What one run of a study needs, and why.</summary>
/// <param name="Stored">The run that is kept, resumed or extended, and otherwise null.</param>
internal sealed record RunNeed(RunAction Action, StoredRun? Stored = null)
{
    /// <summary>The directory of a run that is kept, and otherwise null.</summary>
    public string? Kept => Action == RunAction.Keep ? Stored!.Folder.Path : null;

    /// <summary>Why an earlier run is replaced, such as "mine.py changed". It is empty for a new run.</summary>
    public IReadOnlyList<string> Reasons { get; init; } = [];

    /// <summary>What the user should know about the stored run, or null.</summary>
    public string? Note { get; init; }

    /// <summary>The name of its arm.</summary>
    public string Arm { get; init; } = "";

    /// <summary>The name of its arm with the values of the varied keys, such as "fedavg (alpha 0.1)".</summary>
    public string Cell { get; init; } = "";
}
