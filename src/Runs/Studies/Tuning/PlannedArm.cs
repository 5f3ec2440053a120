namespace Starling.Runs.Studies.Tuning;

/// <summary>An experiment that is run with several seeds.</summary>
/// <param name="Name">Its name in the table.</param>
/// <param name="File">Name of its file.</param>
/// <param name="Candidates">The hyperparameter candidates, of which the best is chosen first. A single candidate means no tuning.</param>
internal sealed record PlannedArm(string Name, string File, IReadOnlyList<Candidate> Candidates)
{
    /// <summary>The experiment of the first candidate.</summary>
    public Experiment Experiment => Candidates[0].Experiment;

    /// <summary>The values of the varied keys.</summary>
    public Setting Setting { get; init; } = Setting.None;

    /// <inheritdoc cref="Arm.UnusedKeys"/>
    public IReadOnlyList<string> UnusedKeys { get; init; } = [];

    /// <summary>The part of <see cref="Setting"/> that applies to it.</summary>
    public Setting OwnSetting => Setting.Without(UnusedKeys);

    /// <summary>The candidates that are different experiments.</summary>
    public IReadOnlyList<Candidate> Distinct { get; private init; } = Search.Distinct(Candidates);

    /// <summary>The number of seeds over which each candidate is averaged.</summary>
    public int TuningSeeds { get; init; } = 1;

    /// <inheritdoc cref="StudyArm.Shared"/>
    public IReadOnlyList<string> SharedKeys { get; init; } = [];

    /// <inheritdoc cref="StudyArm.HasEarlierTuning"/>
    public bool HasEarlierTuning { get; init; }

    /// <summary>The columns of its stored tuning runs, which further ones get too. Null if they are those of its experiments.</summary>
    public RequestedColumns? TrialColumns { get; init; }

    /// <summary>The number of its tuning runs.</summary>
    public int Trials => Distinct.Count > 1 ? Distinct.Count * TuningSeeds : 0;

    /// <summary>The experiment as its file has it, without any tuned value; null if nothing is tuned, or if that is not valid.</summary>
    public Experiment? Untuned { get; init; }

    /// <summary>Returns the arm with the same change in all its experiments.</summary>
    public PlannedArm Select(Func<Experiment, Experiment> change)
    {
        Candidate[] changed = [.. Candidates.Select(one => one with { Experiment = change(one.Experiment) })];
        return this with { Candidates = changed, Distinct = Search.Distinct(changed), Untuned = Untuned is null ? null : change(Untuned) };
    }

    /// <summary>Returns the arm with further candidates, which differ from all others.</summary>
    public PlannedArm AddCandidates(IReadOnlyList<Candidate> added) =>
        this with { Candidates = [.. Candidates, .. added], Distinct = [.. Distinct, .. added] };
}
