using System.Reflection;
using System.Runtime.Loader;
using Starling.Python;
using Starling.Python.Workers;

namespace Starling.Client.Programs;

/// <summary>
/// A user's program behind a command, as in <c>starling run my.cs experiment.yaml</c>: one file of C#, which is built where it has changed,
/// or an assembly. It is loaded into this process and calls the command line with a larger catalogue, so that it runs with the settings and
/// the libraries of the tool.
/// </summary>
/// <param name="path">Full path of the file.</param>
internal sealed class ProgramFile(string path)
{
    private static bool _isTakenUp;

    /// <summary>The program that runs in this process; null: the tool alone does.</summary>
    public static ProgramSource? Running { get; private set; }

    /// <summary>The program that a command line names behind its command; null where there is none.</summary>
    /// <exception cref="InputException">The file does not exist.</exception>
    public static ProgramFile? Named(IReadOnlyList<string> args)
    {
        if (args.ElementAtOrDefault(PlaceIn(args)) is not { } name || !IsPlugIn(name))
            return null;
        if (args.ElementAtOrDefault(PlaceIn(args) + 1) is { } second && IsPlugIn(second))
            throw new InputException($"{second}: a command takes only one plug-in; put its definitions into {name}.");
        return File.Exists(name)
            ? new(Path.GetFullPath(name))
            : throw new InputException($"{name}: plug-in not found; create one with `starling new algorithm NAME`.");
    }

    /// <summary>What <see cref="StarlingTool"/> is told of the program that calls it; null where nothing was loaded for it.</summary>
    public static ProgramSource? Restore()
    {
        _isTakenUp = true;
        return Running;
    }

    /// <summary>Builds and loads the program and calls its entry point with the other arguments.</summary>
    /// <exception cref="InputException">It does not compile, or does not call the command line.</exception>
    public int Run(IReadOnlyList<string> args, TextWriter error, ToolEntry runTool)
    {
        string[] others = [.. args.Take(PlaceIn(args)), .. args.Skip(PlaceIn(args) + 1)];
        if (Path.GetExtension(path) == ".py")
            return RunPython(others, runTool);
        var source = new PlugInCode([new(Path.GetFileName(path), File.ReadAllBytes(path))]);
        var assembly = Path.GetExtension(path) == ".cs" ? new ProgramBuild(path).Assembly(error) : path;
        var packages = new AssemblyDependencyResolver(assembly);
        AssemblyLoadContext.Default.Resolving += (context, name) =>
            packages.ResolveAssemblyToPath(name) is { } found ? context.LoadFromAssemblyPath(found) : null;
        var loaded = AssemblyLoadContext.Default.LoadFromAssemblyPath(assembly);
        Running = new(source.Name, path, source.Sha256) { Code = source, Assembly = loaded };
        var entry = loaded.EntryPoint
            ?? throw new InputException($"{path}: the plug-in has no entry point; add `return await StarlingTool.RunAsync(args, …);`.");
        object? code;
        try
        {
            code = entry.Invoke(null, BindingFlags.DoNotWrapExceptions, null, entry.GetParameters().Length == 0 ? [] : [others], null);
        }
        catch (Exception failure) when (Running.Explain(failure) is { } fault)
        {
            throw new InputException(fault);
        }

        return _isTakenUp
            ? code as int? ?? ExitCode.Done
            : throw new InputException(
                $"{path}: the plug-in does not call Starling; add `return await StarlingTool.RunAsync(args, …);`.");
    }

    // Its code runs in processes of its own.
    private int RunPython(string[] args, ToolEntry runTool)
    {
        using var pool = new PlugInWorkers(path, args is ["serve", ..] ? PlugInOrigin.Server : PlugInOrigin.Command);
        var program = new PythonPlugIn(pool, CancellationToken.None);
        Running = program.Source;
        return runTool(args, program.AddTo).GetAwaiter().GetResult();
    }

    public static bool IsPlugIn(string argument) =>
        !argument.StartsWith('-') && Path.GetExtension(argument) is ".cs" or ".dll" or ".py";

    // Of the commands that read an experiment, `data show` alone has two words.
    public static int PlaceIn(IReadOnlyList<string> args) => args is ["data", "show", ..] ? 2 : 1;
}

/// <summary>Runs a command with the types that a plug-in adds, as <see cref="StarlingTool.RunAsync"/> does.</summary>
internal delegate Task<int> ToolEntry(string[] args, Func<Catalogue, Catalogue> extend);
