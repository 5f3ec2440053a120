namespace Starling.Rounds.Journal;

/// <summary>What a run keeps of each round in a file beside its checkpoint, and packs into a file of its own at the end.</summary>
internal interface IGrowingFile : IDisposable
{
    /// <summary>Adds a round.</summary>
    /// <param name="round">Its number, from 1.</param>
    /// <param name="outcome">What it did.</param>
    /// <param name="rounds">The state after it.</param>
    /// <param name="details">Its row of <see cref="EvaluationFile"/>, or null.</param>
    void Append(int round, RoundOutcome outcome, RoundEngine rounds, double[]? details);

    /// <summary>Brings all rounds to the disk. Other files may do the same on other threads.</summary>
    void Flush();

    /// <summary>Writes the file of a complete run.</summary>
    /// <param name="folder">The run directory.</param>
    /// <param name="records">All rounds.</param>
    void Pack(RunFolder folder, IReadOnlyList<RoundRecord> records);

    /// <summary>Writes what the pictures of a run that goes on need of it.</summary>
    /// <param name="to">Another folder than the run's.</param>
    /// <param name="records">The rounds so far.</param>
    void PackInterim(RunFolder to, IReadOnlyList<RoundRecord> records)
    {
    }
}

/// <summary>A growing file whose rounds a server encodes and stores, and appends when the run is complete.</summary>
internal interface IEncodedOutput : IGrowingFile
{
    /// <summary>Adds an encoded round.</summary>
    void Append(ReadOnlySpan<byte> round);
}
