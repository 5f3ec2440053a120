namespace Starling.Client.Commands;

/// <summary>Gives the topology, and each algorithm option of <c>--set</c>, only to the varied algorithms that accept it.</summary>
/// <param name="arms">All arms of the study. A key that none of them accepts stays, so that loading reports its error.</param>
internal sealed class SharedKeys(ArmSource[] arms, Catalogue catalogue)
{
    private const string Topology = "topology";

    /// <summary>Returns an arm without the keys that only other arms accept, and adds a note for each of them.</summary>
    public ArmSource RemoveForeign(ArmSource arm, List<string> notes)
    {
        if (arm.Failure is not null || FindEntry(arm) is not { } own)
            return arm;
        List<string> sets = [];
        foreach (var set in arm.Sets)
        {
            var key = set.Split('=')[0].Trim();
            if (key.Split('.') is ["algorithm", var option, ..] && IsForeign(own, entry => entry.Options.Any(one => one.Name == option)))
                notes.Add($"{arm.Name} has no {key}, so that key is set only in other arms.");
            else
                sets.Add(set);
        }

        if (!IsForeign(own, entry => entry.Kind == AlgorithmKind.Gossip) || !ExperimentFile.HasSection(arm.Path, sets, Topology))
            return arm with { Sets = [.. sets] };
        notes.Add($"{arm.Name} is not decentralised, so the topology applies only to other arms.");
        return arm with
        {
            Sets = [.. sets, $"{Topology}=null"],
            Tuned = Array.FindAll(arm.Tuned, tuned => !Configuration.IsIn(tuned.Key, Topology)),
        };
    }

    private bool IsForeign(AlgorithmEntry own, Func<AlgorithmEntry, bool> accepts) =>
        !accepts(own) && arms.Select(FindEntry).OfType<AlgorithmEntry>().Any(accepts);

    private AlgorithmEntry? FindEntry(ArmSource arm) =>
        arm.AlgorithmOverride is null ? null : catalogue.Algorithms.FirstOrDefault(entry => entry.Name == arm.Name);
}
