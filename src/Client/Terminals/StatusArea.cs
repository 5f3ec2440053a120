using System.Diagnostics;
using System.Text;
using Starling.Python.Protocol;

namespace Starling.Client.Terminals;

/// <summary>Lines of progress that are redrawn until the area is disposed. Without cursor control, they are printed at intervals.</summary>
/// <remarks>
/// The lines are drawn below the cursor, which then returns to its place. Anything that prints, including a Python worker, therefore only
/// has to erase the rest of the screen first, and a prompt is never overwritten.
/// </remarks>
internal sealed class StatusArea : IDisposable
{
    private static readonly TimeSpan _redrawInterval = TimeSpan.FromSeconds(0.2);

    private readonly Terminal _terminal;
    private readonly Screen _screen;
    private readonly Func<int, IEnumerable<string>> _render;
    private readonly Timer _timer;
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly TextWriter _consoleOut = Console.Out;
    private readonly TextWriter _consoleError = Console.Error;
    private readonly ScreenWriter? _canvas;
    private readonly Func<double?>? _readFraction;
    private readonly PrintSchedule _schedule;
    private string[] _printed = [];
    private bool _isDisposed;

    /// <summary>Opens the area. A command has at most one at a time.</summary>
    /// <param name="render">Returns the lines for a width. It is called on another thread, and its exceptions only close the area.</param>
    /// <param name="readFraction">Returns the finished share of the work, for the <see cref="PrintSchedule"/>.</param>
    public StatusArea(Terminal terminal, Func<int, IEnumerable<string>> render, Func<double?>? readFraction = null)
    {
        _terminal = terminal;
        _screen = terminal.Screen;
        _render = render;
        _readFraction = readFraction;
        _schedule = new(_screen.IsNotebook);
        if (_screen.CanRedraw)
        {
            _canvas = ScreenWriter.Open(Console.OpenStandardOutput(), _screen);
            _screen.Status = this;
            WorkerInput.Requested += Refresh;

            // C# plug-ins print through the console.
            Console.SetOut(ScreenWriter.Open(Console.OpenStandardOutput(), _screen));
            if (terminal.IsErrorInteractive)
                Console.SetError(ScreenWriter.Open(Console.OpenStandardError(), _screen));
        }

        _timer = new(_ => Refresh());
        _timer.Change(_redrawInterval, _redrawInterval);
    }

    /// <summary>Draws the last lines again after other output has erased them. The caller must hold the screen's lock.</summary>
    public void Restore() => Draw(_printed);

    public void Dispose()
    {
        lock (_screen)
        {
            if (_isDisposed)
                return;
            _isDisposed = true;
            _timer.Dispose();
            if (_canvas is null)
                return;
            WorkerInput.Requested -= Refresh;
            Draw([]);
            _screen.Status = null;
            Console.SetOut(_consoleOut);
            Console.SetError(_consoleError);
        }
    }

    // If the terminal blocks, as after Ctrl-S, further ticks must not occupy the thread pool.
    private void Refresh()
    {
        if (!Monitor.TryEnter(_screen))
            return;
        try
        {
            if (!_isDisposed && !_terminal.TryDisplay(Show))
                Dispose();
        }
        finally
        {
            Monitor.Exit(_screen);
        }
    }

    private void Show()
    {
        var lines = WorkerInput.IsPending ? [] : _render(_screen.Width).ToArray();
        if (_canvas is not null)
            Draw([.. lines.Take(_screen.ReadSize().Height - 1)]);
        else
            PrintIfDue(lines);
    }

    private void Draw(string[] lines)
    {
        const string MoveDown = "\eD", SaveCursor = "\e7", RestoreCursor = "\e8", DisableWrapping = "\e[?7l", EnableWrapping = "\e[?7h";
        if (lines.Length == 0 && _printed.Length == 0)
            return;
        _printed = lines;
        var frame = new StringBuilder();
        if (lines.Length > 0)
        {
            // Scroll first, because the saved position of the cursor would not move with the text.
            frame.Insert(0, MoveDown, lines.Length).Append($"\e[{lines.Length}A");
            frame.Append(SaveCursor + DisableWrapping);

            // The terminal driver splits output at line feeds, and Ctrl-C discards the parts that it has not delivered. A frame therefore
            // has none: without its end, the cursor would stay below it, and wrapping would stay off.
            foreach (var line in lines)
                frame.Append("\r" + MoveDown).Append(StatusLine.Paint(line, _screen));
            frame.Append(EnableWrapping + RestoreCursor);
        }

        _canvas!.Write(frame.ToString());
    }

    private void PrintIfDue(string[] lines)
    {
        if (lines.Length == 0 || lines.SequenceEqual(_printed) || !_schedule.TryAdvance(_clock.Elapsed, _readFraction?.Invoke()))
            return;
        _printed = lines;
        var writer = _terminal.IsInteractive ? _terminal.Out : _terminal.Error;
        foreach (var line in lines)
            writer.WriteVerbatim(line);
    }
}
