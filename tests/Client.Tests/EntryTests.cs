using System.Diagnostics;
using System.Runtime.Versioning;

namespace Starling.Client.Tests;

/// <summary>What <c>./starling</c> says when it cannot build: one line with the thing and the remedy, and exit code 1.</summary>
[UnsupportedOSPlatform("windows")]
[Integration]
public sealed class EntryTests : IDisposable
{
    private const string Sdk = "if [ \"$1\" = --list-sdks ]; then echo '11.0.100 [somewhere]'; exit; fi\n";
    private const string Building = "starling: building (the first time takes a few minutes)";

    private readonly TempFolder _folder = new();
    private string _path = "/usr/local/bin:/usr/bin:/bin";
    private string _device = "";

    [UnixTheory("Bash")]
    [InlineData("exit 127", "starling: the .NET 11 SDK is missing (found: none). Install it from https://dotnet.microsoft.com/download/dotnet/11.0 ")]
    [InlineData("echo '10.0.100 [somewhere]'", "starling: the .NET 11 SDK is missing (found: 10.0.100). Install it from ")]
    [InlineData(Sdk + "echo 'a.csproj : error NU1301: Unable to load the service index'; exit 1", "starling: NuGet packages could not be downloaded. Check the network, ")]
    [InlineData(Sdk + "echo 'error : No space left on device'; exit 1", "starling: the disk is full. Free up space in ")]
    public void WhatIsMissing_IsSaidInOneLine(string dotnet, string expected)
    {
        var (code, errors) = Run(dotnet);

        Assert.Equal(1, code);
        Assert.StartsWith(expected, Assert.Single(errors, line => !line.StartsWith("starling: building", StringComparison.Ordinal)), StringComparison.Ordinal);
    }

    [UnixFact("Bash")]
    public void AnythingElse_IsShownWhole()
    {
        var (code, errors) = Run(Sdk + "printf 'one\\ntwo\\n'; exit 3");

        Assert.Equal(1, code);
        Assert.Equal(["one", "two", "starling: the build failed (see above)."], errors.Skip(1));
    }

    [UnixFact("Bash")]
    public void Tool_IsBuiltOnceAndGetsArgumentsAndExitCode()
    {
        const string Publish = "if [ \"$1\" = publish ]; then mkdir -p \"$STATE/tool\"; touch \"$STATE/tool/starling.dll\"; exit; fi\n";
        var dotnet = Sdk + Publish.Replace("$STATE", Path.Combine(_folder.Path, ".starling"), StringComparison.Ordinal) + "shift; echo \"$@\" >&2; exit 5";

        var (first, second) = (Run(dotnet, "run", "a b.yaml"), Run(dotnet, "run", "a b.yaml"));

        Assert.Equal((5, 5), (first.Code, second.Code));
        Assert.Equal([Building, "run a b.yaml"], first.Errors);
        Assert.Equal(["run a b.yaml"], second.Errors);
    }

    [UnixFact("Bash")]
    public void WithoutGnuTimeout_TheQuickSuiteRunsThroughDotnetTest_AndOtherSuitesAreRejected()
    {
        var dotnet = Sdk + """
            [ "$1" = test ] || exit 0
            echo "$STARLING_TEST_TOOL $*" >&2
            exit 1
            """;
        _folder.Copy(SourceTree.Path("tests/runner"), "tests/runner");
        WriteProgram("timeout", "exit 127");

        var (code, errors) = Run(dotnet, "test");

        Assert.Equal((1, Building), (code, errors[0]));
        Assert.Contains("/.starling/tool/starling.dll test Starling.slnx -c Release --filter Category!=Slow ", errors[1]);
        Assert.Equal(2, Run(dotnet, "test", "--all").Code);
        Assert.Equal(0, Run(dotnet, "test", "--help").Code);
    }

