using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;

namespace Starling.Experiments.Inputs;

/// <summary>Finds the .NET code of the user's that an experiment depends on.</summary>
internal static partial class UserAssemblies
{
    private const string BuildSuffix = "-build";

    private static readonly ConditionalWeakTable<Assembly, Description> _descriptions = [];

    /// <summary>Returns the version of each assembly by its file name, or null if the experiment uses none.</summary>
    public static IReadOnlyDictionary<string, string>? ListVersions(Experiment experiment) =>
        ListVersions(experiment.Catalogue.Program, PlugInUse.SelectKinds(experiment, experiment.Catalogue));

    /// <summary>The same for all components of a catalogue.</summary>
    public static IReadOnlyDictionary<string, string>? ListVersions(Catalogue catalogue) =>
        ListVersions(catalogue.Program, catalogue.ListSections().SelectMany(section => section.Kinds));

    /// <summary>Lists the assemblies that two processes both have, in different versions. Either may have others besides.</summary>
    public static string[] ListDiffering(IReadOnlyDictionary<string, string>? own, IReadOnlyDictionary<string, string>? other)
    {
        if (own is null || other is null)
            return [];
        return [.. own.Keys.Where(name => other.TryGetValue(name, out var version) && version != own[name]).Order(StringComparer.Ordinal)];
    }

    private static SortedDictionary<string, string>? ListVersions(ProgramSource? program, IEnumerable<Kind> kinds)
    {
        if (program?.Workers is not null)
            return null;
        var code = kinds.SelectMany(kind => kind.Code);
        var found = code.Select(function => function.Method.Module.Assembly).Where(IsOfUser).ToHashSet();
        if (found.Count == 0)
            return null;

        // The program may pass constants or functions to the components of a library.
        if ((program?.Assembly ?? Assembly.GetEntryAssembly()) is { } entry && IsOfUser(entry))
            found.Add(entry);
        AddReferences(found);

        // A single-file plug-in is compared by its source.
        if (program is { Assembly: { } compiled } && Path.GetExtension(program.Name) == ".cs")
            found.Remove(compiled);
        var versions = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var assembly in found)
            versions[$"{assembly.GetName().Name}.dll"] = Describe(assembly).Version;
        return versions.Count > 0 ? versions : null;
    }

    /// <summary>Whether a version is only a module version ID, because the assembly's file could not be read.</summary>
    public static bool IsBuild(string version) => version.EndsWith(BuildSuffix, StringComparison.Ordinal);

    /// <summary>Whether an assembly is not part of .NET, Starling or TorchSharp, for which the kernel signature stands.</summary>
    public static bool IsOfUser(AssemblyName name) => !PlatformName().IsMatch(name.Name ?? "");

    private static bool IsOfUser(Assembly assembly) => IsOfUser(assembly.GetName());

    private static void AddReferences(HashSet<Assembly> found)
    {
        var pending = new Queue<Assembly>(found);
        while (pending.TryDequeue(out var assembly))
        {
            foreach (var reference in Describe(assembly).References)
            {
                if (found.Add(reference))
                    pending.Enqueue(reference);
            }
        }
    }

    private static Description Describe(Assembly assembly) => _descriptions.GetValue(assembly, static assembly =>
    {
        var build = assembly.ManifestModule.ModuleVersionId;
        var version = AssemblyHash.Compute(assembly.Location, build) ?? $"{build:N}{BuildSuffix}";
        var references = assembly.GetReferencedAssemblies().Where(IsOfUser).Select(name => LoadReference(assembly, name));
        return new(version, [.. references.OfType<Assembly>()]);
    });

    private static Assembly? LoadReference(Assembly user, AssemblyName name)
    {
        try
        {
            return (AssemblyLoadContext.GetLoadContext(user) ?? AssemblyLoadContext.Default).LoadFromAssemblyName(name);
        }
        catch (Exception e) when (e is IOException or BadImageFormatException)
        {
            // Code that cannot be loaded cannot affect a run.
            return null;
        }
    }

    [GeneratedRegex(
        @"^(?:(?:System|Orleans|Microsoft\.(?:AspNetCore|CSharp|Extensions|OpenApi|VisualBasic|Win32))(?:\..+)?|mscorlib|netstandard"
        + @"|TorchSharp|starling"
        + @"|Starling\.(?:Algorithms|Experiments|Files|Joining|Protos|Python|Reports|Rounds|Runs|Server|Timing|Training))$")]
    private static partial Regex PlatformName();

    private sealed record Description(string Version, Assembly[] References);
}
