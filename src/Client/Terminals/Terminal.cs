using System.Text;

namespace Starling.Client.Terminals;

/// <summary>The streams of a command.</summary>
/// <param name="Raw">Where results go; what is written here may move the cursor and set colours.</param>
/// <param name="Errors">Where messages about failures go.</param>
/// <param name="IsInteractive">Whether a person watches <paramref name="Raw"/>: it is a terminal, not a file or a pipe.</param>
internal sealed record Terminal(TextWriter Raw, TextWriter Errors, bool IsInteractive)
{
    private volatile bool _hasDisplayFailed;

    /// <summary>What a program or a person types. It is opened when it is asked for.</summary>
    public TextReader In { get => field ?? Console.In; init; }

    /// <summary>Whether <see cref="Errors"/> is a terminal.</summary>
    public bool IsErrorInteractive { get; init; }

    /// <summary>The terminal behind the interactive streams.</summary>
    public Screen Screen { get; init; } = new();

    /// <summary>Results.</summary>
    public TerminalWriter Out => field ??= new(Raw, IsInteractive ? Screen : null);

    /// <summary>Errors, warnings, notes and hints.</summary>
    public TerminalWriter Error => field ??= new(Errors, IsErrorInteractive ? Screen : null);

    /// <summary>Whether it writes to the standard streams of this process.</summary>
    public bool IsOfProcess { get; private init; }

    public static Terminal OfProcess()
    {
        Console.OutputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
        return new Terminal(Console.Out, Console.Error, !Console.IsOutputRedirected)
        {
            IsErrorInteractive = !Console.IsErrorRedirected,
            Screen = Screen.Detect(),
            IsOfProcess = true,
        };
    }

    /// <summary>Runs code that only presents something, and returns whether it succeeded. The first failure prints a warning.</summary>
    public bool TryDisplay(Action display)
    {
        try
        {
            display();
            return true;
        }
        catch (Exception failure)
        {
            if (!_hasDisplayFailed)
                Error.WriteLine($"warning: The display failed, but results are not affected. Please report it: {failure.Message}");
            _hasDisplayFailed = true;
            return false;
        }
    }
}
