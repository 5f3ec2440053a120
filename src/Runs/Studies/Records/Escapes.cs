using System.Text.RegularExpressions;

namespace Starling.Runs.Studies.Records;

/// <summary>Keeps any text, such as the name of a file, literal in Markdown and LaTeX.</summary>
internal static partial class Escapes
{
    private static readonly Dictionary<int, string> _commands = new (string Letters, string Commands)[]
    {
        ("&%$#_{}", @"\& \% \$ \# \_ \{ \}"),
        ("\\~^<>|`", @"\textbackslash{} \textasciitilde{} \textasciicircum{} \textless{} \textgreater{} \textbar{} \textasciigrave{}"),
        // After a line break, LaTeX takes a bracket or a star for an argument.
        ("[*\"–—", @"{[} {*} \texttt{""} -- ---"),
        ("±−×≤≥≠≈∞→·µ÷", @"$\pm$ $-$ $\times$ $\leq$ $\geq$ $\neq$ $\approx$ $\infty$ $\to$ $\cdot$ $\mu$ $\div$"),
        ("▲▼", @"$\bigtriangleup$ $\bigtriangledown$"),
        ("αβγδεζηθικλμ", @"$\alpha$ $\beta$ $\gamma$ $\delta$ $\varepsilon$ $\zeta$ $\eta$ $\theta$ $\iota$ $\kappa$ $\lambda$ $\mu$"),
        ("νξοπρστυφχψω", @"$\nu$ $\xi$ $o$ $\pi$ $\rho$ $\sigma$ $\tau$ $\upsilon$ $\varphi$ $\chi$ $\psi$ $\omega$"),
        ("ΓΔΘΛΞΠΣΥΦΨΩ", @"$\Gamma$ $\Delta$ $\Theta$ $\Lambda$ $\Xi$ $\Pi$ $\Sigma$ $\Upsilon$ $\Phi$ $\Psi$ $\Omega$"),
    }.SelectMany(group => group.Letters.Zip(group.Commands.Split(' '))).ToDictionary(pair => (int)pair.First, pair => pair.Second);

    /// <summary>Escapes text for a cell of a Markdown table.</summary>
    public static string Markdown(string text) =>
        MarkdownSyntax().Replace(OneLine(text), @"\$0").Replace("<", "&lt;", StringComparison.Ordinal);

    /// <summary>Escapes text for pdflatex without packages. A character that it cannot typeset is written as its code, U+4E2D.</summary>
    public static string Latex(string text) => string.Concat(Names.Composed(OneLine(text)).EnumerateRunes().Select(letter =>
        _commands.TryGetValue(letter.Value, out var command) ? command
        : letter.IsAscii || HasLatexAccent(letter.Value) ? $"{letter}"
        : $"(U+{letter.Value:X4})"));

    /// <summary>Replaces line breaks and other control characters with spaces.</summary>
    public static string OneLine(string text) => string.Concat(text.Select(letter => char.IsControl(letter) ? ' ' : letter));

    // The Latin letters of LaTeX's default font encoding.
    private static bool HasLatexAccent(int letter) =>
        letter is >= 'À' and <= 'ž' && !"ÐÞðþĄąĐđĘęĦħĮįĸĿŀŉŊŋŦŧŲų".Contains((char)letter, StringComparison.Ordinal);

    // An underscore inside a word is literal.
    [GeneratedRegex(@"[\\|*`\[$&~]|(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])")]
    private static partial Regex MarkdownSyntax();
}
