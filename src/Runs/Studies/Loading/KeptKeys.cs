namespace Starling.Runs.Studies.Loading;

/// <summary>Finds the varied keys that an entry of <c>arms</c> keeps because it writes them itself, as a reference row does.</summary>
internal sealed class KeptKeys(RecordedSettings recorded)
{
    /// <summary>Returns the keys of each arm.</summary>
    /// <param name="unused">The varied keys that do not apply to each arm.</param>
    /// <exception cref="InputException">All arms that accept a key write it, with different values.</exception>
    public ILookup<ArmSource, string> Find(IEnumerable<string> varied, Dictionary<ArmSource, string[]> unused)
    {
        var kept = from key in varied
                   from arm in SelectKeeping(key, [.. unused.Keys.Where(arm => !unused[arm].Contains(key))])
                   select (arm, key);
        return kept.ToLookup(one => one.arm, one => one.key);
    }

    private IEnumerable<ArmSource> SelectKeeping(string key, ArmSource[] accepting)
    {
        var writing = Array.FindAll(accepting, arm => arm.ListWritten(key).Length > 0);
        var allWrite = writing.Length == accepting.Length;
        var agree = writing.All(arm => arm.ListWritten(key).SequenceEqual(writing[0].ListWritten(key)));
        if (allWrite && !agree && writing.All(arm => FindRecord(arm) is not false))
        {
            throw new InputException(
                $"--vary {key}: {RunInput.JoinLabels(writing.Select(arm => arm.Name))} set this key to different values, and an arm keeps "
                + "its own value, so nothing would be varied; remove the key from the arms that should vary.");
        }

        var keeps = !(allWrite && agree);
        foreach (var arm in writing.Where(arm => FindRecord(arm) == !keeps))
            recorded.ReportKept(arm.Name, key);
        return writing.Where(arm => FindRecord(arm) ?? keeps);

        bool? FindRecord(ArmSource arm) => recorded.Find(arm.Name) is { } stored && stored.Setting?.ContainsKey(key) == true
            ? stored.UnusedKeys?.Contains(key) == true
            : null;
    }
}
