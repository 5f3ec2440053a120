using System.Reflection;
using System.Text;

namespace Starling.Simulation.Tests.Experiments.Inputs;

/// <summary>Changes single bytes of this assembly's file. ShippedToolTests edits and rebuilds a project.</summary>
[Integration]
public sealed class AssemblyHashTests : IDisposable
{
    private static readonly Assembly _assembly = typeof(AssemblyHashTests).Assembly;
    private static readonly Guid _build = _assembly.ManifestModule.ModuleVersionId;
    private static readonly string? _original = AssemblyHash.Compute(_assembly.Location, _build);

    private readonly TempFolder _folder = new();

    private enum Marker : long
    {
        Value = 0x1F2E3D4C5B6A7988,
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("number")]
    [InlineData("string")]
    [InlineData("array")]
    [InlineData("constant")]
    [InlineData("called method")]
    [InlineData("an argument that only this attribute has")]
    public void AChangeOfCodeOrConstants_ChangesTheHash(string what)
    {
        byte[] pattern = what switch
        {
            "number" => BitConverter.GetBytes(0.918273645546372),
            "string" => Encoding.Unicode.GetBytes("a string that only this test has"),
            "array" => [201, 7, 93, 144, 58, 233, 17, 86, 175, 29, 250, 61],
            "constant" => BitConverter.GetBytes((long)Enum.GetValues<Marker>()[0]),
            "called method" => Encoding.UTF8.GetBytes("get_ModuleVersionId"),
            _ => Encoding.UTF8.GetBytes(what),
        };

        Assert.NotEqual(_original, HashWithOtherEnd(pattern, _build));
    }

    [Fact]
    public void AnotherModuleVersionIdOrAssemblyAttribute_KeepsTheHash()
    {
        var other = _build.ToByteArray();
        other[^1] ^= 1;

        Assert.Equal(_original, HashWithOtherEnd(_build.ToByteArray(), new(other)));
        Assert.Equal(_original, HashWithOtherEnd(Encoding.UTF8.GetBytes(".NETCoreApp,Version=v11.0"), _build));
    }

    [Fact]
    public void AFileThatIsNotTheLoadedBuild_HasNoHash()
    {
        Assert.Null(AssemblyHash.Compute(_assembly.Location, Guid.Empty));
        Assert.Null(AssemblyHash.Compute("", _build));
        Assert.Null(AssemblyHash.Compute(_folder.Write("half.dll", "MZ"), _build));
    }

    private string HashWithOtherEnd(byte[] pattern, Guid build)
    {
        var file = File.ReadAllBytes(_assembly.Location);
        var start = file.AsSpan().IndexOf(pattern);
        Assert.True(start > 0);
        file[start + pattern.Length - 1] ^= 1;
        return Assert.IsType<string>(AssemblyHash.Compute(_folder.Write("edited.dll", file), build));
    }
}
