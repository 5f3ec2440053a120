using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Xunit;

namespace Starling.Testing;

/// <summary>What a person sees, kept as text files in the folder Snapshots beside the test, which reviewers read.</summary>
public static partial class Snapshot
{
    /// <summary>Compares a text with its file; with UPDATE_SNAPSHOTS=1 writes the file instead.</summary>
    /// <param name="name">The file's name without its extension.</param>
    /// <param name="text">What was printed. Times, hashes and names of run folders, which differ between runs, are replaced by a letter.</param>
    /// <param name="test">The test's file; the compiler gives it.</param>
    public static void Matches(string name, string text, [CallerFilePath] string test = "")
    {
        var path = Path.Combine(Path.GetDirectoryName(test)!, "Snapshots", name + ".txt");
        text = Padding().Replace(Changing().Replace(text.ReplaceLineEndings("\n"), "N"), "");
        if (Environment.GetEnvironmentVariable("UPDATE_SNAPSHOTS") == "1")
        {
            Assert.False(Environment.GetEnvironmentVariable(Needs.Variable) == "1", "Unset UPDATE_SNAPSHOTS: with it, no snapshot can differ.");
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, text);
        }

        Assert.True(File.Exists(path), $"{path} is missing: run the test with UPDATE_SNAPSHOTS=1, and read what it writes.");
        Assert.Equal(File.ReadAllText(path), text);
    }

    [GeneratedRegex(@"[\d.]+ (rounds/s|s/round)|[\d.]+(?= (m?s|min)\b)|\b[0-9a-f]{64}\b|\b\d{8}-\d{6}-[0-9a-f]{8}\b")]
    private static partial Regex Changing();

    // Spaces at the ends of lines, and the lines of tables, which are as long as the times in them.
    [GeneratedRegex(@"[ \t]+$|(?<=───)─+", RegexOptions.Multiline)]
    private static partial Regex Padding();
}
