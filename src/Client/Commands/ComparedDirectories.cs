namespace Starling.Client.Commands;

/// <summary>The arguments of <c>compare</c>, each of which is a run or a study.</summary>
internal sealed class ComparedDirectories
{
    private readonly List<StudyFile> _studies = [];
    private readonly List<StudyRun> _studiedRuns = [];

    /// <exception cref="InputException">A study cannot be read.</exception>
    public ComparedDirectories(string[] paths)
    {
        Paths = paths;
        foreach (var path in paths)
        {
            if (StudyFile.Read(path) is { } study)
                AddStudy(study, Path.GetFullPath(path));
            else
                Runs.AddRange(RunFolder.ExpandDirectory(path));
        }

        Warnings.InsertRange(0, ReleaseRisk.Describe(Runs));
    }

    public string[] Paths { get; }

    /// <summary>The run directories. A study stands for the runs of its table.</summary>
    public List<string> Runs { get; } = [];

    /// <summary>What the tables do not say about the inputs and the age of their runs.</summary>
    public List<string> Warnings { get; } = [];

    public bool AreStudies => _studies.Count == Paths.Length;

    /// <summary>The study, if it is the only argument.</summary>
    public StudyFile? OnlyStudy => Paths.Length == 1 ? _studies.FirstOrDefault() : null;

    private bool AreSeveralStudies => AreStudies && Paths.Length > 1;

    /// <summary>Returns the metric that several studies all selected, or null if there is none or it is the default.</summary>
    public string? FindSharedMeasure()
    {
        if (!AreSeveralStudies || _studies.Select(study => study.Measure).Distinct().ToArray() is not [var shared])
            return null;
        return shared == ScoredMeasure.Choose(_studiedRuns)?.Name ? null : shared;
    }

    /// <summary>Returns the keys that several studies all vary, or none if they vary different ones.</summary>
    public string[] ListSharedKeys()
    {
        if (!AreSeveralStudies || _studies[0].Varied is not { } keys)
            return [];
        if (!_studies.TrueForAll(study => keys.ToHashSet().SetEquals(study.Varied ?? [])))
            return [];

        // `compare --vary` rejects a key that has only one value.
        return [.. keys.Where(key => _studies.SelectMany(study => study.Arms).DistinctBy(arm => arm.Setting![key]).Count() > 1)];
    }

    private void AddStudy(StudyFile study, string folder)
    {
        if (study.FindFinishedPart() is { } finished)
        {
            Warnings.Add($"{folder}: these results lack the seeds or arms that were added last; repeat the study's command.");
            study = finished;
        }

        var arms = study.ReadArms(folder);
        StudyRun[] runs = [.. arms.SelectMany(arm => arm.Runs).DistinctBy(run => run.Folder)];
        _studies.Add(study);
        _studiedRuns.AddRange(runs);
        Runs.AddRange(runs.Select(run => run.Folder));
        Warnings.AddRange(InputWarnings.Collect(arms));
    }
}
