using System.Text;

namespace Starling.Client.Terminals;

/// <summary>Standard output or standard error. Lines are fitted to a terminal, and are left as they are in a file or pipe.</summary>
/// <param name="screen">The terminal, or null if the stream is redirected.</param>
internal sealed class TerminalWriter(TextWriter inner, Screen? screen) : TextWriter
{
    private static readonly (string Label, TextColour Colour)[] _labels =
        [("error:", TextColour.Red), ("warning:", TextColour.Yellow), ("note:", TextColour.Cyan)];

    private readonly TextWriter _output = screen is null ? inner : new ScreenWriter(inner, screen);

    public override Encoding Encoding => _output.Encoding;

    public bool IsTerminal => screen is not null;

    public override void Write(char value) => Write($"{value}");

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void Write(string? value) => _output.Write(PlainText.Escape(value ?? ""));

    public override void Flush() => _output.Flush();

    /// <summary>Writes prose, which is wrapped at spaces.</summary>
    public override void WriteLine(string? value) => WriteProse(value ?? "", indent: 2);

    /// <summary>Writes prose whose continuation lines are indented by the given number of spaces.</summary>
    public void WriteProse(string text, int indent)
    {
        if (screen is null)
        {
            WriteVerbatim(text);
            return;
        }

        var lines = PlainText.Escape(text).Split('\n').SelectMany(line => LineWrapping.WrapProse(line, screen.Width, indent));
        WriteLines(lines.Select(PaintLabel));
    }

    /// <summary>Writes a line that must not be wrapped, such as JSON, a path or a row of a table.</summary>
    public void WriteVerbatim(string line) => WriteLines([PlainText.Escape(line)]);

    /// <summary>Writes a label and a value that a person may copy. If they do not fit, the value gets its own line.</summary>
    /// <param name="label">The label, with the spaces that follow it.</param>
    public void WriteValue(string label, string value)
    {
        if (Fits(label + value))
        {
            WriteVerbatim(label + value);
            return;
        }

        WriteLine(label.TrimEnd());
        WriteVerbatim($"  {value}");
    }

    /// <inheritdoc cref="WriteValue"/>
    public void WritePath(string label, string path) => WriteValue(label, ShortenPath(path));

    /// <summary>Writes a label, which may be blank, and a command that can be pasted into a shell even if it is wrapped.</summary>
    public void WriteCommand(string label, string command)
    {
        if (Fits(label + command))
        {
            WriteVerbatim(label + command);
            return;
        }

        if (!string.IsNullOrWhiteSpace(label))
            WriteLine(label.TrimEnd());
        WriteLines(LineWrapping.WrapCommand(PlainText.Escape(command), screen!.Width));
    }

    /// <summary>In a terminal, makes a path below the working directory relative.</summary>
    public string ShortenPath(string path)
    {
        if (screen is null || !Path.IsPathFullyQualified(path))
            return path;
        try
        {
            var relative = Path.GetRelativePath(Environment.CurrentDirectory, path);
            return relative.StartsWith("..", StringComparison.Ordinal) || relative.StartsWith('-') ? path : relative;
        }
        catch (IOException)
        {
            // The working directory has been deleted.
            return path;
        }
    }

    /// <summary>Returns a path as an argument of a shell command.</summary>
    public string QuotePath(string path)
    {
        path = ShortenPath(path);
        if (path.All(letter => char.IsLetterOrDigit(letter) || letter == Path.DirectorySeparatorChar || "/._-+:@".Contains(letter)))
            return path;
        return OperatingSystem.IsWindows() ? $"\"{path}\"" : $"'{path.Replace("'", "'\\''")}'";
    }

    private bool Fits(string line) => screen is null || TextLayout.MeasureText(line) <= screen.Width;

    // Several threads may write, and the status area takes the same lock.
    private void WriteLines(IEnumerable<string> lines)
    {
        var text = string.Join(NewLine, lines);
        lock (screen ?? (object)_output)
        {
            _output.WriteLine(text);
            screen?.Status?.Restore();
        }
    }

    private string PaintLabel(string line)
    {
        foreach (var (label, colour) in _labels)
        {
            if (line.StartsWith(label, StringComparison.Ordinal))
                return screen!.Paint(label, colour) + line[label.Length..];
        }

        return line;
    }
}
