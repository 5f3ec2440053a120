namespace Starling.Runs.Studies.Comparisons;

/// <summary>What a sweep may vary, as far as that is known before any experiment is loaded.</summary>
internal static class SweepRules
{
    private const int MaxKeys = 2, MaxRuns = 100_000;

    /// <summary>The reasons why keys cannot be varied together.</summary>
    public static IEnumerable<string> ErrorsOf(IReadOnlyList<string> keys)
    {
        if (keys.Count > MaxKeys)
            yield return $"--vary: a sweep varies at most {MaxKeys} keys, not {keys.Count}; fix the others with --set.";
        else if (keys is [var one, var other] && Overlap(one, other))
            yield return $"--vary: {one} and {other} overlap; put all values into one --vary.";
        foreach (var key in keys.Where(key => ReasonAgainst(key) is not null))
            yield return $"--vary {key}: {ReasonAgainst(key)}.";
    }

    /// <summary>The reasons why a sweep cannot run.</summary>
    /// <param name="varied">The varied keys.</param>
    /// <param name="tuned">The tuned keys of each file.</param>
    /// <param name="sets">The assignments of <c>--set</c>.</param>
    /// <param name="seeds">The number of seeds.</param>
    public static IEnumerable<string> ErrorsOf(
        IReadOnlyList<SearchedKey> varied, IReadOnlyList<IReadOnlyList<SearchedKey>> tuned, IReadOnlyList<string> sets, int seeds,
        int tuningSeeds)
    {
        var runsPerSetting = tuned.Select(SearchedKey.CountOf).Sum(trials => seeds + (trials > 1 ? trials * tuningSeeds : 0));
        var runs = SearchedKey.CountOf(varied) * runsPerSetting;
        return
        [
            .. ErrorsOf([.. varied.Select(key => key.Key)]),
            .. from key in varied
               from same in key.Values.GroupBy(value => value)
               where same.Count() > 1
               select $"--vary {key.Key}: {same.Key} is listed more than once; remove the duplicate.",
            .. varied.SelectMany(key => ListConflicts(key.Key, tuned.SelectMany(keys => keys).Select(one => one.Key), sets)),
            .. runs <= MaxRuns ? (string[])[] :
                [$"--vary: this sweep needs {NumberFormat.Count(runs)} runs, but the limit is {MaxRuns:N0}; use fewer values or seeds."],
        ];
    }

    /// <summary>Returns an error for each tuned key and each assignment of <c>--set</c> that conflicts with a varied key.</summary>
    public static IEnumerable<string> ListConflicts(string key, IEnumerable<string> tuned, IReadOnlyList<string> sets) =>
    [
        .. from other in tuned.Distinct()
           where Overlap(key, other)
           select $"--vary {key}: {other} is also tuned, but a key is either varied or tuned; remove one of the two.",
        .. from set in sets
           where Configuration.IsIn(set.Split('=')[0].Trim(), key)
           select $"--vary {key}: its values would replace --set {set}; remove that option.",
    ];

    /// <summary>Whether the values of a varied key are arms, and not settings.</summary>
    public static bool SelectsAlgorithm(string key) => key is "algorithm" or "algorithm.name";

    /// <summary>Why a key cannot be varied, with the remedy, or null if it can.</summary>
    public static string? ReasonAgainst(string key) => key switch
    {
        _ when SelectsAlgorithm(key) => "the algorithms are already the arms of the table; remove this option",
        "seed" => "every setting runs with the same seeds; use --seeds to choose their number",
        _ when key is "name" or "output" || Configuration.IsIdle(key) => "this key does not affect the result; vary another key",
        FileArms.Key => "the entries of this key are already the arms of the table; remove this option",
        _ when Configuration.IsIn(key, SearchedKey.Section) => "a search cannot be varied; vary a key of the experiment",
        _ => null,
    };

    private static bool Overlap(string one, string other) => Configuration.IsIn(one, other) || Configuration.IsIn(other, one);
}
