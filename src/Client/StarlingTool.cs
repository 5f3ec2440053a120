namespace Starling;

/// <summary>
/// Runs Starling's command line with your own algorithms, models and data sources. A C# plug-in calls <c>return await
/// StarlingTool.RunAsync(args, catalogue => …);</c> and is started with <c>starling run my.cs experiment.yaml</c>.
/// </summary>
public static class StarlingTool
{
    /// <summary>Runs one command.</summary>
    /// <param name="args">The command-line arguments, for example <c>run experiment.yaml</c>.</param>
    /// <param name="extend">Returns the catalogue with your types added, so that experiment files can name them; null adds nothing.</param>
    /// <returns>The exit code of the process.</returns>
    /// <exception cref="InputException">Two types in the same section have the same name.</exception>
    public static Task<int> RunAsync(string[] args, Func<Catalogue, Catalogue>? extend = null)
    {
        var catalogue = extend?.Invoke(Catalogue.BuiltIn) ?? Catalogue.BuiltIn;
        var program = ProgramFile.Restore();
        string[] taken = [.. catalogue.ListSections().SelectMany(TakenTwice)];
        return taken.Length == 0
            ? CommandLine.RunAsync(args, Terminal.OfProcess(), catalogue with { Program = program })
            : throw new InputException(taken);
    }

    private static IEnumerable<string> TakenTwice((string Name, IEnumerable<Kind> Kinds) list) =>
        from name in Catalogue.ListRepeatedNames(list.Kinds)
        select $"{list.Name} of the catalogue: '{name}' is already registered; choose another name";
}
