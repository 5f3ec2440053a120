using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Xunit;

namespace Starling.Architecture.Tests;

public sealed class ReferenceTests
{
    /// <summary>Bottom first: a project refers to those before it. Joining, a library for other programs, needs few of them.</summary>
    private static readonly string[] _layers = ["Protos", "Algorithms", "Files", "Training", "Timing", "Experiments", "Python", "Joining", "Rounds", "Runs", "Server", "Client"];

    private static readonly string[] _hostsAndTensors = ["Orleans", "Grpc", "AspNetCore", "TorchSharp", "Npgsql", "YamlDotNet", "Spectre", "CommandLine"];

    [Fact]
    public void Projects_AreTheLayersOfTheDesign() => Assert.Subset(_layers.ToHashSet(), Repository.Projects.ToHashSet());

    [Fact]
    public void References_PointDown()
    {
        foreach (var project in Repository.Projects)
        {
            foreach (var reference in Repository.Includes(project, "ProjectReference"))
            {
                var target = Path.GetFileNameWithoutExtension(reference.Replace('\\', '/')).Replace("Starling.", "", StringComparison.Ordinal);
                Assert.Contains(target, _layers);
                Assert.True(
                    Array.IndexOf(_layers, target) < Array.IndexOf(_layers, project),
                    $"src/{project} refers to {target}. References go down only, in the order {string.Join(", ", _layers.Reverse())}.");
            }
        }
    }

    [Fact]
    public void Algorithms_ReferToNoHostAndNoTensorPackage()
    {
        Assert.Empty(Repository.Includes("Algorithms", "ProjectReference"));
        Assert.DoesNotContain(Repository.Includes("Algorithms", "PackageReference"), IsForbidden);
        Assert.DoesNotContain(BuiltReferences("Algorithms"), IsForbidden);
    }

    // AddModel and AddTask extend the catalogue, so their signatures are above Training. They only pass their arguments on.
    [Fact]
    public void OnlyTraining_CallsTorchSharp_AndOnlyTheCataloguesExtensionsNameItsTypes()
    {
        Assert.Equal(["Runs", "Training"], FindProjects(metadata => metadata.AssemblyReferences.Any(one => IsTorchSharp(metadata, one))));
        Assert.Equal(["Training"], FindProjects(metadata => metadata.MemberReferences.Any(one => IsTorchSharp(metadata, metadata.GetMemberReference(one).Parent))));
        Assert.Single(Repository.Below("src/Runs", ".cs"), file => file.Text.Contains("TorchSharp.", StringComparison.Ordinal));
    }

    [Fact]
    public void TheClock_NeedsNoTorch() =>
        Assert.DoesNotContain(Repository.Includes("Timing", "ProjectReference"), reference => reference.Contains("Training", StringComparison.Ordinal));

    private static IEnumerable<string> FindProjects(Func<MetadataReader, bool> matches) => Repository.Projects.Order().Where(project =>
    {
        using var image = new PEReader(File.OpenRead(Repository.LocateAssembly(project)));
        return matches(image.GetMetadataReader());
    });

    private static bool IsTorchSharp(MetadataReader metadata, EntityHandle handle) => handle.Kind switch
    {
        HandleKind.AssemblyReference => metadata.GetString(metadata.GetAssemblyReference((AssemblyReferenceHandle)handle).Name) == "TorchSharp",
        HandleKind.TypeReference => IsTorchSharp(metadata, metadata.GetTypeReference((TypeReferenceHandle)handle).ResolutionScope),
        _ => false,
    };

    private static bool IsForbidden(string name) => _hostsAndTensors.Any(part => name.Contains(part, StringComparison.OrdinalIgnoreCase));

    /// <summary>What the compiled assembly refers to.</summary>
    private static string[] BuiltReferences(string project) =>
        [.. System.Reflection.Assembly.Load($"Starling.{project}").GetReferencedAssemblies().Select(name => name.Name!)];
}
