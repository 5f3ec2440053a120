namespace Starling.Runs.Studies.Supplement;

/// <summary>The modules of a plug-in, as this command has loaded them, and the files that they open.</summary>
internal sealed class ProjectCode
{
    private readonly ProgramSource _program;
    private readonly ProjectLayout _layout;

    // The directory to which the names of the modules are relative, and its path in the supplement.
    private readonly string _home;
    private readonly string _target;

    public ProjectCode(ProgramSource program, ProjectLayout layout)
    {
        _program = program;
        _layout = layout;
        _home = FindHome(program);
        IsNotebook = program.Code is { } code && NotebookFile.ComputeHash(code) is not null;
        _target = (IsNotebook ? null : layout.FindInProject(_home)) ?? ".";

        // A plug-in with relative imports is recorded twice, and works only within its package.
        var packaged = program.Imports.FirstOrDefault(name => name == ProjectLayout.FindBelow(_home, program.Path));
        PlugIn = ProjectLayout.JoinPath(_target, packaged ?? program.Name);
    }

    /// <summary>The plug-in's path in the supplement.</summary>
    public string PlugIn { get; }

    /// <summary>Whether the plug-in holds the definitions of a notebook. It is left out, because these include its globals.</summary>
    public bool IsNotebook { get; }

    /// <summary>Lists the modules under their paths in the supplement. Kept runs know those that only training imports.</summary>
    public IEnumerable<PlugInFile> ListModules(IEnumerable<Manifest> runs)
    {
        if (_program.Code is not { } code)
            yield break;
        if (!IsNotebook)
            yield return new(PlugIn, code.Files[0].Content);
        if (_program.Imported is not { } imported)
            yield break;
        var modules = imported.CreateRecord(_program).Concat(runs.SelectMany(run => run.Inputs?.Modules?.ToArray() ?? []));
        foreach (var (name, version) in modules.DistinctBy(module => module.Key).Where(module => module.Key != code.Name))
        {
            if (imported.Read(name, version.Place, _program) is { } content)
                yield return new(LocateModule(name, version.Place), content);
        }
    }

    /// <summary>Lists the existing files that the code has opened, in their current versions.</summary>
    /// <param name="optionPaths">The paths that the code receives as options, which the supplement's experiments relocate.</param>
    public IEnumerable<NeededFile> ListOpened(IEnumerable<Manifest> runs, IReadOnlyCollection<string> optionPaths)
    {
        if (_program.Opened is not { } opened)
            yield break;
        var names = opened.CreateRecord(earlier: null).Keys.Union(runs.SelectMany(run => run.Program?.OpenedFiles?.Keys ?? []));
        foreach (var name in names.Where(name => opened.FindVersion(name) != OpenedFiles.Missing))
        {
            var path = Path.GetFullPath(OpenedFiles.Locate(name, Path.GetDirectoryName(_program.Path)!));
            var target = LocateOpened(name, path, optionPaths);
            var version = opened.FindVersion(name);
            yield return new(target ?? _layout.Locate(path), PlugInCode.IsHash(version) ? version : null) { HasFixedPath = target is null };
        }
    }

    // A package's root, or the project of a generated plug-in, is not the directory of the plug-in's file.
    private static string FindHome(ProgramSource program)
    {
        var homes = from file in program.Imported?.ByPath.ToArray() ?? []
                    let name = file.Value.Name
                    where program.Imports.Contains(name) && file.Key.Replace('\\', '/').EndsWith($"/{name}", StringComparison.Ordinal)
                    orderby name
                    select Path.TrimEndingDirectorySeparator(file.Key[..^name.Length]);
        return homes.FirstOrDefault() ?? Path.GetDirectoryName(Path.GetFullPath(program.Path))!;
    }

    // Workers search the plug-in's directory and the working directory.
    private string LocateModule(string name, string? place)
    {
        if (place?.StartsWith(ImportedFiles.SearchPrefix, StringComparison.Ordinal) == true && !File.Exists(Path.Combine(_home, name)))
            return place[ImportedFiles.SearchPrefix.Length..];
        var loaded = place is null or ['<', ..] ? null : _layout.FindInProject(Path.GetFullPath(place));
        return loaded ?? ProjectLayout.JoinPath(_target, name);
    }

    private string? LocateOpened(string name, string path, IReadOnlyCollection<string> optionPaths)
    {
        foreach (var option in optionPaths)
        {
            if (ProjectLayout.FindBelow(option, path) is { } rest)
                return rest == "." ? _layout.Locate(option) : ProjectLayout.JoinPath(_layout.Locate(option), rest);
        }

        if (!Path.IsPathRooted(name) && !name.StartsWith(OpenedFiles.PlugInPrefix, StringComparison.Ordinal))
            return name;
        return ProjectLayout.FindBelow(_home, path) is { } inside ? ProjectLayout.JoinPath(_target, inside) : null;
    }
}
