namespace Starling.Python.Protocol;

/// <summary>Tells displays that a worker is reading the terminal, as in the debugger. All workers of a process share it.</summary>
internal static class WorkerInput
{
    private static int _readers;

    /// <summary>Raised on the thread of a call when its worker starts to read.</summary>
    public static event Action? Requested;

    public static bool IsPending => Volatile.Read(ref _readers) > 0;

    /// <summary>Returns the next line from a worker, without the two lines that terminal.py sends before and after reading.</summary>
    public static string? ReadLine(TextReader answers)
    {
        const string Started = "[\"reading\", true]", Ended = "[\"reading\", false]";
        var line = answers.ReadLine();
        while (line is Started or Ended)
            line = line == Started ? ReadWhilePending(answers) : answers.ReadLine();
        return line;
    }

    private static string? ReadWhilePending(TextReader answers)
    {
        Interlocked.Increment(ref _readers);
        try
        {
            Requested?.Invoke();
            return answers.ReadLine();
        }
        finally
        {
            Interlocked.Decrement(ref _readers);
        }
    }
}
