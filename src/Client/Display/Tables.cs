using Spectre.Console;
using Overflow = Starling.Runs.Formatting.Overflow;
using TableColumn = Starling.Runs.Formatting.TableColumn;

namespace Starling.Client.Display;

/// <summary>Tables and lists. They are fitted to a terminal, and have a fixed layout in files and pipes, on which scripts rely.</summary>
internal static class Tables
{
    // Do not wrap tables in files and pipes.
    private const int WidthOfFiles = 160;

    /// <param name="numeric">Whether the columns are narrow and right-aligned, for a table of many numbers.</param>
    /// <param name="overflow">By heading, the columns that give way in a narrow terminal.</param>
    public static void Write(
        Terminal terminal, IEnumerable<string> headings, IEnumerable<IEnumerable<string>> rows, bool numeric = false,
        Dictionary<string, Overflow>? overflow = null)
    {
        var cells = rows.Select(row => row.ToArray()).ToArray();
        var columns = headings.Select((heading, i) => new TableColumn(heading, Array.ConvertAll(cells, row => row[i]))
        {
            AlignsRight = numeric,
            Overflow = overflow?.GetValueOrDefault(heading) ?? Overflow.Keep,
        });
        if (!terminal.IsInteractive || !terminal.TryDisplay(() => WriteFitted(terminal, columns)))
            WriteFixed(terminal, headings, cells, numeric);
    }

    /// <summary>Writes lines of a name and a text, the texts below each other.</summary>
    public static void WriteNames(Terminal terminal, IEnumerable<(string Name, string Text)> rows)
    {
        var lines = rows.ToArray();
        var width = lines.Max(line => line.Name.Length) + 2;
        foreach (var (name, text) in lines)
            terminal.Out.WriteProse(name.PadRight(width) + text, indent: width);
    }

    private static void WriteFitted(Terminal terminal, IEnumerable<TableColumn> columns)
    {
        var used = columns.Where(column => column.Overflow == Overflow.Keep || column.Cells.Any(cell => cell != ""));
        var lines = TableLayout.Render(used, terminal.Screen.Width);
        terminal.Out.WriteVerbatim($"\n{string.Join('\n', lines)}\n");
    }

    private static void WriteFixed(Terminal terminal, IEnumerable<string> headings, string[][] rows, bool numeric)
    {
        var table = new Table { Border = TableBorder.Simple };
        foreach (var heading in headings.Select(EscapeCell))
            table.AddColumn(numeric ? new(heading) { Alignment = Justify.Right, Padding = new(0, 0), NoWrap = true } : new(heading));
        foreach (var row in rows)
            table.AddRow([.. row.Select(EscapeCell)]);
        var console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Out = new AnsiConsoleOutput(terminal.Raw),
            Ansi = AnsiSupport.No,
            ColorSystem = ColorSystemSupport.NoColors,
            Interactive = InteractionSupport.No,
        });
        console.Profile.Width = WidthOfFiles;
        console.Write(table);
    }

    private static string EscapeCell(string text) => Markup.Escape(PlainText.Escape(text));
}
