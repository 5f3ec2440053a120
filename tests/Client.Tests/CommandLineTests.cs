using System.Text.Json.Nodes;

namespace Starling.Client.Tests;

public sealed class CommandLineTests
{
    [Fact]
    public async Task UnknownCommand_IsBadInputAndPointsToHelp()
    {
        var (code, output, error) = await Captured.RunAsync("rum");

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Empty(output);
        Assert.Contains("'rum'", error);
        Assert.EndsWith("Try: starling --help\n", error);
    }

    [Theory]
    [InlineData("run", "")]
    [InlineData("resume", "")]
    [InlineData("run", "small.yaml", "--out", "")]
    public async Task AnEmptyArgument_IsBadInput(params string[] args)
    {
        var (code, _, error) = await Captured.RunAsync(args);

        Assert.Equal(ExitCode.BadInput, code);
        Assert.StartsWith("error: An argument is empty", error);
    }

    [Theory]
    [InlineData("bogus", "'bogus'", "starling")]
    [InlineData("runn a.yaml --set b=1", "'runn' (did you mean run?)", "starling")]
    [InlineData("token creat", "'creat' (did you mean create?)", "starling token")]
    public async Task AnUnknownCommand_IsNamedAlone(string line, string word, string help)
    {
        var (code, _, error) = await Captured.RunAsync(line.Split(' '));

        Assert.Equal((ExitCode.BadInput, $"error: Unknown command {word}.\nTry: {help} --help\n"), (code, error.ReplaceLineEndings("\n")));
    }

    [Fact]
    public async Task Schema_IsJson()
    {
        var (code, output, _) = await Captured.RunAsync("schema");

        Assert.Equal(ExitCode.Done, code);
        Assert.Equal("object", (string?)JsonNode.Parse(output)!["type"]);
    }

    [Fact]
    public async Task Algorithms_NamesEveryOneOfTheCatalogue()
    {
        var (code, output, _) = await Captured.RunAsync("algorithms");

        Assert.Equal(ExitCode.Done, code);
        Assert.All(AlgorithmCatalogue.All, entry => Assert.Contains($"  {entry.Name} ", output));
    }

    [Fact]
    public async Task DataList_NamesTheDataThatShip()
    {
        var (code, output, _) = await Captured.RunAsync("data", "list");

        Assert.Equal(ExitCode.Done, code);
        Assert.Contains("ships with Starling", output);
    }

    [Theory]
    [InlineData("--client-id", "join --server http://127.0.0.1:1 --data a.csv --state state --client-id -1")]
    [InlineData("--retry-seconds", "join --server http://127.0.0.1:1 --data a.csv --state state --client-id 1 --retry-seconds -1")]
    [InlineData("--client", "token create --role client --client -3")]
    public async Task ANegativeNumber_IsBadInputOfItsOption(string option, string line)
    {
        var (code, _, error) = await Captured.RunAsync(line.Split(' '));

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains($"{option}: expected an integer >= 0", error);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(152)]
    public async Task ASecureSumThatAClientCannotAskFor_IsBadInput(int least)
    {
        var (code, _, error) = await Captured.RunAsync($"join --data a.csv --state state --client-id 1 --secure {least}".Split(' '));

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains($"--secure: {least} is not from 3 to 151", error);
    }

    [Fact]
    public async Task DataFetch_OfAnUnknownName_IsBadInput()
    {
        var (code, _, error) = await Captured.RunAsync("data", "fetch", "imagenet");

        Assert.Equal(ExitCode.BadInput, code);
        Assert.StartsWith("error: data: there is no public dataset 'imagenet'", error);
    }

    [Theory]
    [InlineData("schema")]
    [InlineData("algorithms")]
    [InlineData("data fetch")]
    public async Task Help_EndsWithExamples(string command)
    {
        var (code, output, _) = await Captured.RunAsync([.. command.Split(' '), "--help"]);

        Assert.Equal(ExitCode.Done, code);
        Assert.Contains($"Examples:\n  starling {command}", output);
    }
}
