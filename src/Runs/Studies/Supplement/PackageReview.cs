namespace Starling.Runs.Studies.Supplement;

/// <summary>What an author should know before sending study.zip.</summary>
/// <param name="Note">Names the files that a reviewer must add, or null.</param>
/// <param name="Warning">Names the entries that reveal the author, or null.</param>
internal sealed record PackageReview(string? Note, string? Warning)
{
    /// <summary>The file beside the package that lists all such entries.</summary>
    public const string ListName = "not-anonymous.txt";

    private const int MaxShownNames = 3;

    /// <summary>Reviews a package, and writes or removes the list beside it.</summary>
    public static PackageReview Write(string package, PersonalTraces traces)
    {
        var name = Path.GetFileName(package);
        string[] missing = [.. SupplementIndex.Read(package)?.FilesToAdd.Select(file => file.Path) ?? []];
        var shown = Escapes.OneLine(TextLayout.ShortenList(missing, MaxShownNames));
        var note = missing.Length == 0 ? null : $"{name} leaves out {shown}; see its {SupplementReadme.Name}.";
        string[] entries = [.. traces.ListEntries(package).OrderBy(entry => entry.Split('/')[0] != StudySupplement.CodeFolder)];
        var list = Path.Combine(Path.GetDirectoryName(package)!, ListName);
        if (entries.Length == 0)
        {
            File.Delete(list);
            return new(note, Warning: null);
        }

        AtomicFile.Write(list, string.Concat(entries.Select(entry => $"{entry}\n")));
        var others = entries.Length == 1 ? "" : $" and {entries.Length - 1} more (see {ListName})";
        return new(note, $"{name} is not anonymous: your home directory or user name is in {Escapes.OneLine(entries[0])}{others}.");
    }
}
