using Spectre.Console;

namespace Starling.Client.Display;

/// <summary>A progress bar with a small curve, accuracy, loss, bytes, rate and time left.</summary>
internal sealed class LiveDisplay(Terminal terminal) : IRunDisplay
{
    private const int CurveWidth = 12;

    private readonly IAnsiConsole _console = Tables.ConsoleOf(terminal);

    // The words of observations; their numbers change.
    private readonly HashSet<string> _observed = [];
    private readonly TaskCompletionSource _over = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task? _shown;
    private ProgressTask? _bar;

    public void Started(PlanView plan)
    {
        terminal.Out.WriteLine(plan);
        var progress = _console.Progress()
            .AutoClear(true)
            .Columns(new ProgressBarColumn { Width = 10 }, new TaskDescriptionColumn { Alignment = Justify.Left });
        _shown = progress.StartAsync(context =>
        {
            _bar = context.AddTask($"round {plan.DoneRounds}/{plan.Rounds}", maxValue: plan.Rounds);
            _bar.Value = plan.DoneRounds;
            return _over.Task;
        });
    }

    public void Finished(RoundRecord round, RunProgress progress)
    {
        _bar!.Description = Tables.Shown(
            $"{round.Round}/{progress.Plan.Rounds}  {Sparkline.Draw(progress.Curve, CurveWidth)}  {progress}");
        _bar.Value = round.Round;
        if (progress.Warning is { } warning)
            Observed([warning]);
    }

    public void Observed(IReadOnlyList<string> observations)
    {
        // Above the bar, and once each.
        foreach (var observation in observations.Where(text => _observed.Add(string.Concat(text.Where(char.IsLetter)))))
            _console.WriteLine($"- {PlainWriter.Shown(observation)}");
    }

    public void Waits(string why) => _bar!.Description = Tables.Shown(why);

    public void Ended(RunEnd end, RunProgress progress)
    {
        Dispose();
        Summary.Write(terminal, end, progress);
    }

    public void Dispose()
    {
        _over.TrySetResult();
        _shown?.GetAwaiter().GetResult();
    }
}
