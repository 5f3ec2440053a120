using System.Text.RegularExpressions;
using Mono.Cecil;

namespace Starling.Architecture.Tests;

/// <summary>The dependencies between the folders of a project, read from its compiled assembly.</summary>
internal static partial class FolderGraph
{
    /// <summary>Returns each use of a type that is declared in another folder of the project.</summary>
    /// <param name="sources">The project's source files.</param>
    public static IReadOnlyList<FolderUse> Uses(string assembly, IEnumerable<SourceFile> sources)
    {
        var folders = sources
            .SelectMany(file => Declaration().Matches(file.Text).Select(type => (
                Name: $"{Namespace().Match(file.Text).Groups[1].Value}.{type.Groups[1].Value}",
                Folder: file.Folder)))
            .Distinct().ToLookup(type => type.Name, type => type.Folder);
        using var module = ModuleDefinition.ReadModule(assembly);
        return
        [
            .. (from type in module.GetTypes()
                from used in UsedBy(type).SelectMany(WithArguments)
                from source in folders[NameOf(type)]
                from target in folders[NameOf(used)]
                where source != target
                select new FolderUse(source, target, NameOf(type), NameOf(used))).Distinct(),
        ];
    }

    /// <summary>Returns the pairs of folders that use each other directly.</summary>
    public static IEnumerable<(string One, string Other)> MutualPairs(IEnumerable<FolderUse> uses)
    {
        var edges = uses.Select(use => (use.From, use.To)).ToHashSet();
        return edges.Where(edge => string.CompareOrdinal(edge.From, edge.To) < 0 && edges.Contains((edge.To, edge.From))).Order();
    }

    /// <summary>Returns the uses that are part of a cycle of any length.</summary>
    public static IEnumerable<FolderUse> InCycles(IReadOnlyList<FolderUse> uses)
    {
        var reaches = uses.Select(use => (use.From, use.To)).ToHashSet();
        foreach (var via in uses.Select(use => use.From).Distinct())
            reaches.UnionWith([.. from a in reaches where a.To == via from b in reaches where b.From == via select (a.From, b.To)]);
        return uses.Where(use => reaches.Contains((use.To, use.From)));
    }

    private static IEnumerable<TypeReference?> UsedBy(TypeDefinition type) =>
    [
        type.BaseType,
        .. type.Interfaces.Select(implemented => implemented.InterfaceType),
        .. type.CustomAttributes.Select(attribute => attribute.AttributeType),
        .. type.Fields.Select(field => field.FieldType),
        .. type.Methods.SelectMany(method => method.Parameters.Select(parameter => parameter.ParameterType).Append(method.ReturnType)),
        .. type.Methods.Where(method => method.HasBody).SelectMany(method => method.Body.Instructions).SelectMany(code => code.Operand switch
        {
            TypeReference used => [used],
            GenericInstanceMethod method => [method.DeclaringType, .. method.GenericArguments],
            MemberReference member => [member.DeclaringType],
            _ => (TypeReference[])[],
        }),
    ];

    private static IEnumerable<TypeReference> WithArguments(TypeReference? type) => type switch
    {
        null or GenericParameter => [],
        GenericInstanceType generic => [generic.ElementType, .. generic.GenericArguments.SelectMany(WithArguments)],
        TypeSpecification wrapper => WithArguments(wrapper.ElementType),
        _ => [type],
    };

    // Nested types, including closures, count as the type that contains them.
    private static string NameOf(TypeReference type) => type.DeclaringType is { } outer ? NameOf(outer) : type.FullName.Split('`')[0];

    [GeneratedRegex(@"^(?:public|internal) (?:[a-z]+ )*?(?:record struct|class|record|struct|interface|enum) (\w+)", RegexOptions.Multiline)]
    private static partial Regex Declaration();

    [GeneratedRegex(@"^namespace ([\w.]+)", RegexOptions.Multiline)]
    private static partial Regex Namespace();
}

/// <summary>A type in one folder that uses a type in another.</summary>
internal sealed record FolderUse(string From, string To, string User, string Used);
