using System.Text.RegularExpressions;

namespace Starling.Client.Tests.Shipping;

/// <summary>Repeats the studies of the page on the core algorithms. DocumentsTests runs their short form.</summary>
public sealed partial class CorePageTests
{
    public const string Page = "docs/guides/core-algorithms.md";

    [Exhaustive]
    [Theory]
    [InlineData("FedAvg")]
    [InlineData("FedAU")]
    [InlineData("FedSpeed")]
    [InlineData("DFedSAM")]
    [InlineData("1-bit Adam")]
    [InlineData("EControl")]
    public async Task ASection_QuotesTheResultsOfItsCommand_AndTheSignificantOnesInBold(string heading)
    {
        using var folder = new TempFolder();
        var section = SourceTree.Read(Page).Split($"\n## {heading}\n")[1].Split("\n## ")[0].Split("```");
        var words = Word().Matches(section[1]).Select(word => word.Value.Trim('\'')).Skip(1).TakeWhile(word => word != "--out");
        var arguments = words.Select(word => word.StartsWith("examples/", StringComparison.Ordinal) ? SourceTree.Path(word) : word);

        var (code, _, errors) = await Captured.RunAsync([.. arguments, "--out", folder["study"]]);

        Assert.True(code == ExitCode.Done, errors);
        var measured = ListResults(File.ReadAllText(folder["study/table.txt"]));
        var quoted = ListResults(section[2]);
        Assert.NotEmpty(quoted);
        Assert.All(quoted, result => Assert.Contains(result, measured));
    }

    /// <summary>Keeps two values of each varied key and the middle learning rate. Only a study with a target keeps its rounds.</summary>
    internal static string Shorten(string command)
    {
        command = FurtherValues().Replace(command, "");
        command = Rates().Replace(command, rates => PickMiddle(rates.Value.Split(',')));
        return command.Contains("_to:", StringComparison.Ordinal) ? command : $"{command.TrimEnd()} --set rounds=4\n";

        static string PickMiddle(string[] values) => values[(values.Length - 1) / 2];
    }

    private static (string Value, bool IsSignificant)[] ListResults(string text) =>
        [.. Result().Matches(text).Select(result => (result.Groups["value"].Value, result.Groups["mark"].Success))];

    [GeneratedRegex(@"'[^']*'|[^\s\\]+")]
    private static partial Regex Word();

    [GeneratedRegex(@"(?<mark>\*\*|[▲▼] )?(?<value>[×+−]\d+(\.\d+)?(e-\d+)?)")]
    private static partial Regex Result();

    [GeneratedRegex(@"(?<=--vary [\w.]+=[\w.]+,[\w.]+)(,[\w.]+)+|(?<=},{[^}]+})(,{[^}]+})+| --tune-seeds \d+")]
    private static partial Regex FurtherValues();

    [GeneratedRegex(@"(?<=--tune local\.learning_rate=)[\d.,]+")]
    private static partial Regex Rates();
}
