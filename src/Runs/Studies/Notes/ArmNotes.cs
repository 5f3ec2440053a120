namespace Starling.Runs.Studies.Notes;

/// <summary>A doubt about the result of one arm in one setting.</summary>
/// <param name="Text">It follows the names of the arms and a colon, so it must not name them itself.</param>
internal readonly record struct ArmNote(Arm Arm, string Text);

/// <summary>Words each doubt once, with the list of the arms and settings that it concerns.</summary>
/// <param name="settings">All settings of the study.</param>
internal sealed class ArmNotes(IReadOnlyList<Setting> settings)
{
    // A note that applies to more settings only counts them.
    private const int MaxListed = 3;

    public IEnumerable<string> Merge(IEnumerable<ArmNote> notes) =>
        notes.GroupBy(note => note.Text, note => note.Arm).Select(arms => $"{NameArms(arms)}: {arms.Key}");

    /// <summary>Returns each text once, after the settings that have it unless all do.</summary>
    public IEnumerable<string> MergeSettings(IEnumerable<(Setting Setting, string Text)> notes) =>
        from same in notes.Distinct().GroupBy(note => note.Text, note => note.Setting)
        let names = NameSettings([.. same])
        select names == "" ? same.Key : $"{char.ToUpperInvariant(names[0])}{names[1..]}: {same.Key}";

    private string NameArms(IEnumerable<Arm> arms)
    {
        var groups = arms.GroupBy(arm => arm.Name, arm => arm.Setting).GroupBy(own => NameSettings([.. own.Distinct()]), own => own.Key);
        return string.Join("; ", groups.Select(names => $"{RunInput.JoinLabels(names)} {names.Key}".TrimEnd()));
    }

    private string NameSettings(Setting[] some)
    {
        if (some.Length == settings.Count)
            return "";
        if (some.Length > 1 && (some.Length > MaxListed || some[0].Names.Count > 1))
            return $"in {some.Length} of {settings.Count} settings";
        return some[0].Names is [var key] ? $"with {key} {RunInput.JoinLabels(some.Select(one => one.Labels[0]))}" : $"with {some[0]}";
    }
}
