namespace Starling.Client.Reference;

/// <summary>One algorithm on a terminal: what its page has, in lines of at most 80 columns.</summary>
internal static class AlgorithmText
{
    private const int Width = 80;

    /// <summary>The lines.</summary>
    /// <param name="program">The user's program that the example needs; null: none.</param>
    public static IEnumerable<string> Describe(AlgorithmEntry entry, ProgramSource? program)
    {
        var options = entry.Options
            .Select(key => (key.Name, (string[])[key.Summary, $"{AlgorithmPages.Values(key)}; {Default(key)}"]));
        var facts = AlgorithmPages.Facts(entry).Select(fact => (fact.Name.Replace("`", ""), (string[])[fact.Text.Replace("`", "")]));
        var details = entry.Details.Select((detail, i) => ($"{i + 1}.", (string[])[detail]));
        // What is longer than a line goes on in the next, also within quotes.
        var sets = AlgorithmPages.Sets(entry).SelectMany(set => Wrapped($"--set \"{set}\"", 4, Width - 2));
        return
        [
            .. Wrapped($"{entry.Name}: {entry.Title}", 0),
            .. Paragraph(entry.Description), .. Paragraph(AlgorithmSymbols.Notation(entry)), .. Paragraph(AlgorithmPages.Citation(entry)),
            "", "Options", .. entry.Options.Count > 0 ? Listed(options) : ["  None."],
            "", "State and messages", .. Listed(facts),
            .. entry.Details.Count > 0 ? ["", "Implementation details", .. Listed(details)] : Array.Empty<string>(),
            "", "Example", "  starling new experiment",
            string.Join(" \\\n", sets.Prepend($"  starling run {(program is null ? "" : program.Name + " ")}experiment.yaml")),
        ];
    }

    // An empty line and the text, or nothing if there is no text.
    private static string[] Paragraph(string text) => text == "" ? [] : ["", .. Wrapped(text.Replace("`", ""), 0)];

    private static string Default(Algorithms.Catalogue.Option option)
    {
        var text = AlgorithmPages.Default(option).Replace("`", "");
        return text.Split(' ')[0] is "required" or "this" ? text : $"default {text}";
    }

    // Names, and behind them texts that begin in the same column.
    private static IEnumerable<string> Listed(IEnumerable<(string Name, string[] Texts)> entries)
    {
        var all = entries.ToArray();
        var indent = all.Max(entry => entry.Name.Length) + 4;
        return all.SelectMany(entry => entry.Texts.SelectMany(text => Wrapped(text, indent))
            .Select((line, i) => i == 0 ? $"  {entry.Name}".PadRight(indent) + line[indent..] : line));
    }

    private static List<string> Wrapped(string text, int indent, int width = Width) =>
        LineWrapping.WrapProse(new string(' ', indent) + text, width, indent: 0);
}
