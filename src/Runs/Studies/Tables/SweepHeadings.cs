namespace Starling.Runs.Studies.Tables;

/// <summary>Narrow headings for a sweep over a section, such as the partition.</summary>
internal static class SweepHeadings
{
    /// <summary>
    /// Returns a row of kinds, and a row of the options that differ within each kind. A kind with one column keeps all its options. Returns
    /// null if no value has both a kind and options.
    /// </summary>
    public static SweepRow[]? GroupByKind(Setting[] settings)
    {
        var labels = Array.ConvertAll(settings, setting => SearchedKey.SplitLabel(setting.Values.Values.First()));
        if (labels.All(label => label.Options.Length == 0))
            return null;
        var byKind = labels.ToLookup(label => label.Kind, label => label.Options);
        var options = labels.Select(label => label.Options.Where(option => !IsShared(option, [.. byKind[label.Kind]])));
        return
        [
            new(settings[0].Names[0], [.. labels.Select(label => Escapes.OneLine(label.Kind))]) { IsSpanning = true },
            new("", [.. options.Select(own => Escapes.OneLine(string.Join(", ", own)))]),
        ];
    }

    private static bool IsShared(string option, string[][] columns) => columns.Length > 1 && columns.All(other => other.Contains(option));
}
