using Starling.Experiments.Setup.Data;
using Starling.Experiments.Writing;

namespace Starling.Runs.Studies.Loading;

/// <summary>Gives the arms and settings of a study the same features of a table, so that no default is mistaken for a result.</summary>
/// <param name="experiments">One of each arm in each setting.</param>
internal sealed class SharedTables(Experiment[] experiments)
{
    /// <summary>Returns the override that ignores the columns which define the clients of other experiments, or null.</summary>
    public string? IgnoreClientColumns(Experiment experiment)
    {
        var options = experiment.Data.Options;
        if (experiment.BuiltIn.Source is not ("csv" or "parquet") || options["columns"] is not null)
            return null;
        var ignored = options.List<string>("ignore_columns") ?? [];
        var mentioned = (options["categories"] as OptionValues ?? OptionValues.None).Select(column => column.Name);
        var known = ignored.Concat(mentioned).Append(FindClientColumn(experiment)).OfType<string>().Select(Names.KeyOf);
        var others = experiments.Where(other => Equals(other.Data.Options["path"], options["path"])).Select(FindClientColumn);
        string[] added = [.. others.OfType<string>().ExceptBy(known, Names.KeyOf)];
        return added.Length == 0 ? null : $"data.ignore_columns=[{string.Join(", ", ignored.Concat(added).Select(YamlText.QuoteAlways))}]";
    }

    /// <exception cref="InputException">The default would normalise the table of only some experiments.</exception>
    public static void CheckNormalisation(Experiment[] experiments)
    {
        var tables = Array.FindAll(experiments, ScaleDefaults.ReadsTable);
        var isMixed = tables.Any(IsNormalised) && !tables.All(IsNormalised);
        if (isMixed && tables.Any(ScaleDefaults.IsUnset) && tables.Any(ScaleDefaults.RulesOutDefault))
        {
            throw new InputException(
                $"{ScaleDefaults.Features}: a table is not normalised by default with privacy, external clients or model.init, so only "
                + "some runs of this study would be; set it in all of them, to false or to { mean: [...], deviation: [...] }.");
        }
    }

    private static bool IsNormalised(Experiment experiment) =>
        experiment.Data.Normalise is not null || ScaleDefaults.NormalisesColumns(experiment);

    private static string? FindClientColumn(Experiment experiment) =>
        experiment.BuiltIn.Partition == "column" ? experiment.Data.Partition!.Options.TextOrNull("column") : null;
}
