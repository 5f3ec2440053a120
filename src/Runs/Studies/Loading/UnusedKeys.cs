namespace Starling.Runs.Studies.Loading;

/// <summary>Finds the varied keys that do not apply to an arm of a sweep, such as FedProx's mu for FedAvg.</summary>
/// <param name="settings">The settings of the sweep, with at most two keys.</param>
/// <param name="read">Reads an arm with the values of a setting. Returns null if that is invalid.</param>
internal sealed class UnusedKeys(Setting[] settings, Func<ArmSource, Setting, Experiment?> read)
{
    private readonly string[] _keys = [.. settings[0].Values.Keys];

    /// <summary>Returns the keys of each arm. A key that applies to no arm is left out, so that loading reports its error.</summary>
    public Dictionary<ArmSource, string[]> Find(ArmSource[] arms)
    {
        // FedSGD keeps its one step while another arm's epochs vary. Only a key that no arm accepts may replace an alternative.
        var unused = FindInArms(arms, mayNotReplace: _keys);
        var accepted = ListAccepted(unused);
        if (accepted.Length < _keys.Length)
        {
            unused = FindInArms(arms, mayNotReplace: accepted);
            accepted = ListAccepted(unused);
        }

        return unused.ToDictionary(arm => arm.Key, arm => arm.Value.Intersect(accepted).ToArray());
    }

    private string[] ListAccepted(Dictionary<ArmSource, string[]> unused) =>
        Array.FindAll(_keys, key => unused.Values.Any(keys => !keys.Contains(key)));

    private Dictionary<ArmSource, string[]> FindInArms(ArmSource[] arms, string[] mayNotReplace) =>
        arms.Distinct().ToDictionary(arm => arm, arm => FindInArm(arm, mayNotReplace));

    // The arm is invalid with every value of such a key, and has neither a value nor a default for it.
    private string[] FindInArm(ArmSource arm, string[] mayNotReplace)
    {
        string[][] candidates = _keys.Length == 0 ? [] : [[], .. _keys.Chunk(1), _keys];
        foreach (var omitted in candidates)
        {
            var reduced = settings.Select(setting => setting.Without(omitted)).Distinct();
            var valid = reduced.Select(setting => read(arm, setting)).OfType<Experiment>();
            if (valid.FirstOrDefault(one => !one.OverrideEffects.Alternatives.Intersect(mayNotReplace).Any()) is not { } experiment)
                continue;
            var own = Configuration.Of(new ResolvedFile(experiment).Text).Where(key => key.Value != Configuration.Unset);
            if (!own.Any(key => omitted.Any(section => Configuration.IsIn(key.Name, section))))
                return omitted;
        }

        return [];
    }
}
