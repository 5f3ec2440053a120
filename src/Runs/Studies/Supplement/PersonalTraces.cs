using System.IO.Compression;
using System.Text.RegularExpressions;

namespace Starling.Runs.Studies.Supplement;

/// <summary>Searches a package for what would reveal its author in an anonymous review.</summary>
internal sealed partial class PersonalTraces
{
    private readonly Regex? _pattern;

    public PersonalTraces(string home, string user)
    {
        var words = new List<string>();
        if (home.Any(char.IsLetterOrDigit))
        {
            // JSON, YAML and Python double a backslash.
            words.Add(string.Join(@"[\\/]+", home.TrimEnd('/', '\\').Split('/', '\\').Select(Regex.Escape)));
        }

        // "root" identifies nobody, and is a common argument of datasets. "starling", the user of the images, is in every manifest.
        if (user is not ("" or "root" or "starling"))
            words.Add($@"(?<![\p{{L}}\d])(?i:{Regex.Escape(user)})");
        _pattern = words.Count == 0 ? null : new($@"(?:{string.Join('|', words)})(?![\p{{L}}\d])", RegexOptions.CultureInvariant);
    }

    /// <summary>The current user's home directory.</summary>
    public static string Home =>
        Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);

    /// <summary>Lists the entries whose name or content has the home directory or the user's name.</summary>
    public IReadOnlyList<string> ListEntries(string package)
    {
        using var zip = new ZipArchive(SharedFile.OpenRead(package));
        return [.. zip.Entries.Where(entry => IsInEntry(entry) || IsInArchive(entry)).Select(entry => entry.FullName)];
    }

    private bool IsInEntry(ZipArchiveEntry entry)
    {
        using var reader = new StreamReader(entry.Open());
        while (reader.ReadLine() is { } line)
        {
            if (IsInText(line) || IsInPickle(line))
                return true;
        }

        return IsInText(entry.FullName);
    }

    // Stored directories and .npz files are archives themselves.
    private bool IsInArchive(ZipArchiveEntry entry)
    {
        using (var start = entry.Open())
        {
            if (start.ReadByte() != 'P' || start.ReadByte() != 'K')
                return false;
        }

        try
        {
            using var inner = new ZipArchive(entry.Open());
            return inner.Entries.Any(IsInEntry);
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    // The plug-in of a notebook has its constants and file names in Base64.
    private bool IsInPickle(string line) => Pickle().Match(line) is { Success: true } match && match.Groups[1].Length % 4 == 0
        && IsInText(Encoding.UTF8.GetString(Convert.FromBase64String(match.Groups[1].Value)));

    private bool IsInText(string text) => _pattern?.IsMatch(text) == true;

    [GeneratedRegex("""b64decode\("([A-Za-z0-9+/]+={0,2})"\)""")]
    private static partial Regex Pickle();
}
