using System.CommandLine.Parsing;

namespace Starling.Client;

/// <summary>Finds options that a command does not have. The parser would take them for file names or other positional arguments.</summary>
internal static class UnknownOptions
{
    /// <summary>Returns one error message for each unknown option.</summary>
    public static string[] Describe(ParseResult parsed)
    {
        if (parsed.CommandResult.Command.Subcommands.Count > 0)
            return [];
        var escaped = parsed.Tokens.SkipWhile(token => token.Type != TokenType.DoubleDash).Select(token => token.Value);
        var positional = parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens);
        var words = positional.Select(token => token.Value).Concat(parsed.UnmatchedTokens).Except(escaped);
        return [.. words.Where(IsOption).Select(word => DescribeOption(parsed, word))];
    }

    private static bool IsOption(string word) => word is ['-', var next, ..] && (next == '-' || char.IsLetter(next)) && !Path.Exists(word);

    private static string DescribeOption(ParseResult parsed, string word)
    {
        var option = word.Split('=')[0];
        var message = $"Unknown option '{option}'.";
        var run = parsed.RootCommandResult.Command.Subcommands.Single(command => command.Name == "run");
        if (parsed.CommandResult.Command.Name == "submit" && run.Options.Any(known => known.Name == option))
            return $"{message} To use it on a server, pass it to `starling run FILE --server URL`.";
        if (parsed.CommandResult.Command.Name == "resume" && option == "--set")
        {
            return FindValue().Split('=', 2) is ["rounds", var rounds]
                ? $"{message} To extend the run, use --rounds {rounds}."
                : $"{message} A run keeps its settings; to change one, pass the option to `starling run FILE`.";
        }

        string[] names = [.. parsed.CommandResult.Command.Options.Where(known => !known.Hidden).Select(known => known.Name)];
        var key = option.TrimStart('-').Replace('-', '_');
        if (names.Contains("--set") && ExperimentSchema.Root(Catalogue.BuiltIn).Keys.FirstOrDefault(one => one.Name == key) is { } found)
            return $"{message} To set that key, use --set {key}{(found.Section?.Selector is { } kind ? $".{kind}" : "")}={FindValue()}.";
        return $"Unknown option '{option}'{Spelling.Suggest(option, names)}.";

        string FindValue() => word.Split('=', 2).ElementAtOrDefault(1)
            ?? parsed.Tokens.SkipWhile(token => token.Value != word).ElementAtOrDefault(1)?.Value ?? "VALUE";
    }
}
