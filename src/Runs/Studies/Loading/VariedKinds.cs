using Starling.Experiments.Schema;
using Starling.Experiments.Yaml;

namespace Starling.Runs.Studies.Loading;

/// <summary>In a sweep over the kind of a section, gives each option of <c>--set</c> or of an entry to the kinds that have it.</summary>
internal sealed class VariedKinds(SearchedKey[] varied, Catalogue catalogue)
{
    public ArmSource RemoveForeignOptions(ArmSource arm)
    {
        if (arm.Failure is not null)
            return arm;
        var removals = from key in varied
                       where ExperimentLabels.WithoutSelector(key.Key) != key.Key
                       from removal in ListRemovals(key, ExperimentFile.ReadUnchecked(arm.Path, arm.Sets))
                       select removal;
        return arm with { Removals = removals.ToLookup(one => one.Assignment, one => one.Removal) };
    }

    // An option of --set that no value has stays, so that loading reports its error. An entry's option may belong to the entry's kind.
    private IEnumerable<(string Assignment, string Removal)> ListRemovals(SearchedKey key, MapNode root)
    {
        var section = ExperimentLabels.WithoutSelector(key.Key);
        var ownKind = (root.Find(key.Key.Split('.')) as ScalarNode)?.Text;
        return
            from entry in (root.Find(section.Split('.')) as MapNode)?.Entries ?? []
            where entry.Place.IsOverride
            let option = $"{section}.{entry.Key}"
            let isOfEntry = FileArms.IsSelection(entry.Place.Override!) && ownKind is not null && HasOption(ownKind, option)
            where isOfEntry || key.Values.Any(kind => HasOption(kind, option))
            from kind in key.Values
            where !HasOption(kind, option)
            select ($"{key.Key}={kind}", $"{option}=null");

        bool HasOption(string kind, string option)
        {
            var kinds = new Dictionary<string, string> { [key.Key] = SearchedKey.LabelOf(kind) };
            return SchemaLookup.FindOption(option, kinds, catalogue) is not null;
        }
    }
}
