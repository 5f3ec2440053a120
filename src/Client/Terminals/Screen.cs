using Spectre.Console;

namespace Starling.Client.Terminals;

/// <summary>The size and abilities of a terminal. The default is 80 × 24, without escape sequences.</summary>
internal sealed class Screen
{
    /// <summary>Erases everything after the cursor, which is where a <see cref="StatusArea"/> is drawn.</summary>
    public const string EraseStatus = "\e[J";

    private const int MinWidth = 20;
    private static readonly (int Width, int Height) _defaultSize = (80, 24);

    /// <summary>Returns the current size in cells, which changes when the window is resized.</summary>
    public Func<(int Width, int Height)> ReadSize { get; init; } = () => _defaultSize;

    public int Width => Math.Max(MinWidth, ReadSize().Width);

    public bool CanRedraw { get; init; }

    /// <summary>Whether it is the output of a Jupyter cell, which keeps every line.</summary>
    public bool IsNotebook { get; init; }

    public bool HasColour { get; init; }

    /// <summary>The status area that is being redrawn, or null. Other output must erase it first.</summary>
    public StatusArea? Status { get; set; }

    private static bool IsInKernel => !string.IsNullOrEmpty(Environment.GetEnvironmentVariable("JPY_PARENT_PID"));

    /// <summary>
    /// For <c>!starling</c>, a Jupyter kernel opens a pseudo-terminal and claims to be an xterm. Call this before the console is used, so
    /// that neither .NET nor a Python worker writes escape sequences into the cell.
    /// </summary>
    public static void DisableEscapesInNotebook()
    {
        if (IsInKernel)
            Environment.SetEnvironmentVariable("TERM", "dumb");
    }

    public static Screen Detect()
    {
        if (Console.IsOutputRedirected && Console.IsErrorRedirected)
            return new();
        var hasEscapes = OperatingSystem.IsWindows()
            ? EnableWindowsEscapes()
            : Environment.GetEnvironmentVariable("TERM") is not (null or "" or "dumb" or "unknown");
        return new()
        {
            IsNotebook = IsInKernel,
            ReadSize = ReadConsoleSize,

            // The reader of a pipe, such as tee, would print into the status area.
            CanRedraw = hasEscapes && !IsInKernel && !Console.IsOutputRedirected,
            HasColour = hasEscapes && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR")),
        };
    }

    /// <summary>Colours a text, if colours are enabled.</summary>
    public string Paint(string text, TextColour colour) => HasColour ? $"\e[{(int)colour}m{text}\e[0m" : text;

    private static bool EnableWindowsEscapes() => AnsiConsole.Profile.Capabilities.Ansi;

    // A serial line or a new container's terminal reports a size of 0, and a closed terminal has none.
    private static (int Width, int Height) ReadConsoleSize()
    {
        try
        {
            return Console.WindowWidth > 0 && Console.WindowHeight > 0 ? (Console.WindowWidth, Console.WindowHeight) : _defaultSize;
        }
        catch (IOException)
        {
            return _defaultSize;
        }
    }
}

/// <summary>ANSI colour codes.</summary>
internal enum TextColour
{
    Red = 31,
    Green = 32,
    Yellow = 33,
    Cyan = 36,
}
