using System.Text.RegularExpressions;

namespace Starling.Runs.Studies.Notes;

/// <summary>Turns the findings that runs have recorded into notes on their table, one for each finding.</summary>
internal static partial class FindingNotes
{
    // A table has its own note on these, which compares the arms and depends on the metric. It does not use the best models.
    private static readonly string[] _comparedTopics =
    [
        Topics.ChangedInputs, Topics.Diverged, Topics.MissedUpdates, Topics.Overrides, Topics.BestModel,
        DataObservations.RareClasses.Name, LearningObservations.Exploded.Name, LearningObservations.NoBetterThanOneClass.Name,
    ];

    /// <summary>Returns the notes, the most serious first. Advice on single runs is left out.</summary>
    /// <param name="comparisons">The arms of each setting.</param>
    /// <param name="hasObstacle">Whether the table already says why an arm gets no verdict.</param>
    public static IEnumerable<string> Collect(IReadOnlyList<ScoredSetting> comparisons, bool hasObstacle)
    {
        var all = from comparison in comparisons
                  from arm in comparison.Arms
                  from run in comparison.RunsOf(arm)
                  select new ArmRun(arm, run);
        ArmRun[] runs = [.. all.DistinctBy(one => one.Run)];
        var notes = from one in runs
                    from finding in one.Run.Manifest.Findings
                    where finding.Severity != Severities.Advice && !_comparedTopics.Contains(finding.Topic)
                    where finding.Topic != Topics.UnusedModel || !(hasObstacle || one.Run.IsScoredOnSiteModels)
                    group new Occurrence(one.Arm, one.Run, finding) by Identify(finding, one.Run) into same
                    orderby same.First().Finding.Severity != Severities.Misleading
                    select Describe([.. same], runs.Length);
        return DescribeImbalance(comparisons[0], runs).Concat(notes);
    }

    private static string Identify(RunFinding finding, ScoredRun run)
    {
        // The wording of an observation depends on the run's numbers.
        if (Observation.All.Any(observation => observation.Name == finding.Topic))
            return finding.Topic;

        // Two findings of one run may differ only in a number, such as that of a client.
        var words = RemoveNumbers(finding.Text);
        return run.Manifest.Observations.Count(text => RemoveNumbers(text) == words) > 1 ? finding.Text : words;
    }

    private static string RemoveNumbers(string text) => string.Concat(text.Where(char.IsLetter));

    private static string Describe(Occurrence[] occurrences, int runs)
    {
        var (arm, run, finding) = occurrences[0];

        // Tables go to anonymous reviews.
        var text = TokenName().Replace(finding.Text, "").TrimEnd('.') + ".";
        if (occurrences.Length < runs)
        {
            var arms = string.Join(", ", occurrences.Select(one => one.Arm.Name).Distinct());
            text += $" This affects {occurrences.Length} of {runs} runs ({arms}).";
        }

        if (Array.Exists(occurrences, one => one.Finding.Text != finding.Text))
        {
            var setting = arm.Setting == Setting.None ? "" : $"{arm.Setting} and ";
            text += $" The numbers are those of {arm.Name} with {setting}seed {run.Seed}.";
        }

        return text;
    }

    private static IEnumerable<string> DescribeImbalance(ScoredSetting comparison, ArmRun[] runs)
    {
        var isPlain = !comparison.Options.HasSelectedMeasure && comparison.Measure.IsPlainAccuracy;
        if (isPlain && runs.Any(one => one.Run.Manifest.HasDominantClass))
        {
            yield return "One class dominates, so the accuracy favours models that miss the others. Not all of these runs record the "
                + "balanced accuracy of the models that are used; repeat them in a new directory.";
        }
    }

    [GeneratedRegex(@"(?<=^Client \d+) \(.*?\)(?= declined| was rejected)")]
    private static partial Regex TokenName();

    private sealed record ArmRun(Arm Arm, ScoredRun Run);

    private sealed record Occurrence(Arm Arm, ScoredRun Run, RunFinding Finding);
}
