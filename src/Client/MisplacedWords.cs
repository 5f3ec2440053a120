using System.CommandLine.Parsing;

namespace Starling.Client;

/// <summary>Finds arguments that belong to another place or command, for which the parser's own error would lead nowhere.</summary>
internal static class MisplacedWords
{
    /// <summary>Returns the error for <c>list algorithms</c> and <c>list datasets</c>, or null.</summary>
    public static string? DescribeList(ParseResult parsed)
    {
        var meant = parsed.Tokens.Select(token => token.Value).ToArray() switch
        {
            ["list", "algorithms", ..] => "algorithms",
            ["list", "datasets" or "data", ..] => "data list",
            _ => null,
        };
        return meant is null ? null : $"`starling list` shows the experiments on a server. Did you mean `starling {meant}`?";
    }

    /// <summary>If a plug-in follows another argument, prints the command with the plug-in in its place, and returns true.</summary>
    public static bool ReportPlugIn(IReadOnlyList<string> args, ParseResult parsed, TerminalWriter error)
    {
        // The argument of `new` is the plug-in that it writes.
        if (args is ["new", ..] || parsed.CommandResult.Command.Subcommands.Count > 0)
            return false;
        var positional = parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens);
        var words = positional.Select(token => token.Value).Concat(parsed.UnmatchedTokens);
        var place = ProgramFile.PlaceIn(args);
        if (words.FirstOrDefault(word => ProgramFile.IsPlugIn(word) && word != args[place] && File.Exists(word)) is not { } plugIn)
            return false;
        List<string> corrected = [.. args];
        corrected.Remove(plugIn);
        corrected.Insert(place, plugIn);
        error.WriteLine($"error: {plugIn}: a plug-in goes first, directly after the command.");
        error.WriteCommand("Run: ", $"starling {string.Join(' ', corrected.Select(error.QuotePath))}");
        return true;
    }
}
