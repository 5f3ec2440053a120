using System.Diagnostics;

namespace Starling.Client.Display;

/// <summary>Shows a study in a terminal: a progress bar, the time left and the running runs.</summary>
internal sealed class LiveStudyDisplay : IStudyDisplay
{
    private const int MaxListedRuns = 8;

    private readonly Terminal _terminal;
    private readonly Study _study;
    private readonly StatusArea _status;
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private int _reused;

    public LiveStudyDisplay(Terminal terminal, Study study, StudyForecast forecast)
    {
        _terminal = terminal;
        _study = study;
        terminal.Out.WriteLine(study);
        terminal.Out.WriteLine(forecast);
        _status = new(terminal, Render, () => study.Progress);
    }

    public void Ended(StudyStep step)
    {
        if (step.IsReused)
            _reused++;
    }

    public void Dispose()
    {
        _status.Dispose();
        if (_reused > 0)
            _terminal.Out.WriteLine($"Reused {_reused} finished {(_reused == 1 ? "run" : "runs")}.");
    }

    private List<string> Render(int width)
    {
        var bar = StatusLine.DrawBar(_study.Progress, width);
        var left = StatusLine.FormatTimeLeft(_study.EstimateSecondsLeft(_clock.Elapsed));
        var reused = _reused > 0 ? $"({_reused} reused)" : null;
        List<string> lines = [StatusLine.Join(width, bar, $"{_study.FinishedRuns}/{_study.Runs} runs finished", left, reused)];
        if (_terminal.Screen.IsNotebook)
            return lines;
        var running = _study.ListRunning();
        foreach (var (run, round, location) in running.Take(MaxListedRuns))
        {
            var rounds = $"{run.Experiment.Rounds}";
            var line = $"  round {$"{round}".PadLeft(rounds.Length)}/{rounds}  {StudyDisplay.NameRun(run, _study.IsTuning, location)}";
            lines.AddRange(LineWrapping.WrapProse(line, width, indent: 2));
        }

        if (running.Count > MaxListedRuns)
            lines.Add($"  and {running.Count - MaxListedRuns} more");
        return lines;
    }
}
