using System.Runtime.ExceptionServices;
using Starling.Experiments.Writing;
using Starling.Timing.Links;

namespace Starling.Runs.Advice;

/// <summary>A line of the advice: the best pattern for a number of steps, or for a quorum.</summary>
/// <param name="Pace">How fast it goes.</param>
/// <param name="Run">What came of training; null without a target.</param>
/// <param name="Nanoseconds">Simulated time until the target; null where it is not reached.</param>
internal sealed record AdviceRow(Pace Pace, TargetRun? Run = null, long? Nanoseconds = null);

/// <summary>What was tried over some links, and what is best.</summary>
/// <param name="Paces">Every pattern that waits for all, with every number of steps.</param>
/// <param name="Rows">The best for each number of steps, ascending, and then for each quorum.</param>
/// <param name="Best">The advice; null where nothing reached the target.</param>
/// <param name="Notes">What else a person should know, a sentence each.</param>
internal sealed record LinkAdvice(IReadOnlyList<Pace> Paces, IReadOnlyList<AdviceRow> Rows, AdviceRow? Best, IReadOnlyList<string> Notes)
{
    /// <inheritdoc cref="LinkTable.HasDoubtfulUnits"/>
    public bool HasDoubtfulUnits { get; init; }
}

/// <summary>Finds how many local steps, and which pattern of exchange, suit some links.</summary>
internal sealed class Adviser
{
    /// <summary>Share of the time spent computing beyond which more steps gain little.</summary>
    public const double Enough = 0.8;

    // With fewer clients, all clocks together take less than a second.
    private const int ManyClients = 32;

    private readonly AdviceTask _task;
    private readonly MeasuredLinks? _links;
    private readonly Choices _choices;

    /// <summary>Reads the links. Writes nothing.</summary>
    /// <param name="task">The question.</param>
    /// <param name="folder">Full path of the folder for links, runs and the advice.</param>
    /// <param name="inputs">The experiment's files, which are never overwritten. Neither are the measurements.</param>
    /// <exception cref="InputException">The links cannot be read, or are not those of all clients.</exception>
    public Adviser(AdviceTask task, string folder, InputGuard inputs)
    {
        _task = task;
        _links = task.Links.Count == 0 ? null : MeasuredLinks.Read(task.Links, task.Setup.Clients);
        Files = AdviceFiles.In(folder, inputs.With(_links?.Files ?? []));
        var rounds = task.Target is null ? 0 : Choices.RoundsOf(task.File, task.File.Rounds, task.Steps[0]);
        _choices = new(task.File, task.Setup, _links, Files, Math.Max(Pace.Rounds, rounds));
    }

    /// <summary>The files that are written.</summary>
    public AdviceFiles Files { get; }

    /// <summary>Runs the clocks, trains if there is a target, and writes the recommended experiment.</summary>
    /// <param name="progress">Receives the name of each run before it is trained or read, and of other work that takes long.</param>
    /// <param name="cancellation">Stops it; the same question goes on from there.</param>
    public LinkAdvice Run(Action<string> progress, CancellationToken cancellation)
    {
        Directory.CreateDirectory(Files.Folder);

        // An earlier advice would read the links that are written now, as if it had been found for them.
        File.Delete(Files.Best);
        if (_links is not null)
            AtomicFile.Write(Files.Links, _links.Edges());
        List<string> notes = [.. _links?.Notes ?? [], .. _task.Notes, .. Files.Notes];
        var paces = _task.Steps.Select((steps, number) =>
            Timed($"H = {steps} ({number + 1} of {_task.Steps.Count})", _choices.With(steps))).ToList();
        var rows = paces.ConvertAll(patterns => _task.Target is null
            ? new(patterns[0])
            : Earliest(patterns, Train(_choices.Untimed(patterns[0].Choice.Steps), limit: null)));
        foreach (var quorum in Soonest(rows) is null ? [] : _choices.Quorums)
        {
            var sofar = Soonest(rows)!;
            var roots = Enumerable.Range(0, _choices.Clients);
            var pace = Timed(
                $"a quorum of {quorum}",
                roots.Select(root => new Choice(sofar.Pace.Choice.Steps, Choices.Star, root, quorum)))[0];
            var run = Train(_choices.Timed(pace.Choice), sofar.Nanoseconds);
            rows.Add(new(pace, run, run.Reached?.SimulatedNanoseconds));
            notes.AddRange(NeverWaitedFor(rows[^1]));
        }

        var best = _task.Target is null ? rows.Find(row => row.Pace.Computing >= Enough) ?? rows[^1] : Soonest(rows);
        if (best is not null)
            Write(best);
        return new([.. paces.SelectMany(patterns => patterns)], rows, best, notes)
        {
            HasDoubtfulUnits = _links is { HasDoubtfulUnits: true },
        };

        Pace[] Timed(string name, IEnumerable<Choice> choices)
        {
            if (_choices.Clients >= ManyClients)
                progress($"simulating {name}");
            return PacesOf([.. choices], cancellation);
        }

        TargetRun Train(Experiment experiment, long? limit)
        {
            progress(experiment.Name);
            return TargetRun.Train(experiment, _task.Target!.Value, limit, cancellation);
        }
    }

