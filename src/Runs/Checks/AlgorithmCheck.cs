namespace Starling.Reports.Checks;

/// <summary>
/// Looks for what makes the results of an algorithm depend on chance: the number of threads, memory that was used before, a round that was
/// interrupted and is run again, a restart.
/// </summary>
/// <param name="experiment">An experiment with the algorithm; its first rounds are run, several times.</param>
internal sealed class AlgorithmCheck(Experiment experiment)
{
    private const int Threads = 4, MostRounds = 6, Interrupted = 2;
    private const string Unwritten = "a vector made by Empty() is read before it is written, or after it was given back";

    private readonly int _rounds = Math.Min(experiment.Rounds, MostRounds);

    /// <summary>Goes through what must hold.</summary>
    /// <returns>Each rule, and what is wrong; null where it holds.</returns>
    /// <exception cref="InputException">The experiment cannot be run, or not in rounds.</exception>
    public IEnumerable<(string Rule, string? Fault)> Run()
    {
        if (experiment.Rounds <= Interrupted)
            throw new InputException($"rounds: a check needs more than {Interrupted}");
        var entry = AlgorithmSetup.EntryOf(experiment);
        if (entry is { NeedsSingleUploads: true, Name: var name })
        {
            throw new InputException(
                $"algorithm.name: {name} has no rounds, and a check runs round after round; run it twice and compare the hashes");
        }

        if (experiment.Schedule is not null)
            throw new InputException("schedule: a check runs round after round; leave this section out");
        var first = new CheckedRounds(experiment, threads: 1);
        var expected = Enumerable.Range(1, _rounds).Select(first.Run).ToArray();
        yield return Work(entry, first);
        yield return (
            $"{Threads} threads give the bits that one gives.",
            Difference(expected, new(experiment, Threads), "clients change something that they share: a field, or a static one"));
        yield return (
            "Memory that was used before does not show.",
            WithPoison(() => Difference(expected, new(experiment, threads: 1), Unwritten)));
        yield return (
            "A round that is interrupted and run again gives the same.",
            first.CallsOf(Interrupted) == 0 ? null
            : Difference(expected, Interrupt(first.CallsOf(Interrupted) / 2), "a method changes a state it got, or a field", Interrupted));
        yield return (
            "A run that is stopped and taken up again gives the same.",
            Difference(expected, Restart(), "something lasts from round to round that is in no state", Interrupted + 1));
    }

    private (string Rule, string? Fault) Work(AlgorithmEntry entry, CheckedRounds done) => entry switch
    {
        { AsksForLosses: true } => ("Clients ask for losses alone, as the algorithm's entry states.", done.Gradients == 0 ? null
            : $"clients computed {done.Gradients} gradients of a sample; remove AsksForLosses from the algorithm's entry."),
        _ when done.Gradients == 0 && done.CallsOf(Interrupted) > 0 =>
            ("Clients ask for losses alone, which simulated times do not count.", null),
        { HasUnevenWork: true } or { IsAsynchronous: true } =>
            ("What clients compute does not follow from their samples and steps, as the algorithm's entry says.", null),
        _ when experiment.Bilevel is not null =>
            ("A direction of two levels takes gradients of the upper samples, too, which simulated times count roughly.", null),
        { NeedsLayer: not null } => ("Clients read layers of other models, too, which simulated times count roughly.", null),
        _ when done.CallsOf(Interrupted) == 0 => ("Clients compute in a process of their own, where gradients are not counted.", null),
        _ => ("Clients compute as many gradients as the algorithm's entry states, so that simulated times are right.",
            done.Gradients == done.ExpectedGradients ? null
            : $"clients computed {done.Gradients} gradients of a sample where {done.ExpectedGradients} were expected; "
                + "set Passes of the algorithm's entry to the gradients per sample and local step."),
    };

    private static string? Difference(string[] expected, CheckedRounds rounds, string cause, int from = 1)
    {
        var round = Enumerable.Range(from, expected.Length - from + 1).FirstOrDefault(round => rounds.Run(round) != expected[round - 1]);
        return round == 0 ? null : $"round {round} differs: {cause}.";
    }

    private static string? WithPoison(Func<string?> work)
    {
        FloatPool.Poison = true;
        try
        {
            return work();
        }
        catch (DivergedException e)
        {
            return $"{Unwritten}: {e.Message}";
        }
        finally
        {
            FloatPool.Poison = false;
        }
    }

    private CheckedRounds Interrupt(int call)
    {
        var rounds = new CheckedRounds(experiment, threads: 1);
        for (var round = 1; round < Interrupted; round++)
            rounds.Run(round);
        rounds.RunUntil(Interrupted, call);
        return rounds;
    }

    private CheckedRounds Restart()
    {
        var folder = Directory.CreateTempSubdirectory("starling-check-");
        try
        {
            var (before, after) = (new CheckedRounds(experiment, threads: 1), new CheckedRounds(experiment, threads: 1));
            for (var round = 1; round <= Interrupted; round++)
                before.Run(round);
            before.Save(Path.Combine(folder.FullName, "state"));
            after.Load(Path.Combine(folder.FullName, "state"));
            return after;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
