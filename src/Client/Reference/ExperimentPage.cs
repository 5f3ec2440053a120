namespace Starling.Client.Reference;

/// <summary>docs/reference/experiment-file.md: every section and every key that an experiment file may have.</summary>
internal static partial class ExperimentPage
{
    /// <summary>The page's text, with a table of keys wherever it has the path of a section between double braces.</summary>
    public static string Render(Catalogue catalogue)
    {
        var text = Template.Read("experiment-file.md");
        var headings = Heading().Matches(text).Select(heading => heading.Groups[1].Value).ToHashSet();
        var table = new KeyTable(headings.Contains);
        return Place().Replace(text, place => table.Render(place.Groups[1].Value, Section(catalogue, place.Groups[1].Value)));
    }

    private static SectionSpec Section(Catalogue catalogue, string path) =>
        path.Split('.', StringSplitOptions.RemoveEmptyEntries).Aggregate(
            ExperimentSchema.Root(catalogue),
            (section, name) => section.Kinds.SelectMany(kind => kind.Options).Concat(section.Keys).First(key => key.Name == name).Section!);

    [GeneratedRegex("^##+ (.*)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"^\{\{(.*)\}\}\n", RegexOptions.Multiline)]
    private static partial Regex Place();
}
