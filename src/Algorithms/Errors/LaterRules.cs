namespace Starling.Algorithms.Errors;

/// <summary>
/// Refusals that came after experiments had been stored. A new experiment is refused; a stored one goes on as it began, and says what is
/// wrong with it.
/// </summary>
internal sealed class LaterRules
{
    private readonly List<string> _notes = [];

    private LaterRules(bool isStored) => IsStored = isStored;

    /// <summary>For new experiments.</summary>
    public static LaterRules OfNew { get; } = new(isStored: false);

    /// <summary>Like <see cref="OfNew"/>, but files are read as <see cref="ReadsAsBefore"/> describes.</summary>
    public static LaterRules OfPreviousReading { get; } = new(isStored: false) { ReadsAsBefore = true };

    /// <summary>
    /// Whether features are rounded to float32 before they are normalised, and Parquet durations and legacy times count as numbers.
    /// A task's NumPy scalars are then hashed as NumPy 2 prints them.
    /// </summary>
    public bool ReadsAsBefore { get; private init; }

    /// <summary>Whether the experiment is a stored one, whose files are read as they were when it began.</summary>
    public bool IsStored { get; }

    /// <summary>Whether the experiment is read like a new one, but continues a study of format 1 to 3 and keeps its rules.</summary>
    public bool IsOfEarlierStudy { get; private init; }

    /// <summary>Whether <see cref="Reject"/> throws. Otherwise it adds a note.</summary>
    public bool AreEnforced => !IsStored && !IsOfEarlierStudy;

    /// <summary>What is wrong with the stored experiment, a sentence each.</summary>
    public IReadOnlyList<string> Notes
    {
        get
        {
            lock (_notes)
                return [.. _notes];
        }
    }

    /// <summary>For one stored experiment.</summary>
    public static LaterRules OfStored() => new(isStored: true) { ReadsAsBefore = true };

    /// <summary>For one experiment of a study of format 1 to 3.</summary>
    public static LaterRules OfEarlierStudy() => new(isStored: false) { IsOfEarlierStudy = true };

    /// <summary>Refuses a new experiment, and keeps a note for a stored one.</summary>
    /// <param name="fault">What is wrong, with its key or file, and the remedy.</param>
    /// <exception cref="InputException">The experiment is new.</exception>
    public void Reject(string fault)
    {
        if (AreEnforced)
            throw new InputException(fault);
        var note = $"A new run would be rejected: {fault}";
        lock (_notes)
        {
            if (!_notes.Contains(note))
                _notes.Add(note);
        }
    }
}
