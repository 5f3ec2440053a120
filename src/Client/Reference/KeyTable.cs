using Key = Starling.Algorithms.Catalogue.Option;

namespace Starling.Client.Reference;

/// <summary>
/// The reference table of one section of the experiment file. It has one row per kind, followed by one row per key, even if several kinds
/// accept that key.
/// </summary>
/// <param name="hasHeading">
/// Whether a section has a heading of its own, by its path; the keys of others stand in the table of the section around.
/// </param>
internal sealed class KeyTable(Func<string, bool> hasHeading)
{
    private sealed record Row(string Key, string With, string Default, string Allowed, string Meaning);

    // A key, the kind that has it or null, and, if it is one of several alternatives, when it is required.
    private sealed record Use(Key Key, string? Kind, string? Need);

    // By path, what has been described so far: the same keys elsewhere are not described again.
    private readonly List<(string Path, SectionSpec Section)> _described = [];

    /// <summary>The table as Markdown.</summary>
    /// <param name="path">The section's keys from the root of the file, with dots between them; empty for the root.</param>
    public string Render(string path, SectionSpec section)
    {
        var rows = Rows(section, path, "").ToArray();
        var hasKinds = rows.Any(row => row.With.Length > 0);
        return string.Concat(rows.Select(Line).Prepend(hasKinds ? "|---|---|---|---|---|\n" : "|---|---|---|---|\n")
            .Prepend(Line(new("key", "applies to", "default", "allowed", "description"))));

        string Line(Row row)
        {
            string[] cells = [row.Key, .. hasKinds ? [row.With] : Array.Empty<string>(), row.Default, row.Allowed, row.Meaning];
            return $"|{string.Concat(cells.Select(cell => cell == "" ? " |" : $" {cell.Replace("|", "\\|")} |"))}\n";
        }
    }

    private IEnumerable<Row> Rows(SectionSpec section, string path, string prefix)
    {
        _described.Add((path, section));
        foreach (var kind in section.Kinds)
        {
            yield return new(
                $"`{prefix}{section.Selector}: {kind.Name}`", "", kind.Name == section.DefaultKind ? "(default)" : "", "",
                kind.Summary + Link(kind.Options.Select(key => key.Format)));
        }

        var ofKinds = section.Kinds.SelectMany(kind => kind.Options.Select(key => new Use(key, kind.Name, Need(kind.ExactlyOne, key))));
        foreach (var uses in ofKinds.GroupBy(use => use.Key.Name))
        {
            foreach (var row in Rows([.. uses], section.Kinds, path, prefix))
                yield return row;
        }

        foreach (var key in section.Keys)
        {
            foreach (var row in Rows([new(key, null, Need(section.ExactlyOne, key))], section.Kinds, path, prefix))
                yield return row;
        }
    }

    // A key and, where its section has no heading of its own, the keys of that section.
    private IEnumerable<Row> Rows(Use[] uses, IReadOnlyList<Kind> kinds, string path, string prefix)
    {
        var key = uses[0].Key;
        var inner = path == "" ? key.Name : $"{path}.{key.Name}";
        var with = uses[0].Kind is null ? "" : With([.. uses.Select(use => use.Kind!)], kinds);
        var same = key.Section is null ? null : SameAs(key.Section);
        var allowed = hasHeading(inner) ? $"[a section](#{inner.Replace(".", "")})"
            : key.Section is null ? Merged(uses, use => Allowed.Values(use.Key))
            : same ?? DescribeSection(key);
        var link = uses[0].Kind is null ? Link([key.Format]) : "";
        var summary = Merged(uses, use => use.Key.Summary);
        yield return new($"`{prefix}{key.Name}`", with, Merged(uses, Default), allowed, summary + link);
        if (key.Section is not { } section || same is not null || hasHeading(inner))
            yield break;
        foreach (var row in Rows(section, inner, $"{prefix}{key.Name}."))
            yield return row.With == "" ? row with { With = with } : row;
    }

    private static string DescribeSection(Key key) => key switch
    {
        { Kind: OptionKind.Sections } => "a list of mappings",
        { TakesTrue: true } => "true or a mapping",
        _ => "a mapping",
    };

    // Where a section that was described has all kinds and keys of another one.
    private string? SameAs(SectionSpec section)
    {
        var (path, other) = _described.Find(known =>
            known.Path != "" && !section.Kinds.Except(known.Section.Kinds).Any() && !section.Keys.Except(known.Section.Keys).Any());
        return other is null ? null
            : section.Kinds.Count == other.Kinds.Count ? $"same as `{path}`"
            : $"same as `{path}`, with {section.Selector} {string.Join(", ", section.Kinds.Select(kind => kind.Name))}";
    }

    private static string With(string[] having, IReadOnlyList<Kind> kinds)
    {
        var others = kinds.Select(kind => kind.Name).Except(having).ToArray();
        return others.Length == 0 ? "" : others.Length < having.Length / 2 ? $"all except {Listed(others)}" : Listed(having);
    }

    private static string Default(Use use) => use.Need is { } need && use.Key.DefaultText is null ? need : AlgorithmPages.Default(use.Key);

    // Exactly one of the groups must be set, with all of its keys.
    private static string? Need(IReadOnlyList<string[]> groups, Key key)
    {
        if (groups.FirstOrDefault(group => group.Contains(key.Name)) is not { } own)
            return null;
        var together = own.Length > 1 ? $" together with {Listed(own.Where(name => name != key.Name), " and ")}," : "";
        var others = groups.Where(group => group != own).Select(group => group.Length > 1 ? $"all of {Listed(group)}" : Listed(group));
        return $"required{together} unless you set {string.Join(" or ", others)}";
    }

    // One text if all kinds agree. Otherwise the most common text, if there is one, and then a line for each other text with its kinds.
    private static string Merged(Use[] uses, Func<Use, string> text)
    {
        var groups = uses.GroupBy(text, use => use.Kind!).OrderByDescending(group => group.Count()).ToArray();
        var isUsual = groups.Length == 1 || groups[0].Count() > groups[1].Count();
        return string.Join("<br>", groups.Select((group, i) => i == 0 && isUsual ? group.Key : $"For {Listed(group)}: {group.Key}"));
    }

    private static string Link(IEnumerable<FileFormat?> formats) =>
        formats.FirstOrDefault(format => format is not null) is { Section: var section } ? $" [Format](data-formats.md#{section})." : "";

    private static string Listed(IEnumerable<string> names, string separator = ", ") =>
        string.Join(separator, names.Select(name => $"`{name}`"));
}
