using System.Text.RegularExpressions;
using Starling.Client.Templates;

namespace Starling.Client.Tests;

/// <summary><c>starling new experiment</c>: a file that runs as it stands, and with what its comments offer.</summary>
[Slow]
public sealed partial class NewExperimentTests : IDisposable
{
    private readonly TempFolder _folder = new();

    /// <summary>What is commented out, as assignments: of lines below each other those with different keys go together.</summary>
    public static TheoryData<string[]> Offers =>
    [
        .. from paragraph in Template.Read("experiment.yaml").Split("\n\n")
           let lines = Offer().Matches(paragraph.Replace(",\n#  ", ",").Replace("  # partition", "# data.partition"))
           from together in lines.GroupBy(line => lines.TakeWhile(other => other != line).Count(other => other.Groups[1].Value == line.Groups[1].Value))
           select together.Select(line => $"{line.Groups[1].Value}={line.Groups[2].Value}").ToArray(),
    ];

    public void Dispose() => _folder.Dispose();

    [Long]
    [Theory]
    [InlineData("experiment", "new", "experiment")]
    [InlineData("first", "new", "experiment", "first")]
    [InlineData("My_study.2", "new", "experiment", "My_study.2.yaml")]
    public void File_RunsAsItSays_AndIsNotWrittenOver(string name, params string[] command)
    {
        var written = Run(command);
        var text = File.ReadAllText(_folder[$"{name}.yaml"]);

        Assert.Equal((0, $"Created {name}.yaml, which uses FedAvg. Run it with: starling run {name}.yaml\n"), (written.Code, written.Output));
        Assert.Contains($"starling run {name}.yaml", text, StringComparison.Ordinal);
        Assert.DoesNotContain(text.Split('\n'), line => line.Length > 80);
        var run = Run([.. written.Output.Trim().Split("starling ")[1].Split(' '), "--quiet"]);
        Assert.Equal((0, ""), (run.Code, run.Errors));
        File.AppendAllText(_folder[$"{name}.yaml"], "# mine\n");
        var again = Run(command);
        Assert.Equal((2, $"error: {name}.yaml: the file already exists; choose another name, or remove it\n"), (again.Code, again.Errors));
        Assert.EndsWith("# mine\n", File.ReadAllText(_folder[$"{name}.yaml"]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("studies/first")]
    [InlineData("a b")]
    [InlineData(".yaml")]
    public async Task OtherNames_AreRefused(string name)
    {
        var (code, _, error) = await Captured.RunAsync("new", "experiment", name);

        Assert.Equal(2, code);
        Assert.Contains("is not allowed; allowed: letters, digits, dots, hyphens and underscores", error, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Offers))]
    public async Task WhatItsCommentsOffer_Runs(string[] sets)
    {
        var file = _folder.Write("experiment.yaml", Template.Read("experiment.yaml"));

        var (code, _, error) = await Captured.RunAsync(
            ["run", file, .. sets.SelectMany(set => (string[])["--set", set]), "--set", "rounds=2", "--quiet", "--out", _folder["runs"]]);

        Assert.Equal((0, ""), (code, error));
    }

    private (int Code, string Output, string Errors) Run(params string[] command) =>
        TestProcess.Run(new("dotnet", [PublishedTool.Assembly, .. command]) { WorkingDirectory = _folder.Path });

    [GeneratedRegex("^# ([a-z.]+): ({.*})", RegexOptions.Multiline)]
    private static partial Regex Offer();
}
