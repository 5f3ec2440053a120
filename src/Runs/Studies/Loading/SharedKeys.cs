namespace Starling.Runs.Studies.Loading;

/// <summary>Gives the topology, and each algorithm option that is set or tuned, only to the arms whose algorithms accept it.</summary>
/// <param name="notes">Receives a note for each key that is removed from an arm.</param>
internal sealed class SharedKeys(Catalogue catalogue, List<string> notes)
{
    private const string Topology = "topology";

    /// <summary>Removes the keys that only other arms accept. A key that none accepts stays, so that loading reports its error.</summary>
    public ArmSource[] RemoveForeign(ArmSource[] arms)
    {
        AlgorithmEntry[] algorithms = [.. arms.Select(FindEntry).OfType<AlgorithmEntry>()];
        var reduced = Array.ConvertAll(arms, arm => RemoveForeignSets(arm, algorithms));
        return Array.ConvertAll(reduced, arm => RemoveForeignTuning(arm, reduced));
    }

    private ArmSource RemoveForeignSets(ArmSource arm, AlgorithmEntry[] algorithms)
    {
        if (FindEntry(arm) is not { } own)
            return arm;
        List<string> sets = [];
        foreach (var set in arm.Sets)
        {
            var key = set.Split('=')[0].Trim();
            if (key.Split('.') is ["algorithm", var option, ..] && IsForeign(entry => entry.Options.Any(one => one.Name == option)))
                notes.Add($"{arm.Name} has no {key}, so that key is set only in other arms.");
            else
                sets.Add(set);
        }

        var inheritsTopology = ExperimentFile.HasSection(arm.Path, sets, Topology) && arm.ListWritten(Topology).Length == 0;
        if (!inheritsTopology || !IsForeign(entry => entry.Kind == AlgorithmKind.Gossip))
            return arm with { Sets = [.. sets] };
        notes.Add($"{arm.Name} is not decentralised, so the topology applies only to other arms.");
        return arm with
        {
            Sets = [.. sets, $"{Topology}=null"],
            Tuned = Array.FindAll(arm.Tuned, tuned => !Configuration.IsIn(tuned.Key, Topology)),
        };

        bool IsForeign(Func<AlgorithmEntry, bool> accepts) => !accepts(own) && algorithms.Any(accepts);
    }

    private ArmSource RemoveForeignTuning(ArmSource arm, ArmSource[] arms)
    {
        var foreign = Array.FindAll(arm.Tuned, key => LacksOption(arm, key.Key) && arms.Any(other => TunesOption(other, key.Key)));
        notes.AddRange(foreign.Select(key => $"{arm.Name} has no {key.Key}, so that key is tuned only in other arms."));
        return arm with { Tuned = [.. arm.Tuned.Except(foreign)] };
    }

    private bool TunesOption(ArmSource arm, string key) => arm.Tuned.Any(tuned => tuned.Key == key) && !LacksOption(arm, key);

    private bool LacksOption(ArmSource arm, string key)
    {
        if (key.Split('.') is not ["algorithm", var option, ..] || arm.Tuned.Any(tuned => SweepRules.SelectsAlgorithm(tuned.Key)))
            return false;
        var name = ExperimentFile.FindAlgorithmName(arm.Path, arm.Sets);
        return catalogue.Algorithms.Any(entry => entry.Name == name && entry.Options.All(own => own.Name != option));
    }

    private AlgorithmEntry? FindEntry(ArmSource arm)
    {
        if (!arm.SharesFile || arm.Failure is not null || arm.Tuned.Any(tuned => SweepRules.SelectsAlgorithm(tuned.Key)))
            return null;
        var name = ExperimentFile.FindAlgorithmName(arm.Path, arm.Sets);
        return catalogue.Algorithms.FirstOrDefault(entry => entry.Name == name);
    }
}
