namespace Starling.Client.Tests.Shipping;

/// <summary>The installed tool and a program on the packages, made once by the commands of docs/guides/csharp.md.</summary>
public sealed class ShippedPackages : IDisposable
{
    private readonly TempFolder _folder = new();

    public ShippedPackages()
    {
        Published = ShippedTool.Published;
        Assert.True(File.Exists(PublishedTool.Assembly));
        var blocks = CodeBlock.OfLibrary.ToArray();
        Assert.Equal(["", "yaml", "csharp", "text", "csharp", "text", "csharp", "", ""], blocks.Select(block => block.Language));
        var setUp = CodeBlock.In(CodeBlock.LibraryPage).Take(2).Select(block => block.Code).ToArray();
        var pack = setUp[0].Split('\n').Single(line => line.StartsWith("dotnet pack ", StringComparison.Ordinal));

        // What tests and ./starling have built is not built again, and this machine's own tools stay as they are.
        // The package directory must stay the same, or MSBuild compiles and precompiles everything again, here and for the wheel.
        Assert.Contains("--global", setUp[1], StringComparison.Ordinal);
        var hasOrdinaryBuild = AppContext.BaseDirectory.StartsWith(SourceTree.Path("tests"), StringComparison.Ordinal);
        var packing = $"{pack}\n{setUp[1]}".Replace("../packages", _folder["packages"], StringComparison.Ordinal)
            .Replace("pack -c Release", $"pack -c Release {(hasOrdinaryBuild ? "--no-build" : "-p:RunAnalyzers=false")}", StringComparison.Ordinal)
            .Replace("StarlingTool=true", "StarlingTool=true --artifacts-path .starling/build", StringComparison.Ordinal)
            .Replace("--global", $"--tool-path {_folder["tools"]}", StringComparison.Ordinal);
        Run(SourceTree.Root, packing, environment: []);
        Installed = new(_folder["tools/starling"], Path.GetDirectoryName(
            Directory.GetFiles(_folder["tools"], "DotnetToolSettings.xml", SearchOption.AllDirectories).Single())!);

        RunInCheckout(setUp[0].Replace(pack, "", StringComparison.Ordinal));
        Run(_folder.Path, blocks[0].Code);
        _folder.Write("study/experiment.yaml", blocks[1].Code);
        Printed = [.. ((int[])[2, 4]).Select(program =>
        {
            _folder.Write("study/Program.cs", blocks[program].Code);
            return (blocks[program + 1].Code, Run(_folder["study"], "dotnet run -c Release"));
        })];
        _folder.Write("study/Program.cs", blocks[6].Code);
        Run(_folder["study"], blocks[7].Code);
        Program = new("dotnet", _folder["study/bin/Release/net11.0"], _folder["study/bin/Release/net11.0/study.dll"]);
        WithoutLibtorch = Program.RefuseTorch();
        Run(_folder["study"], $"{blocks[8].Code}dotnet build -c Release");
        LibtorchCommand = blocks[8].Code.Trim();
    }

    /// <summary>What the page says that its first programs print, and what they printed.</summary>
    internal (string Expected, string Found)[] Printed { get; }

    /// <summary>What <c>./starling</c> runs.</summary>
    internal ShippedTool Published { get; }

    internal ShippedTool Installed { get; }

    /// <summary>A program of one's own.</summary>
    internal ShippedTool Program { get; }

    /// <summary>What the program said before it had libtorch.</summary>
    internal string WithoutLibtorch { get; }

    /// <summary>The command that gave it to the program.</summary>
    internal string LibtorchCommand { get; }

    /// <summary>Runs commands in a directory that stands for a checkout, with its examples. The packages are in its parent.</summary>
    internal string RunInCheckout(string commands)
    {
        if (!Directory.Exists(_folder["checkout"]))
        {
            _folder.Copy(SourceTree.Path("examples/torchsharp"), "checkout/examples/torchsharp");
            _folder.Copy(SourceTree.Path("examples/csharp"), "checkout/examples/csharp");
        }

        return Run(_folder["checkout"], commands);
    }

    public void Dispose() => _folder.Dispose();

    // Other packages are this machine's, or fetched; ours are unpacked here, so that no later build finds them.
    private string Run(string where, string commands)
    {
        var user = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        var packages = Environment.GetEnvironmentVariable("NUGET_PACKAGES") ?? Path.Combine(user, ".nuget", "packages");
        return Run(where, commands, [("RestorePackagesPath", _folder["unpacked"]), ("RestoreFallbackFolders", packages)]);
    }

    private static string Run(string where, string commands, (string Name, string Value)[] environment)
    {
        var (code, output, errors) = ShippedTool.Start("bash", where, ["-ec", commands], [.. environment, ("MSBUILDDISABLENODEREUSE", "1")]);
        Assert.True(code == 0, $"{commands}\n{output}\n{errors}");
        return output;
    }
}
