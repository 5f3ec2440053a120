namespace Starling.Runs.Studies.Comparisons;

/// <summary>
/// Decides what each arm is compared with: the baseline arm in the same setting, or in a sweep of one arm, the baseline setting of its
/// block.
/// </summary>
internal sealed class BaselineChoice
{
    private readonly IReadOnlyList<Setting> _settings;

    // A baseline for all blocks of a sweep of one arm.
    private readonly Setting? _setting;

    /// <param name="selected">The value of <c>--baseline</c>, or null for the first.</param>
    /// <exception cref="InputException">It names nothing.</exception>
    public BaselineChoice(IReadOnlyList<string> arms, IReadOnlyList<Setting> settings, string? selected)
    {
        var isSweep = settings[0] != Setting.None;
        _settings = settings;
        IsArm = arms.Count > 1 || !isSweep;
        Choices = IsArm ? arms : [.. settings.Select(setting => setting.Labels[0]).Union(settings.Select(NameSetting))];
        Name = selected ?? Choices[0];
        if (!Choices.Contains(Name))
        {
            throw new InputException(isSweep
                ? $"--baseline: {Name} is not in this sweep; allowed: {string.Join("; ", Choices)}."
                : $"--baseline: unknown arm {Name}; the arms are {string.Join(", ", Choices)}.");
        }

        _setting = IsArm ? null : settings.FirstOrDefault(setting => NameSetting(setting) == Name);
    }

    /// <summary>Whether the baseline is an arm, and not a setting.</summary>
    public bool IsArm { get; }

    /// <summary>The name of the arm, or the values of the setting.</summary>
    public string Name { get; }

    /// <summary>Everything that can be the baseline.</summary>
    public IReadOnlyList<string> Choices { get; }

    /// <summary>The baseline as tables show it, such as "fedavg" or "alpha 0.1".</summary>
    public string Title => Escapes.OneLine(IsArm ? Name : _setting?.ToString() ?? $"{_settings[0].Names[0]} {Name}");

    /// <summary>Returns the name and the setting of an arm's baseline, which may be the arm itself. Null if its block has none.</summary>
    public (string Name, Setting Setting)? Locate(Arm arm)
    {
        if (IsArm)
            return (Name, arm.Setting);
        var ofBlock = _setting ?? _settings.FirstOrDefault(
            other => other.Labels[0] == Name && other.Labels.Skip(1).SequenceEqual(arm.Setting.Labels.Skip(1)));
        return ofBlock is null ? null : (arm.Name, ofBlock);
    }

    public bool IsBaseline(Arm arm) => Locate(arm) == (arm.Name, arm.Setting);

    private static string NameSetting(Setting setting) => string.Join(", ", setting.Labels);
}
