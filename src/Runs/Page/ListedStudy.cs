namespace Starling.Runs.Page;

/// <summary>A study as the dashboard lists it.</summary>
/// <param name="Id">Its directory, relative to that of the dashboard.</param>
/// <param name="Name">Its name in the menu.</param>
internal sealed record ListedStudy(string Id, string Name)
{
    /// <summary>The names of its arms, the baseline first.</summary>
    public IReadOnlyList<string> Arms { get; init; } = [];

    /// <summary>The keys that it varies.</summary>
    public IReadOnlyList<string> Varied { get; init; } = [];

    /// <summary>The metric that <c>--measure</c> selected, or null.</summary>
    public ListedMeasure? Measure { get; init; }

    /// <summary>The ids of the runs in its table, in the table's order. Empty until the study is complete.</summary>
    public IReadOnlyList<string> Runs { get; init; } = [];

    /// <summary>Why its study.json cannot be read, or empty.</summary>
    public string Message { get; init; } = "";

    /// <summary>The arm of each run that study.json lists, by the run's id.</summary>
    internal IReadOnlyDictionary<string, string> ArmsByRun { get; init; } = new Dictionary<string, string>();

    /// <summary>Gives one of its runs the name of its arm, and its setting.</summary>
    public ListedRun NameRun(ListedRun run)
    {
        var name = ArmsByRun.GetValueOrDefault(run.Id, run.Name);
        var keys = Configuration.ReadKeys(run.Experiment);
        var setting = from key in Varied
                      let value = keys.GetValueOrDefault(key) ?? keys.GetValueOrDefault($"{key}.kind")
                      where value is not null
                      select (key, value);
        return run with { Study = Id, Name = name, Arm = new Setting(setting.ToDictionary()).Qualify(name) };
    }
}

/// <summary>The metric of a study.</summary>
/// <param name="Name">The value of <c>--measure</c>.</param>
/// <param name="Column">Its column in metrics.csv.</param>
/// <param name="IsShare">Whether it is shown in per cent.</param>
internal sealed record ListedMeasure(string Name, string Column, bool IsShare);
