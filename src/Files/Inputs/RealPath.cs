namespace Starling.Files.Inputs;

/// <summary>The full path of a file without symbolic links. The file need not exist.</summary>
internal static class RealPath
{
    private const int MaxLinks = 40;

    // .NET resolves a link only at the end of a path. A link's target may contain "..", which applies to the resolved directory.
    public static string Resolve(string path)
    {
        var (resolved, rest) = ("", new Stack<string>());
        Push(Path.GetFullPath(path));
        for (var links = 0; rest.TryPop(out var name);)
        {
            var next = Path.GetFullPath(Path.Combine(resolved, name));
            if (links < MaxLinks && new FileInfo(next).LinkTarget is { } target)
            {
                links++;
                Push(target);
            }
            else
                resolved = next;
        }

        return resolved;

        void Push(string part)
        {
            var root = Path.GetPathRoot(part) ?? "";
            resolved = root.Length > 0 ? root : resolved;
            var names = part[root.Length..].Split(['/', Path.DirectorySeparatorChar], StringSplitOptions.RemoveEmptyEntries);
            for (var i = names.Length - 1; i >= 0; i--)
                rest.Push(names[i]);
        }
    }
}
