using System.Security;
using System.Security.Cryptography;
using System.Text;

namespace Starling.Client.Programs;

/// <summary>
/// Builds one file of C# against the libraries beside this tool, in a folder of the user's, and only where something has changed.
/// </summary>
/// <param name="source">Full path of the file.</param>
internal sealed class ProgramBuild(string source)
{
    private static readonly string _tool = AppContext.BaseDirectory;

    private readonly string _folder = Path.Combine(Root(), Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(source)))[..16]);

    /// <summary>The assembly, built if it is older than the file, the project or the tool.</summary>
    /// <param name="log">Is told that a build takes a moment.</param>
    /// <exception cref="InputException">The file does not compile: one fault per error, with its line.</exception>
    public string Assembly(TextWriter log)
    {
        // With a word before it, since starling.cs would else make another assembly of that name.
        var name = $"program.{Path.GetFileNameWithoutExtension(source)}";
        var (project, assembly) = (Path.Combine(_folder, "program.csproj"), Path.Combine(_folder, "out", name + ".dll"));
        var packages = ReadPackages();
        var text = Project(name, packages);
        if (!File.Exists(project) || File.ReadAllText(project) != text)
        {
            Directory.CreateDirectory(_folder);
            File.WriteAllText(project, text);
        }

        string[] inputs = [source, project, Path.Combine(_tool, "starling.dll")];
        if (inputs.All(file => File.GetLastWriteTimeUtc(file) < File.GetLastWriteTimeUtc(assembly)))
            return assembly;
        log.WriteLine($"starling: building {Path.GetFileName(source)}");
        Build(project, assembly, hasPackages: packages.Length > 0);
        File.SetLastWriteTimeUtc(assembly, TimeProvider.System.GetUtcNow().UtcDateTime);
        return assembly;
    }

    private static string Root()
    {
        var user = Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify);
        return Path.Combine(user.Length > 0 ? user : Path.GetTempPath(), "starling", "programs");
    }

    private static IEnumerable<string> ListLibraries() => Directory.GetFiles(_tool, "Starling.*.dll")
        .Union([Path.Combine(_tool, "starling.dll"), Path.Combine(_tool, "TorchSharp.dll")])
        .Where(File.Exists).Order(StringComparer.Ordinal);

    private void Build(string project, string assembly, bool hasPackages)
    {
        var sdk = DotnetSdk.Find() ?? throw new InputException(
            $"{source}: a C# plug-in needs the .NET 11 SDK, which was not found. Install it from "
            + "https://dotnet.microsoft.com/download/dotnet/11.0 and put 'dotnet' on your PATH, or pass a compiled plug-in (.dll).");
        var (code, output) = !hasPackages && DirectCompiler.Find(sdk) is { } compiler
            ? compiler.Compile(source, ListLibraries(), assembly)
            : sdk.Run(["build", project, "-c", "Release", "-v", "quiet", "-nologo", "-o", Path.GetDirectoryName(assembly)!]);
        if (code == 0)
            return;
        var lines = output.Split('\n').Where(line => line.Contains("error", StringComparison.Ordinal));
        string[] faults = [.. lines.Select(Short).Distinct()];
        throw new InputException(faults.Length > 0 ? faults : [$"{source}: the plug-in failed to build: {output}"]);
    }

    // my.cs(12,5): error CS0103: … [/…/program.csproj] becomes my.cs:12: ….
    private static string Short(string line)
    {
        var end = line.Contains("program.csproj]", StringComparison.Ordinal) ? line.LastIndexOf(" [", StringComparison.Ordinal) : -1;
        return Regex.Replace((end < 0 ? line : line[..end]).Trim(), @"\((\d+),\d+\): error \w+:", ":$1:");
    }

    private string ReadPackages()
    {
        var packages = new StringBuilder();
        var head = File.ReadLines(source).Index().TakeWhile(line => line.Item.Length == 0 || line.Item[0] is '#' or '/');
        foreach (var (number, line) in head)
        {
            if (line.StartsWith("#:", StringComparison.Ordinal))
                packages.Append(Directive(line, number + 1));
        }

        return packages.ToString();
    }

    private string Project(string name, string packages)
    {
        return $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <AssemblyName>{SecurityElement.Escape(name)}</AssemblyName>
                <Nullable>enable</Nullable>
                <ImplicitUsings>enable</ImplicitUsings>
                <Features>FileBasedProgram</Features>
                <EnableDefaultItems>false</EnableDefaultItems>
                <UseAppHost>false</UseAppHost>
                <NuGetAudit>false</NuGetAudit>
                <TreatWarningsAsErrors>false</TreatWarningsAsErrors>
              </PropertyGroup>
              <ItemGroup>
                <Compile Include="{SecurityElement.Escape(source)}" />
                <Reference Include="{SecurityElement.Escape(string.Join(';', ListLibraries()))}" Private="false" />
            {packages}  </ItemGroup>
            </Project>

            """;
    }

    private string Directive(string line, int number)
    {
        var (kind, value) = line[2..].Split(' ', 2, StringSplitOptions.TrimEntries) is [var word, var rest]
            ? (word, rest)
            : (line[2..], "");
        var (name, version) = value.Split(kind == "property" ? '=' : '@', 2) is [var a, var b] ? (a, b) : (value, "*");
        return kind switch
        {
            "package" =>
                $"    <PackageReference Include=\"{SecurityElement.Escape(name)}\" Version=\"{SecurityElement.Escape(version)}\" />\n",
            // They say what the tool brings: for editors, and for `dotnet run`.
            "project" or "property" => "",
            _ => throw new InputException(
                $"{source}:{number}: '#:{kind}' is unknown; allowed: #:package NAME@VERSION, #:project, #:property"),
        };
    }
}
