namespace Starling.Runs.Studies.Records;

/// <summary>The values of <c>compare --label</c>, which rename arms, varied keys and their values in tables and figures.</summary>
/// <param name="assignments">Texts of the form <c>NAME=TEXT</c>.</param>
internal sealed class ArmLabels(IReadOnlyList<string> assignments)
{
    private const int MaxLength = 200;

    /// <summary>Returns the arms and the baseline under their new names. The baseline may be given by its name or its label.</summary>
    /// <exception cref="InputException">An assignment is invalid, or two arms or values would get the same name.</exception>
    public (IReadOnlyList<Arm> Arms, string? Baseline) Rename(IReadOnlyList<Arm> arms, string? baseline)
    {
        var first = arms[0].Setting;
        string[][] kinds =
        [
            [.. arms.Select(arm => arm.Name).Distinct()],
            [.. first.Values.Keys],
            .. first.Labels.Select((_, key) => arms.Select(arm => arm.Setting.Labels[key]).Distinct().ToArray()),
        ];
        string[] names = [.. kinds.SelectMany(kind => kind).Distinct()];
        var labels = new Dictionary<string, string>();
        foreach (var (name, label) in assignments.Select(assignment => ParseAssignment(assignment, names)))
        {
            if (!labels.TryAdd(name, label))
                throw new InputException($"--label: {name} is labelled twice; give it one label.");
        }

        if (kinds.SelectMany(kind => kind.GroupBy(FindLabel)).FirstOrDefault(same => same.Count() > 1) is { } clash)
            throw new InputException($"--label: {string.Join(" and ", clash)} would share the name {clash.Key}; use different labels.");
        var renamed = arms.Select(arm => arm with { Name = FindLabel(arm.Name), Setting = arm.Setting with { Aliases = labels } });
        return ([.. renamed], baseline is null ? null : FindLabel(baseline));

        string FindLabel(string name) => labels.GetValueOrDefault(name, name);
    }

    // Both a name and a label may contain an equals sign.
    private static (string Name, string Label) ParseAssignment(string assignment, string[] names)
    {
        var name = names.Where(one => assignment.StartsWith($"{one}=", StringComparison.Ordinal)).MaxBy(one => one.Length)
            ?? throw new InputException($"--label {assignment}: expected NAME=TEXT; the names are {string.Join(", ", names)}.");
        var label = Escapes.OneLine(assignment[(name.Length + 1)..]).Trim();
        if (label.Length is 0 or > MaxLength)
            throw new InputException($"--label: the label of {name} has {label.Length} characters; use 1 to {MaxLength}.");
        return (name, label);
    }
}
