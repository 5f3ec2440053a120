using System.Globalization;
using System.Text.RegularExpressions;

namespace Starling.Client.Tests.Commands;

[Integration]
public sealed class PersonalDefaultTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string _file;

    public PersonalDefaultTests() => _file = _folder.Write("own.yaml", $$"""
        rounds: 10
        data: { source: digits, clients: 6, partition: { kind: dirichlet, alpha: 0.3 } }
        model: { kind: mlp, hidden: [16], parts: { personal: 1 } }
        local: { epochs: 2, batch_size: 16, learning_rate: 0.2 }
        algorithm: { name: fedavg }
        output: { directory: '{{_folder["runs"]}}' }
        """);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task TheSummary_HasTheClientsAccuracy_AndNotThatOfTheUntrainedModel()
    {
        var output = await SucceedAsync("run", _file);

        var summary = Regex.Match(output, @"rounds +personal accuracy +best +up.*\n.*\n +10 +([\d.]+) %");
        Assert.InRange(double.Parse(summary.Groups[1].Value, CultureInfo.InvariantCulture), 85, 100);
        Assert.DoesNotContain("final test accuracy", File.ReadAllText($"{Directory.GetDirectories(_folder["runs/own"])[0]}/report.html"));
    }

    [Theory]
    [InlineData("evaluation.every=1", true)]
    [InlineData("evaluation.personalised=false", false)]
    [InlineData("federation.test_bed=true", false)]
    public async Task TheResolvedFile_RepeatsTheChoice(string set, bool isOn)
    {
        var run = (await SucceedAsync("run", _file, "--set", set, "--quiet")).Trim();

        var resolved = File.ReadAllText($"{run}/experiment.yaml");
        Assert.Equal(isOn, resolved.Contains("personalised: true\n  client_test_fraction: 0.2"));
        Assert.StartsWith("identical", await SucceedAsync("verify", run));
        Assert.DoesNotContain("this run keeps", await SucceedAsync("resume", run));
    }

    [Theory]
    [InlineData("x,site,label\n0.5,a,0\n2.5,b,1\n", false)]
    [InlineData("x,label\n0.5,0\n2.5,1\n", true)]
    public async Task ClientsHoldOutSamples_OnlyIfTheTestFileDoesNotNameThem(string tests, bool holdsOut)
    {
        var rows = Enumerable.Range(0, 40).Select(i => $"{i * 7 % 41}.5,{(i < 20 ? 'a' : 'b')},{i % 2}\n");
        _folder.Write("train.csv", "x,site,label\n" + string.Concat(rows));
        _folder.Write("test.csv", tests);
        var data = $"data={{ source: csv, path: '{_folder["train.csv"]}', test_path: '{_folder["test.csv"]}', partition: {{ kind: column, column: site }} }}";

        var run = (await SucceedAsync("run", _file, "--set", data, "--quiet")).Trim();

        Assert.Equal(holdsOut, File.ReadAllText($"{run}/experiment.yaml").Contains("client_test_fraction: 0.2"));
        Assert.StartsWith("identical", await SucceedAsync("verify", run));
    }

    private static async Task<string> SucceedAsync(params string[] arguments)
    {
        var (code, output, error) = await Captured.RunAsync(arguments);
        Assert.True(code == ExitCode.Done, error);
        return output;
    }
}
