using System.Text.RegularExpressions;

namespace Starling.Runs.Formatting;

/// <summary>Wraps lines at spaces. A word that is too long, such as a hash, gets its own line and stays whole.</summary>
internal static partial class LineWrapping
{
    /// <summary>Wraps one line of prose. A number stays with its unit, and quoted text stays together if it fits a line.</summary>
    /// <param name="indent">The indentation of continuation lines, in addition to that of the first line.</param>
    public static List<string> WrapProse(string text, int width, int indent)
    {
        if (TextLayout.MeasureText(text) <= width)
            return [text];
        indent = Math.Min(indent + text.Length - text.TrimStart(' ').Length, width / 2);
        var words = new List<string>();
        foreach (Match phrase in Phrase().Matches(text))
        {
            if (indent + TextLayout.MeasureText(phrase.Value.TrimStart(' ')) <= width)
                words.Add(phrase.Value);
            else
                words.AddRange(Word().Matches(phrase.Value).Select(word => word.Value));
        }

        return FillLines(words, width, indent);
    }

    /// <summary>Indents a command, and continues it with backslashes. The shells of Windows have no common syntax for that.</summary>
    public static IEnumerable<string> WrapCommand(string command, int width)
    {
        const string Continuation = " \\";
        command = $"  {command}";
        if (OperatingSystem.IsWindows() || TextLayout.MeasureText(command) <= width)
            return [command];
        var arguments = Argument().Matches(command).Select(argument => argument.Value);
        var lines = FillLines(arguments, width - Continuation.Length, indent: 4);
        return lines.SkipLast(1).Select(line => line + Continuation).Append(lines[^1]);
    }

    // Each word begins with the spaces that precede it.
    private static List<string> FillLines(IEnumerable<string> words, int width, int indent)
    {
        List<string> lines = [""];
        foreach (var word in words)
        {
            if (lines[^1] != "" && TextLayout.MeasureText(lines[^1] + word) > width)
                lines.Add(new string(' ', indent) + word.TrimStart(' '));
            else
                lines[^1] += word;
        }

        return lines;
    }

    [GeneratedRegex(@"\G *(`[^`]{1,200}`|'[^']{1,200}'|[^ ]*\d (%|([kMGTP]i?)?B\b|(ms|s|min|h)\b)|[^ ])[^ ]*")]
    private static partial Regex Phrase();

    [GeneratedRegex(@"\G *[^ ]+")]
    private static partial Regex Word();

    // An option stays with its value.
    [GeneratedRegex("""\G *(--[a-z-]+ (?!-))?(\\.|'[^']*'|"[^"]*"|[^ ])+""")]
    private static partial Regex Argument();
}
