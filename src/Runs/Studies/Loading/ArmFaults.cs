namespace Starling.Runs.Studies.Loading;

/// <summary>Collects the errors of a study's experiments, and reports each once, with the option as it was typed.</summary>
/// <param name="search">The keys of <c>--tune</c>.</param>
/// <param name="arms">The number of arms in each setting.</param>
/// <param name="settings">The number of settings.</param>
internal sealed class ArmFaults(SearchedKey[] search, int arms, int settings)
{
    private readonly List<Occurrence> _found = [];

    public void Add(InputException failure, ArmSource arm, Setting setting) =>
        _found.AddRange(failure.Details.Select(fault => new Occurrence(NameTuningOption(fault), arm, setting)));

    public void ThrowIfAny()
    {
        if (_found.Count == 0)
            return;
        List<InputFault> faults = [.. _found.GroupBy(one => one.Fault).Select(same => LocateFault([.. same]))];
        if (_found.Exists(NeedsOwnOptions))
            faults.Add(new("--vary", "", $"to give each algorithm its own options, use the form {VariedAlgorithms.Example}."));
        if (FindUnsharedKey() is { } key)
            faults.Add(new("--vary", "", $"these algorithms need different {key} sections; list them under the key arms of the file."));
        throw InputException.From(faults);
    }

    // Returns the section of an error that only some of the varied algorithms have.
    private string? FindUnsharedKey()
    {
        var faults = _found.Where(one => one.Arm.AlgorithmOverride is not null).GroupBy(one => one.Fault.Key.Split('.')[0]);
        var unshared = faults.Where(same => same.Key is not ("" or "algorithm") && same.DistinctBy(one => one.Arm).Count() < arms);
        return unshared.FirstOrDefault()?.Key;
    }

    // Such as an option without a default, or a --set that only some of the algorithms accept.
    private static bool NeedsOwnOptions(Occurrence one) =>
        one.Arm.AlgorithmOverride is { } selection && one.Fault.Override != selection
        && one.Fault.Key.Split('.') is ["algorithm", not "name", ..] && one.Arm.Tuned.All(key => key.Key != one.Fault.Key);

    private InputFault NameTuningOption(InputFault fault)
    {
        var typed = Array.Find(search, key => key.Values.Any(value => fault.Override == $"{key.Key}={value}"));
        return typed is null ? fault : fault.MoveTo($"--tune {typed.Key}={string.Join(',', typed.Values)}");
    }

    // An error in a varied value also names the arms that reject it. An error in a file also names the first setting that causes it.
    private InputFault LocateFault(Occurrence[] same)
    {
        var (fault, arm, setting) = same[0];
        var isOfSetting = ArmSource.ListAssignments(setting).Contains(fault.Override);
        var isOfAlgorithm = fault.Override is not null && fault.Override == arm.AlgorithmOverride;
        if (isOfSetting || isOfAlgorithm)
            fault = fault.MoveTo($"--vary {fault.Override}");
        var placeNamesArm = arm.SharesFile && !arm.IsOnlyEntry ? isOfAlgorithm : !isOfSetting;
        string[] labels = [.. same.Select(one => one.Arm.Label).Distinct()];
        if (!placeNamesArm && labels.Length < arms)
            fault = fault.AddContext($"in {string.Join(", ", labels)}");
        if (!isOfSetting && same.DistinctBy(one => one.Setting).Count() < settings)
            fault = fault.AddContext($"with {setting}");
        return fault;
    }

    private sealed record Occurrence(InputFault Fault, ArmSource Arm, Setting Setting);
}