    private static AdviceRow? Soonest(List<AdviceRow> rows) => rows.Where(row => row.Nanoseconds is not null).MinBy(row => row.Nanoseconds);

    // The fastest first. The clocks of quorums run one at a time, because they share a file.
    private Pace[] PacesOf(Choice[] choices, CancellationToken cancellation)
    {
        var paces = new Pace[choices.Length];
        var threads = choices[0].Quorum is null ? _task.Setup.Experiment.Parallelism ?? 1 : 1;
        try
        {
            Parallel.For(
                0, choices.Length, new() { MaxDegreeOfParallelism = threads, CancellationToken = cancellation },
                i => paces[i] = Pace.Simulate(choices[i], _choices));
        }
        catch (AggregateException e)
        {
            ExceptionDispatchInfo.Throw(e.InnerExceptions[0]);
        }

        return [.. paces.OrderBy(pace => pace.End - pace.Begin)];
    }

    // Where rounds wait for all, their losses do not depend on the pattern. In a short run the fastest one need not end first.
    private AdviceRow Earliest(Pace[] patterns, TargetRun run)
    {
        var row = new AdviceRow(patterns[0], run);
        foreach (var pace in run.Reached is null ? [] : patterns)
        {
            var sooner = _choices.Clock(pace.Choice).TakeWhile(round => !(round.Time >= row.Nanoseconds));
            if (sooner.ElementAtOrDefault(run.Reached!.Round - 1) is { } last)
                row = new(pace, run, last.Time);
        }

        return row;
    }

    private IEnumerable<string> NeverWaitedFor(AdviceRow row)
    {
        var rounds = _choices.Clock(row.Pace.Choice).Take(row.Run?.Reached?.Round ?? Pace.Rounds);
        var inTime = rounds.SelectMany(round => round.Updates.Where(update => update.Version == round.Version));
        if (Enumerable.Range(0, _choices.Clients).Except(inTime.Select(update => update.Client)).ToArray() is { Length: > 0 } late)
        {
            yield return $"A quorum of {row.Pace.Choice.Quorum} never waits for client{(late.Length > 1 ? "s" : "")} "
                + $"{string.Join(", ", late)}, whose updates arrive late and count less.";
        }
    }

    // It ends by the clock: with fewer rounds, a schedule of learning rates would be another one.
    private void Write(AdviceRow best)
    {
        var experiment = _choices.Timed(best.Pace.Choice) with { Name = "best" };
        if (best.Nanoseconds is { } end)
            experiment = experiment with { Evaluation = experiment.Evaluation with { StopAtSeconds = new(end) } };
        var text = ResolvedExperimentWriter.Write(experiment, path => Path.GetRelativePath(Files.Folder, path));
        AtomicFile.Write(Files.Best, text);
    }
}
