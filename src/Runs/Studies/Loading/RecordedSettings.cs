namespace Starling.Runs.Studies.Loading;

/// <summary>What the study in the directory has recorded about its arms. They keep it, also if a new study would differ.</summary>
/// <param name="former">The study that is continued, or null.</param>
internal sealed class RecordedSettings(StudyFile? former)
{
    private readonly List<(string Arm, string Key)> _kept = [];

    /// <summary>The note on all settings that were passed to <see cref="ReportKept"/>, or null.</summary>
    public string? Note
    {
        get
        {
            var keys = _kept.Distinct().GroupBy(kept => kept.Key, kept => kept.Arm);
            var settings = string.Join("; ", keys.Select(arms => $"{arms.Key} of {RunInput.JoinLabels(arms)}"));
            return settings == "" ? null : $"This study keeps its recorded settings. A new one would differ in {settings}. "
                + "To start one, choose another directory with --out.";
        }
    }

    /// <summary>Returns the record of an arm in any of its settings, or null if the arm is new.</summary>
    public StudyArm? Find(string arm) => former?.AllArms.FirstOrDefault(stored => stored.Name == arm);

    /// <summary>Whether the study has given some arm the shared value of a key.</summary>
    public bool Shares(string key) => former?.AllArms.Any(arm => arm.Shared?.Contains(key) == true) == true;

    public void ReportKept(string arm, string key) => _kept.Add((arm, key));
}