    [UnixFact("Bash")]
    public void WithoutFlock_TheToolIsBuiltForEachDevice_AndAStaleLockIsRemoved()
    {
        var state = Directory.CreateDirectory(_folder[".starling"]).FullName;
        var dotnet = Sdk + $"""
            [ "$1" = publish ] || exec ls "{state}/tool" >&2
            for last; do :; done
            mkdir -p "{state}/tool" && touch "{state}/tool/starling.dll" "{state}/tool/$last"
            """;
        File.CreateSymbolicLink(Path.Combine(state, "owner"), $"{int.MaxValue}");
        _path = Directory.CreateDirectory(_folder["posix"]).FullName;
        foreach (var name in "bash cp cut dirname find head ln ls mkdir mv paste readlink rm sort touch".Split(' '))
            File.CreateSymbolicLink(Path.Combine(_path, name), File.Exists($"/bin/{name}") ? $"/bin/{name}" : $"/usr/bin/{name}");

        Assert.Equal([Building, "-p:StarlingDevice=cpu", "starling.dll"], With(""));
        Assert.Equal(["-p:StarlingDevice=cpu", "starling.dll"], With("cpu"));
        Assert.Equal([Building, "-p:StarlingDevice=cuda", "starling.dll"], With("cuda"));
        Assert.Equal(["starling: StarlingDevice is 'gpu'. Set it to cpu or cuda."], With("gpu"));
        Assert.Empty(Directory.GetFileSystemEntries(state, "owner"));

        string[] With(string device)
        {
            _device = device;
            return Run(dotnet).Errors;
        }
    }

    [Slow]
    [UnixTheory("Bash")]
    [InlineData("-dirty", 1)]
    [InlineData("", 0)]
    public void OnlyABuildOfUncommittedChanges_IsRepeatedAfterACommit(string suffix, int builds)
    {
        const string Commit = "git init -q && git -c user.name=a -c user.email=a commit -q --allow-empty -m next";
        var dotnet = Sdk + $"""
            cd "{_folder.Path}" && mkdir -p .starling/tool && touch .starling/tool/starling.dll
            echo "0.1.0+$(git rev-parse HEAD){suffix}"
            """;
        Tool.Run(_folder.Path, "bash", "-c", Commit);
        Assert.Equal([Building], Run(dotnet).Errors);
        Assert.Empty(Run(dotnet).Errors);

        Tool.Run(_folder.Path, "bash", "-c", Commit);

        Assert.Equal(Enumerable.Repeat(Building, builds), Run(dotnet).Errors);
    }

    [Slow]
    [UnixTheory("Bash")]
    [InlineData("-dirty", "python/starling/a.py", 0)]
    [InlineData("", "python/starling/a.py", 1)]
    [InlineData("-dirty", "src/A.cs", 1)]
    public void AnEditedPythonFile_IsCopiedWithoutABuild_IfTheVersionStaysTheSame(string suffix, string edited, int builds)
    {
        var dotnet = Sdk + $"""
            cd "{_folder.Path}"
            if [ "$1" = publish ]; then mkdir -p .starling/tool && cp -r python src .starling/tool && touch .starling/tool/starling.dll; fi
            echo "0.1.0+$(git rev-parse HEAD){suffix}"
            """;
        Tool.Run(_folder.Path, "bash", "-ec", """
            git init -q && git -c user.name=a -c user.email=a commit -q --allow-empty -m first
            mkdir -p src python/starling && touch src/A.cs python/starling/a.py
            """);
        Run(dotnet);

        _folder.Write(edited, "edited");

        Assert.Equal(Enumerable.Repeat(Building, builds), Run(dotnet).Errors);
        Assert.Equal("edited", File.ReadAllText(_folder[$".starling/tool/{edited}"]));
    }

    public void Dispose() => _folder.Dispose();

    private void WriteProgram(string name, string script)
    {
        Directory.CreateDirectory(_folder["programs"]);
        var file = _folder.Write($"programs/{name}", $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    // Runs a copy of the script, in a folder of its own, beside a program that stands for the SDK.
    private (int Code, string[] Errors) Run(string dotnet, params string[] arguments)
    {
        var programs = _folder["programs"];
        Directory.CreateDirectory(Path.Combine(_folder.Path, "src"));
        File.Copy(Path.Combine(SourceTree.Root, "starling"), Path.Combine(_folder.Path, "starling"), overwrite: true);
        WriteProgram("dotnet", dotnet);
        var (code, _, errors) = TestProcess.Run(new ProcessStartInfo(Path.Combine(_folder.Path, "starling"), arguments)
        {
            Environment = { ["PATH"] = $"{programs}:{_path}", ["DOTNET_ROOT"] = programs, ["StarlingDevice"] = _device, ["LC_ALL"] = "C" },
        });
        return (code, errors.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }
}
