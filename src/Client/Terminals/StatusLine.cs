namespace Starling.Client.Terminals;

/// <summary>Builds the lines of a <see cref="StatusArea"/>.</summary>
internal static class StatusLine
{
    private const char Filled = '━';
    private const char Empty = '─';

    /// <summary>Draws a progress bar for a fraction from 0 to 1. It takes a share of a line of the given width.</summary>
    public static string DrawBar(double fraction, int width)
    {
        var length = Math.Clamp((width - 32) / 3, 4, 30);
        var filled = (int)(length * Math.Clamp(fraction, 0, 1));
        return new string(Filled, filled).PadRight(length, Empty);
    }

    /// <summary>Joins the first part with those others that fit the width. Null and empty parts are skipped.</summary>
    public static string Join(int width, params IEnumerable<string?> parts)
    {
        var line = "";
        foreach (var part in parts.Where(part => !string.IsNullOrEmpty(part)))
        {
            if (line == "")
                line = part!;
            else if (TextLayout.MeasureText($"{line}  {part}") <= width)
                line += $"  {part}";
        }

        return line;
    }

    /// <summary>Formats a remaining time in seconds, or returns null if it is unknown.</summary>
    public static string? FormatTimeLeft(double? seconds) =>
        seconds is { } left ? $"{NumberFormat.Duration(Math.Max(1, left), digits: left < 10 ? 1 : 2)} left" : null;

    /// <summary>Escapes a line, and colours the bar at its start.</summary>
    public static string Paint(string line, Screen screen)
    {
        line = PlainText.Escape(line.ReplaceLineEndings(" "));
        var rest = line.TrimStart(Filled);
        return rest.Length == line.Length ? line : screen.Paint(line[..^rest.Length], TextColour.Green) + rest;
    }
}
