namespace Starling.Reports.Studies;

/// <summary>An experiment with some of the values that a search tries.</summary>
/// <param name="Values">The values by their keys, such as <c>local.learning_rate</c>.</param>
/// <param name="Experiment">The experiment that has them.</param>
internal sealed record Candidate(IReadOnlyDictionary<string, string> Values, Experiment Experiment);

/// <summary>What came of values that were tried.</summary>
/// <param name="Values">The values by their keys.</param>
/// <param name="Result">Its result on validation samples; null: it diverged.</param>
internal sealed record Tried(IReadOnlyDictionary<string, string> Values, double? Result);

/// <summary>What a search found for an arm.</summary>
/// <param name="Chosen">The best values.</param>
/// <param name="Tried">All that were tried, in their order.</param>
internal sealed record Found(IReadOnlyDictionary<string, string> Chosen, IReadOnlyList<Tried> Tried);

/// <summary>
/// Chooses hyperparameters by runs with a seed of their own, on training samples that these runs leave out. Results on the seeds that are
/// reported would be too good by about a point, even on validation samples.
/// </summary>
internal static class Search
{
    private const ulong SeedOffset = 1_000_000;

    /// <summary>The experiment that tries a candidate.</summary>
    /// <param name="seed">The first seed that is reported.</param>
    public static Experiment Trial(Experiment experiment, ulong seed) => experiment with
    {
        Seed = seed + SeedOffset,
        Evaluation = experiment.Evaluation with { Split = EvaluationSection.Validation },
    };

    /// <summary>Chooses the candidate with the best result, the earlier one in a tie. What diverged is out.</summary>
    /// <param name="arm">The arm's name, for messages.</param>
    /// <param name="candidates">What was tried.</param>
    /// <param name="runs">The run of each.</param>
    /// <exception cref="InputException">All of them diverged.</exception>
    public static (Candidate Best, Found Found) Choose(string arm, IReadOnlyList<Candidate> candidates, IReadOnlyList<StudyRun> runs)
    {
        var (measure, results) = ResultsOf(runs);
        if (results.OfType<double>().ToArray() is not { Length: > 0 } known)
            throw new InputException($"{arm}: every tuning run diverged; try smaller learning rates.");
        var best = Array.IndexOf(results, measure!.Best(known));
        var tried = candidates.Zip(results, (one, result) => new Tried(one.Values, result));
        return (candidates[best], new(candidates[best].Values, [.. tried]));
    }

    /// <summary>The results of runs by the first measure that all of them have; null where one diverged.</summary>
    public static (Measure? Measure, double?[] Results) ResultsOf(IReadOnlyList<StudyRun> runs)
    {
        var measure = Measure.All.FirstOrDefault(measure => runs.All(run => run.IsDiverged || run.Has(measure)));
        return (measure, [.. runs.Select(run => run.IsDiverged || measure is null ? null
            : run.Result(measure, RunResultKind.Quarter, Budget.Rounds, run.Rounds))]);
    }

    /// <summary>What to say below a table of arms that were tuned.</summary>
    public static IEnumerable<string> Notes(IReadOnlyList<(string Arm, Found Found, bool IsPrivate)> arms)
    {
        foreach (var same in arms.GroupBy(arm => (arm.Found.Tried.Count, Keys: string.Join(' ', arm.Found.Chosen.Keys))))
        {
            var chosen = same.First().Found.Chosen.Keys.Select(key =>
                $"{key} {string.Join(", ", same.Select(arm => $"{arm.Found.Chosen[key]} for {arm.Arm}"))}");
            yield return $"Best of {same.Key.Count} tuning candidates: {string.Join("; ", chosen)}.";
        }

        foreach (var (arm, found, isPrivate) in arms)
        {
            foreach (var (key, value) in found.Chosen)
            {
                if (EndOf(found, key) is var (end, further))
                    yield return $"{arm}: the best {key}, {value}, is the {end} value tried; try {further} values.";
            }

            if (isPrivate)
                yield return $"{arm}: ε covers a single run and does not include the hyperparameter search.";
        }

        var (fewest, most) = (arms.Min(arm => arm.Found.Tried.Count), arms.Max(arm => arm.Found.Tried.Count));
        var others = arms.Where(arm => arm.Found.Tried.Count < most).Select(arm => arm.Arm);
        if (fewest < most)
            yield return $"Fewer values were tried for {string.Join(", ", others)} than for the others.";
    }

    private static (string End, string Further)? EndOf(Found found, string key)
    {
        var values = found.Tried.Select(tried => NumberOf(tried.Values[key])).Distinct().ToArray();
        return values.Length < 2 || values.Contains(null) ? null
            : NumberOf(found.Chosen[key]) == values.Max() ? ("largest", "larger")
            : NumberOf(found.Chosen[key]) == values.Min() ? ("smallest", "smaller")
            : null;
    }

    private static double? NumberOf(string text) => double.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;
}
