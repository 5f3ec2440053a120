using System.Text.RegularExpressions;

namespace Starling.Client.Tests.Shipping;

/// <summary>What people get runs what the documents promise.</summary>
[Long]
public sealed class ShippedToolTests(ShippedPackages packages) : IClassFixture<ShippedPackages>, IDisposable
{
    private static readonly string[] _ways = [nameof(ShippedPackages.Published), nameof(ShippedPackages.Installed), nameof(ShippedPackages.Program)];

    private readonly TempFolder _folder = new();

    public static TheoryData<string> Ways => [.. _ways];

    public void Dispose() => _folder.Dispose();

    [PyTorchTheory(OnEveryPython = false)]
    [MemberData(nameof(Ways))]
    public void EveryKindOfModelAndOfData_IsTrained(string way)
    {
        PyTorch.Run(_folder.Path, "torch.jit.script(nn.Sequential(nn.Flatten(), nn.Linear(64, 10))).save('net.pt')");
        var script = SmallExperiments.Write(_folder, "torchscript", "{ source: digits, clients: 2 }", "{ kind: torchscript, path: net.pt }");
        string[] files = [script, .. SmallExperiments.OfModels(_folder), .. SmallExperiments.OfSources(_folder)];

        var (code, output, errors) = Tool(way).Run(_folder.Path, ["run", .. files, "--quiet"]);

        Assert.True(code == 0, errors);
        Assert.Equal(files.Length, output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Count(run => File.Exists(Path.Combine(run, "model.npz"))));
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public void EveryCommand_HasHelp(string way)
    {
        var commands = Directory.GetFiles(SourceTree.Path("tests/Client.Tests/Snapshots"), "help*.txt")
            .Select(file => Path.GetFileNameWithoutExtension(file).Split('-')[1..]).ToArray();

        Assert.All(commands.AsParallel().Select(command => Tool(way).Run(_folder.Path, [.. command, "--help"])), help =>
        {
            Assert.Equal((0, ""), (help.Code, help.Errors));
            Assert.Contains("Usage:", help.Output, StringComparison.Ordinal);
        });
    }

    // Without the CUDA build, a GPU needs a Python worker.
    [Theory]
    [MemberData(nameof(Ways))]
    public void EveryWay_HasTheCodeOfThePythonWorkers(string way)
    {
        var expected = ReadSources(SourceTree.Root);

        Assert.Contains("start.py", expected.Keys);
        Assert.Equal(expected, ReadSources(Tool(way).Folder));

        static Dictionary<string, string> ReadSources(string root)
        {
            var package = Path.Combine(root, "python", "starling");
            return Directory.GetFiles(package, "*.py", SearchOption.AllDirectories)
                .ToDictionary(file => Path.GetRelativePath(package, file), File.ReadAllText);
        }
    }

    [Fact]
    public void TheFirstPrograms_PrintWhatTheirPageSays() =>
        Assert.All(packages.Printed, program => Assert.Equal(program.Expected, program.Found));

    [Fact]
    public void EveryWay_EndsWithTheSameHash()
    {
        var hashes = _ways.Select(way => ProgramTests.HashIn(
            Tool(way).Run(_folder.Path, "run", SourceTree.Path("examples/quickstart.yaml"), "--set", "rounds=2").Output));

        Assert.Single(hashes.Distinct());
        Assert.Contains(
            "\"System.Runtime.TieredPGO\": false", File.ReadAllText(Path.Combine(packages.Program.Folder, "study.runtimeconfig.json")), StringComparison.Ordinal);
    }

    [Fact]
    public void ProgramWithoutLibtorch_SaysWithWhatCommandItComes() => Assert.Equal(
        $"error: torch.yaml:3: model.kind: this model requires torch, but libtorch is not installed; add it to your project: {packages.LibtorchCommand}\n",
        packages.WithoutLibtorch);

    [Theory]
    [InlineData(nameof(ShippedPackages.Published), "and run ./starling again to download it")]
    [InlineData(nameof(ShippedPackages.Installed), "remove the tool with `dotnet tool uninstall` and install it again")]
    public void ToolWithoutLibtorch_SaysHowItComesBack(string way, string remedy)
    {
        var folder = Directory.CreateDirectory(_folder[".starling/tool"]).FullName;
        foreach (var file in Directory.GetFiles(Tool(way).Folder).Where(file => !Path.GetFileName(file).StartsWith("libtorch", StringComparison.Ordinal)))
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));

        var said = new ShippedTool("dotnet", folder, Path.Combine(folder, "starling.dll")).RefuseTorch();

