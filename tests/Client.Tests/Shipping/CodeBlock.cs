namespace Starling.Client.Tests.Shipping;

/// <summary>A block of code on a page of the documentation.</summary>
/// <param name="Page">The page, from the root of the repository.</param>
/// <param name="Line">Number of its first line.</param>
/// <param name="Language">What stands behind the three marks: nothing for commands, <c>text</c> for what is no code.</param>
/// <param name="Code">Its lines.</param>
internal sealed record CodeBlock(string Page, int Line, string Language, string Code)
{
    public const string LibraryPage = "docs/guides/csharp.md";

    private const string FileMark = "# file: ";
    private const string LibraryHeading = "## Use Starling as a library";

    /// <summary>
    /// The pages for users, but for those that have tests of their own: PythonExamplesTests, AlgorithmPageTests and
    /// python/tests/test_page.py.
    /// </summary>
    public static IEnumerable<string> Pages => Below("docs").Concat(Below("examples")).Prepend("README.md")
        .Where(page => page is not ("docs/reference/models.md" or "docs/guides/python.md")
            && !page.StartsWith("docs/reference/algorithms/", StringComparison.Ordinal));

    /// <summary>The blocks of the section on Starling as a library, which ends its page. ShippedPackages runs them.</summary>
    public static IEnumerable<CodeBlock> OfLibrary => ParseBlocks(LibraryPage, SourceTree.Read(LibraryPage)).Skip(In(LibraryPage).Count());

    /// <summary>Whether it can be run by a test; else its first line says why not.</summary>
    public bool CanRun => !Code.StartsWith("# Needs ", StringComparison.Ordinal);

    /// <summary>Whether it holds shell commands that a test can run.</summary>
    public bool IsCommands => Language == "" && CanRun;

    /// <summary>The name under which the reader saves it, if its first line is <c># file: NAME</c>; otherwise null.</summary>
    public string? FileName => Code.StartsWith(FileMark, StringComparison.Ordinal) ? Code.Split('\n')[0][FileMark.Length..].Trim() : null;

    /// <summary>All blocks of a page, except for <see cref="OfLibrary"/>.</summary>
    public static IEnumerable<CodeBlock> In(string page) => ParseBlocks(page, SourceTree.Read(page).Split(LibraryHeading)[0]);

    public override string ToString() => $"{Page}:{Line}";

    private static IEnumerable<CodeBlock> ParseBlocks(string page, string text)
    {
        var lines = text.Split('\n');
        for (var i = 0; i < lines.Length; i++)
        {
            if (!lines[i].StartsWith("```", StringComparison.Ordinal))
                continue;
            var end = Array.IndexOf(lines, "```", i + 1);
            yield return new(page, i + 2, lines[i][3..], string.Join('\n', lines[(i + 1)..end]) + "\n");
            i = end;
        }
    }

    private static IEnumerable<string> Below(string folder) => Directory.GetFiles(SourceTree.Path(folder), "*.md", SearchOption.AllDirectories)
        .Where(path => !path.Contains("node_modules", StringComparison.Ordinal))
        .Select(path => Path.GetRelativePath(SourceTree.Root, path)).Order(StringComparer.Ordinal);
}
