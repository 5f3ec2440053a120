using Xunit;

namespace Starling.Server.Tests.Deployment;

public sealed class ImageTests
{
    private const string Dockerfile = "deploy/Dockerfile";

    [Theory]
    [InlineData("server")]
    [InlineData("client")]
    public void Images_RunAsAUserWithoutRights(string target)
    {
        var stage = Stage(target);

        Assert.Contains("USER starling", stage);
        Assert.True(LastAt(stage, "USER") > LastAt(stage, "RUN"), $"{target}: a step after USER would run without rights.");
        Assert.Contains("VOLUME /data /tmp", Stage("tool"));
        Assert.StartsWith("FROM tool AS", stage[0]);
    }

    [Fact]
    public void Images_CopyOnlyWhatTheContextHas()
    {
        var sources = Stages().SelectMany(stage => stage)
            .Where(line => line.StartsWith("COPY", StringComparison.Ordinal) && !line.Contains("--from", StringComparison.Ordinal))
            .Select(line => line.Split(' ')[1]).ToList();

        Assert.NotEmpty(sources);
        Assert.All(sources, source => Assert.True(Path.Exists(Path.Combine(SourceTree.Root, source)), source));
        Assert.All(sources.Where(source => source != "."), source => Assert.Contains(source, Kept()));
    }

    [Fact]
    public void CopiedFiles_AreReadableWhateverTheUmaskOfTheClone()
    {
        var copies = Stage("tool").Select(line => line.Split(' ')).Where(words => words[0] == "COPY").ToList();

        Assert.All(copies, words => Assert.Equal("--from=build", words[1]));
        Assert.EndsWith($"chmod -R a+rX {string.Join(' ', copies.Select(words => words[2]))}", Stage("build")[^1]);
        Assert.Contains("examples", Kept());
    }

    [Fact]
    public void Context_HasWhatTheBuildReads()
    {
        var build = Directory.GetFiles(SourceTree.Root, "Directory.*").Select(path => Path.GetFileName(path)!).Append("global.json").Append("src");

        Assert.All(build, path => Assert.Contains(path, Kept()));
        Assert.Equal("*", SourceTree.Read(".dockerignore").Split('\n').First(line => !line.StartsWith('#')));
    }

    [Fact]
    public void Images_AreMadeFromTheOfficialOnes()
    {
        var stages = Stages().ConvertAll(stage => stage[0].Split(' ')[1]);

        Assert.Equal(
            [
                "mcr.microsoft.com/dotnet/sdk:11.0", "mcr.microsoft.com/dotnet/sdk:11.0", "mcr.microsoft.com/dotnet/aspnet:11.0",
                "tool", "tool", "server", "server",
            ],
            stages);
    }

    [Fact]
    public void Packages_AreRestoredBeforeSourcesAreCopied()
    {
        var build = Stage("build");

        var (restored, copied, published) = (At("dotnet restore"), At("COPY . ."), At("dotnet publish"));
        Assert.True(restored < copied && copied < published, $"{restored}, {copied}, {published}");
        int At(string part) => build.FindIndex(line => line.Contains(part, StringComparison.Ordinal)) is var at and >= 0
            ? at
            : throw new InvalidDataException($"{Dockerfile}: the stage 'build' lacks '{part}'.");
    }

    [Fact]
    public void Server_IsAskedWhetherItIsAlive()
    {
        var server = Stage("server");

        Assert.Contains("STARLING_HEALTH_URL", server.Single(line => line.StartsWith("HEALTHCHECK", StringComparison.Ordinal)));
        Assert.Contains("ENV STARLING_HEALTH_URL=https://127.0.0.1:5081/alive", server);
    }

    internal static List<string> Kept() =>
        [.. SourceTree.Read(".dockerignore").Split('\n').Where(line => line.StartsWith('!')).Select(line => line[1..])];

    private static int LastAt(List<string> stage, string instruction) =>
        stage.FindLastIndex(line => line.StartsWith(instruction, StringComparison.Ordinal));

    internal static List<string> Stage(string name) => Stages().Single(stage => stage[0].EndsWith($" AS {name}", StringComparison.Ordinal));

    // The lines of each stage, without comments.
    internal static List<List<string>> Stages()
    {
        List<List<string>> stages = [];
        foreach (var line in SourceTree.Read(Dockerfile).Split('\n').Where(line => line.Length > 0 && line[0] != '#'))
        {
            if (line.StartsWith("FROM ", StringComparison.Ordinal))
                stages.Add([]);
            stages[^1].Add(line);
        }

        return stages;
    }
}