        Assert.EndsWith($"{remedy}\n", said, StringComparison.Ordinal);
        Assert.Single(said.TrimEnd().Split('\n'));
    }

    [Fact]
    public void TheExampleProject_TrainsAndPredicts_AndTheComponentsOfTheReferenceCompileInIt()
    {
        var blocks = CodeBlock.In(CodeBlock.LibraryPage).ToArray();
        var reference = CodeBlock.In("docs/reference/csharp-components.md").ToArray();
        var components = Directory.GetFiles(SourceTree.Path("tests/Simulation.Tests/Extending"))
            .Where(path => !path.EndsWith("Tests.cs", StringComparison.Ordinal)).ToArray();
        foreach (var path in components)
            _folder.Write(Path.GetFileName(path), Regex.Replace(File.ReadAllText(path), "namespace .*", ""));
        _folder.Write("Namespaces.cs", reference[^1].Code);

        var remedy = Regex.Match(File.ReadAllText(SourceTree.Path("docs/guides/troubleshooting.md")), "put `(.*;)` at its start");
        Assert.True(remedy.Success);
        _folder.Write("Remedy.cs", $"internal static class Remedy {{ public static void Apply() {{ {remedy.Groups[1].Value} }} }}");

        var first = Array.FindIndex(blocks, block => block.Code.Contains("cp -r examples/torchsharp", StringComparison.Ordinal));
        var output = packages.RunInCheckout(blocks[first].Code.Replace("dotnet run", $"cp '{_folder.Path}'/*.cs .\ndotnet run"));

        Assert.Equal(10, components.Length);
        Assert.EndsWith(HideLastDigit(blocks[first + 1].Code), HideLastDigit(output), StringComparison.Ordinal);

        static string HideLastDigit(string text) => Regex.Replace(text, @"0\.9\d", "0.9");
    }

    // File-based apps turn off the reflection and the dynamic code that runs and servers need.
    [Exhaustive]
    [Fact]
    public void TheThreePrograms_RunAsFileBasedApps()
    {
        var port = FreePort.Next();
        var setUp = CodeBlock.In(CodeBlock.LibraryPage)
            .Single(block => block.Code.Contains("cp -r examples/csharp", StringComparison.Ordinal)).Code;

        var output = packages.RunInCheckout($$"""
            {{setUp}}
            sed -i 's/:5080/:{{port}}/; s/seeds: 5/seeds: 1/' *.cs
            for program in cluster site study; do
              dotnet build $program.cs --artifacts-path build/$program -o bin/$program -p:CreateHardLinksForCopyLocalIfPossible=true >&2
            done
            dotnet bin/cluster/cluster.dll serve --urls http://127.0.0.1:{{port}},http://127.0.0.1:0 >server.log 2>&1 &
            trap 'kill $!; wait' EXIT
            dotnet bin/study/study.dll | wc -l
            timeout 60 sh -c 'until grep -q http: server.log; do sleep 0.1; done'
            dotnet bin/cluster/cluster.dll
            dotnet bin/cluster/cluster.dll submit site.yaml --server http://127.0.0.1:{{port}} >&2
            dotnet bin/site/site.dll
            """);

        Assert.Matches(@"^8\ntest loss 0\.[01]\d\nComplete\n$", output);
    }

    [Fact]
    public void AStudyInAProject_TrainsAgainOnlyAfterAnEditOfItsCode()
    {
        var output = packages.RunInCheckout("""
            mkdir -p ../edited/library
            cp -r examples/torchsharp ../edited/app
            cd ../edited
            cp ../study/nuget.config .
            mv app/Net.cs library
            sed -i s/internal/public/ library/Net.cs
            grep -v 'OutputType\|libtorch' app/digits.csproj >library/library.csproj
            sed -i 's,<ItemGroup>,&<ProjectReference Include="../library/library.csproj" />,' app/digits.csproj
            sed 's/kind: net/kind: linear/' app/fedavg.yaml >app/linear.yaml
            build() { dotnet build app -c Release -o out -p:CreateHardLinksForCopyLocalIfPossible=true "$@" >&2; }
            study() {
              "$@" app/linear.yaml app/fedavg.yaml --seeds 2 --set rounds=2 --out study >&2
              echo "$(ls study/linear | wc -l) $(ls study/fedavg | wc -l)"
            }
            build && study ../tools/starling run out/digits.dll
            mv ../edited ../moved && cd ../moved
            echo '// A comment.' >>library/Net.cs
            build -p:SourceRevisionId=abc123 && study ../tools/starling run out/digits.dll
            sed -i 's/flatten(1)/flatten(1).tanh()/' library/Net.cs
            build && study dotnet out/digits.dll run
            study ../tools/starling run out/digits.dll
            """);

        // The runs of the built-in arm and of the module after each command.
        Assert.Equal("2 2\n2 2\n2 4\n2 4\n", output);
    }

    private ShippedTool Tool(string way) => way switch
    {
        nameof(ShippedPackages.Published) => packages.Published,
        nameof(ShippedPackages.Installed) => packages.Installed,
        _ => packages.Program,
    };
}
