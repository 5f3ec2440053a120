using YamlDotNet.Core;

namespace Starling.Experiments.Yaml;

/// <summary>
/// Spaces that look like any other and that YAML takes for letters: text copied from a web page or a chat has them before values and in
/// indents.
/// </summary>
internal static partial class OddSpaces
{
    private static readonly Dictionary<char, string> Names = new()
    {
        ['\u00A0'] = "a no-break space",
        ['\u202F'] = "a narrow no-break space",
        ['\u3000'] = "an ideographic space",
        ['\u200B'] = "a zero-width space",
        ['\uFEFF'] = "a byte-order mark",
    };

    /// <summary>Each line with such a space where YAML needs an ordinary one, 1-based, and what is wrong with it.</summary>
    public static IEnumerable<(int Line, string Problem)> Find(string text)
    {
        foreach (var (index, line) in text.Split('\n').Index())
        {
            // Comments may have any.
            var content = line.StartsWith('#') ? "" : line.Split(" #")[0];
            if (Odd().Match(content) is not { Success: true } match)
                continue;
            var (before, space) = (match.Groups["before"].Value, match.Groups["space"].Value[0]);
            var where = before == "" ? "in the indentation" : $"after '{before}'";
            yield return (
                index + 1,
                $"there is {NameOf(space)} (U+{(int)space:X4}) {where}; replace it with an ordinary space");
        }
    }

    /// <summary>What is wrong where the parser gives up: a tab in an indent, or a line of Markdown; null: neither.</summary>
    /// <param name="text">The text.</param>
    /// <param name="failure">What the parser says.</param>
    public static (int Line, string Problem)? Explain(string text, YamlException failure)
    {
        foreach (var (index, line) in text.Split('\n').Index())
        {
            if (line.StartsWith("```", StringComparison.Ordinal))
                return (index + 1, "this line is a Markdown code fence; remove it");
            var isNamed = index + 1 == failure.End.Line || failure.Message.Contains(" tab ", StringComparison.Ordinal);
            if (isNamed && TabbedIndent().IsMatch(line))
                return (index + 1, "the indentation contains a tab; YAML allows only spaces");
        }

        return null;
    }

    private static string NameOf(char space) => Names.GetValueOrDefault(space, "an unusual space");

    [GeneratedRegex(
        @"(?:^[ \t-]*|(?:^[ \t-]*|[{,]\s*)(?<before>[A-Za-z_][\w.-]*:)[ \t]*)(?<space>[\u00A0\u1680\u2000-\u200B\u202F\u205F\u3000\uFEFF])",
        RegexOptions.CultureInvariant)]
    private static partial Regex Odd();

    [GeneratedRegex(@"^ *\t\s*\S", RegexOptions.CultureInvariant)]
    private static partial Regex TabbedIndent();
}
