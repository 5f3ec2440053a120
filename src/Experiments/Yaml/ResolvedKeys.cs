namespace Starling.Experiments.Yaml;

/// <summary>Reads a resolved experiment file without its schema. Comments and line endings have no effect.</summary>
internal static partial class ResolvedKeys
{
    private const int Indent = 2;

    /// <summary>Lists the dotted keys in file order. Each value keeps its spelling, because stored tables and models contain it.</summary>
    public static IEnumerable<(string Name, string Value)> List(string text)
    {
        var sections = new Stack<string>();
        foreach (var line in ListLines(text).Where(line => line.Contains(':')))
        {
            var key = line.TrimStart();
            while (sections.Count > (line.Length - key.Length) / Indent)
                sections.Pop();
            var colon = key.IndexOf(':', StringComparison.Ordinal);
            if (colon == key.Length - 1)
                sections.Push(key[..colon]);
            else
                yield return (string.Join('.', [.. sections.Reverse(), key[..colon]]), key[(colon + 1)..].Trim());
        }
    }

    /// <summary>Returns the text as Starling writes it: without comments, blank lines and carriage returns.</summary>
    public static string Normalise(string text) => string.Concat(ListLines(text).Select(line => $"{line}\n"));

    private static IEnumerable<string> ListLines(string text) => text.Split('\n').Select(RemoveComment).Where(line => line != "");

    private static string RemoveComment(string line) => (line.Contains('#') ? QuotedOrComment().Replace(line, "$1") : line).TrimEnd();

    [GeneratedRegex("""("(?:[^"\\]|\\.)*")|(?<!\S)#.*""")]
    private static partial Regex QuotedOrComment();
}
