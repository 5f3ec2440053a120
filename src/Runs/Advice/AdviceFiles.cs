namespace Starling.Runs.Advice;

/// <summary>The files that <c>advise</c> writes, as full paths. None of them is one of its inputs.</summary>
/// <param name="Folder">The output directory, which also receives the runs.</param>
/// <param name="Best">The recommended experiment.</param>
/// <param name="Links">The links between all pairs of clients.</param>
/// <param name="Server">The links to a server, for a quorum.</param>
/// <param name="Notes">One sentence for each file that does not have its usual name.</param>
internal sealed record AdviceFiles(string Folder, string Best, string Links, string Server, IReadOnlyList<string> Notes)
{
    private const string Prefix = "advised-";

    /// <summary>Chooses the names. Where the usual name is that of an input, the file gets a prefix.</summary>
    /// <param name="folder">Full path of the output directory.</param>
    /// <param name="inputs">The command's inputs.</param>
    public static AdviceFiles In(string folder, InputGuard inputs)
    {
        List<string> notes = [];
        return new(folder, Free("best.yaml"), Free("links.csv"), Free("server.csv"), notes);

        string Free(string usual)
        {
            var name = usual;
            while (inputs.InputAt(Path.Combine(folder, name)) is not null)
                name = Prefix + name;
            if (name != usual)
                notes.Add($"{usual} is an input and was not changed. The output of that name is called {name} instead.");
            return Path.Combine(folder, name);
        }
    }
}
