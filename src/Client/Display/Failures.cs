namespace Starling.Client.Display;

/// <summary>Turns exceptions into messages and exit codes.</summary>
internal static class Failures
{
    /// <summary>Writes one message per fault and returns the exit code. Only an internal error shows a stack trace.</summary>
    public static int Report(Exception failure, TextWriter error)
    {
        var (code, messages) = Describe(failure);

        // A person who has pressed Ctrl-C has made no error.
        var label = code == ExitCode.Interrupted && error is TerminalWriter { IsTerminal: true } ? "" : "error: ";
        foreach (var message in messages)
            error.WriteLine(label + message);
        return code;
    }

    /// <summary>Returns the exit code, and a message for each fault.</summary>
    public static (int Code, IReadOnlyList<string> Messages) Describe(Exception failure)
    {
        return failure switch
        {
            AggregateException { InnerExceptions: [var inner, ..] } => Describe(inner),
            _ when MemoryCheck.ExplainFailure(failure) is { } text => (ExitCode.Failed, [text]),
            InputException input => (ExitCode.BadInput, input.Faults),
            DivergedException => (ExitCode.Diverged, [failure.Message]),
            ServerException server => (server.Code, [failure.Message]),
            StarlingException => (ExitCode.Failed, [failure.Message]),
            OperationCanceledException => (ExitCode.Interrupted, ["Interrupted."]),
            IOException or UnauthorizedAccessException => (ExitCode.Failed, [$"A file cannot be read or written: {failure.Message}"]),
            _ when ProgramFile.Running?.Explain(failure) is { } fault => (ExitCode.Failed, [fault]),
            _ => (ExitCode.Failed, [$"Internal error, please report it: {failure}"]),
        };
    }
}
