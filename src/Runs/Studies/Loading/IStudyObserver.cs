namespace Starling.Runs.Studies.Loading;

/// <summary>Receives what a study has to say besides its result. Any thread may call it.</summary>
internal interface IStudyObserver
{
    /// <summary>Receives a line, which may begin with "note: ", "warning: " or "error: ".</summary>
    void Report(string line);

    /// <summary>Receives a command that the user may want to run, after the words that introduce it.</summary>
    void SuggestCommand(string introduction, string command) => Report(introduction + command);

    /// <summary>The study waits for this many runs of other processes.</summary>
    void ReportWaiting(int runs)
    {
    }

    /// <summary>The study begins to check its runs. It disposes the result when it has finished.</summary>
    IDisposable? BeginCheck() => null;

    void ReportNote(string text) => Report($"note: {text}");

    void ReportWarning(string text) => Report($"warning: {text}");
}
