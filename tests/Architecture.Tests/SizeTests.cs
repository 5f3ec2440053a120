using System.Text.RegularExpressions;
using Xunit;

namespace Starling.Architecture.Tests;

public sealed partial class SizeTests
{
    private const int MaxLines = 300;
    private const int MaxWidth = 140;

    private static readonly (string Name, string Path, int Lines)[] _types =
    [
        .. Repository.Below("src", ".cs").Concat(Repository.Below("tests", ".cs")).Concat(Repository.Below("bench", ".cs"))
            .SelectMany(file => Types().Matches(file.Text)
                .Select(type => (type.Groups["name"].Value, file.Path, type.Value.AsSpan().Count('\n') + 1))),
    ];

    // Programs may rely on each public type, so only those that the manual needs are public.
    [Fact]
    public void AtMost160Types_ArePublic_OutsideProtos()
    {
        var counts = Repository.Projects.Except(["Protos"]).Select(project =>
        {
            using var module = Mono.Cecil.ModuleDefinition.ReadModule(Repository.LocateAssembly(project));
            return module.GetTypes().Count(type => IsVisible(type) && !type.Namespace.StartsWith("OrleansCodeGen", StringComparison.Ordinal));
        });

        Assert.InRange(counts.Sum(), 1, 160);

        static bool IsVisible(Mono.Cecil.TypeDefinition type) => type.IsPublic || (type.IsNestedPublic && IsVisible(type.DeclaringType));
    }

    [Fact]
    public void NoType_IsLongerThan300Lines()
    {
        var tooLong = _types.Where(type => type.Lines > MaxLines).Select(type => $"{type.Path}: {type.Name} has {type.Lines} lines");

        Assert.Contains(_types, type => type.Name == nameof(SizeTests));
        Assert.True(!tooLong.Any(), $"Split by topic what is longer than {MaxLines} lines:\n{string.Join('\n', tooLong)}");
    }

    [Fact]
    public void NoType_IsSpreadOverFiles()
    {
        var spread = _types.GroupBy(type => (Path.GetDirectoryName(type.Path), type.Name))
            .Where(type => type.DistinctBy(part => part.Path).Count() > 1)
            .Select(type => string.Join(", ", type.Select(part => part.Path)));

        Assert.True(!spread.Any(), $"Make smaller types instead of parts of one:\n{string.Join('\n', spread)}");
    }

    // The type of a native function cannot be broken.
    [Fact]
    public void NoLine_OfTheProduct_IsWiderThan140Characters()
    {
        var tooWide = Repository.Below("src", ".cs")
            .SelectMany(file => file.Text.Split('\n').Index().Where(line => line.Item.Length > MaxWidth && !line.Item.StartsWith("using ", StringComparison.Ordinal))
                .Select(line => $"{file.Path}:{line.Index + 1}"));

        Assert.True(!tooWide.Any(), $"Wrap what is wider than {MaxWidth} characters:\n{string.Join('\n', tooWide)}");
    }

    // From the declaration to the brace, neither of them indented: namespaces have no braces.
    [GeneratedRegex(
        @"^[a-z][^\n;=/""]*\b(?:class|struct|interface|record|enum) (?<name>\w+(?:<[^>\n]*>)?)[^;{]*\n\{\n.*?^\}",
        RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Types();
}
