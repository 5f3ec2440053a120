namespace Starling.Experiments;

/// <summary>Finds the body of a top-level <c>if __name__ == "__main__":</c> in Python source code. Workers never execute it.</summary>
internal static partial class MainBlock
{
    /// <summary>Returns the code without that body. Returns null if it has none, or if its strings or brackets are not closed.</summary>
    public static string? Remove(string source)
    {
        if (!source.Contains("__main__", StringComparison.Ordinal) || SplitStatements(source) is not { } statements)
            return null;
        var kept = new StringBuilder();
        var isInBody = false;
        var hasBody = false;
        foreach (var statement in statements)
        {
            if (isInBody && statement[0] is ' ' or '\t' or '\n' or '#')
                continue;
            var header = Header().Match(statement);
            isInBody = header.Success;
            hasBody |= isInBody;
            kept.Append(isInBody ? $"{header.Value}\n" : statement);
        }

        return hasBody ? kept.ToString() : null;
    }

    // A statement continues over the line breaks within strings and brackets, and after a backslash.
    private static List<string>? SplitStatements(string source)
    {
        var text = source.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n') + "\n";
        List<string> statements = [];
        var start = 0;
        var depth = 0;
        foreach (var token in Tokens().EnumerateMatches(text))
        {
            switch (text[token.Index])
            {
                case '"' or '\'' when token.Length == 1:
                    return null;
                case '(' or '[' or '{':
                    depth++;
                    break;
                case ')' or ']' or '}':
                    depth--;
                    break;
                case '\n' when depth == 0:
                    statements.Add(text[start..(token.Index + 1)]);
                    start = token.Index + 1;
                    break;
                default:
                    break;
            }
        }

        return start == text.Length ? statements : null;
    }

    [GeneratedRegex("""\Aif[ (]+(__name__ *== *(['"])__main__\2|(['"])__main__\3 *== *__name__)[ )]*:""")]
    private static partial Regex Header();

    // In this order: the four kinds of string, a comment, a continued line, and single characters.
    [GeneratedRegex(
        """"
        """(?>[^"\\]+|\\.|"(?!""))*"""|'''(?>[^'\\]+|\\.|'(?!''))*'''|"(?>[^"\\\n]+|\\.)*"|'(?>[^'\\\n]+|\\.)*'|#[^\n]*|\\\n|["'()\[\]{}\n]
        """",
        RegexOptions.Singleline)]
    private static partial Regex Tokens();
}
