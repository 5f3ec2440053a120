using Spectre.Console;

namespace Starling.Client.Display;

/// <summary>Tables and lists on a terminal, in files and pipes.</summary>
internal static class Tables
{
    // Do not wrap tables in files and pipes.
    private const int WidthOfFiles = 160;

    /// <param name="numeric">Whether the columns are narrow and right-aligned, for a table of many numbers.</param>
    public static void Write(Terminal terminal, IEnumerable<string> headings, IEnumerable<IEnumerable<string>> rows, bool numeric = false)
    {
        var table = new Table { Border = TableBorder.Simple };
        foreach (var heading in headings.Select(Shown))
            table.AddColumn(numeric ? new(heading) { Alignment = Justify.Right, Padding = new(0, 0), NoWrap = true } : new(heading));
        foreach (var row in rows)
            table.AddRow([.. row.Select(Shown)]);
        ConsoleOf(terminal).Write(table);
    }

    /// <summary>Writes lines of a name and a text, the texts below each other.</summary>
    public static void WriteNames(Terminal terminal, IEnumerable<(string Name, string Text)> rows)
    {
        var lines = rows.ToArray();
        var width = lines.Max(line => line.Name.Length) + 2;
        foreach (var (name, text) in lines)
            terminal.Out.WriteLine(name.PadRight(width) + text);
    }

    /// <summary>A console over the terminal's output: colours and animation only on a terminal.</summary>
    public static IAnsiConsole ConsoleOf(Terminal terminal)
    {
        var console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Out = new AnsiConsoleOutput(terminal.Raw),
            Ansi = terminal.IsInteractive ? AnsiSupport.Detect : AnsiSupport.No,
            ColorSystem = terminal.IsInteractive ? ColorSystemSupport.Detect : ColorSystemSupport.NoColors,
            Interactive = terminal.IsInteractive ? InteractionSupport.Detect : InteractionSupport.No,
        });
        if (!terminal.IsInteractive)
            console.Profile.Width = WidthOfFiles;
        return console;
    }

    /// <summary>A text for a console, in which nothing of it has a meaning.</summary>
    public static string Shown(string text) => Markup.Escape(PlainWriter.Shown(text));
}
