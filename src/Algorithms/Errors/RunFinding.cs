namespace Starling.Algorithms.Errors;

/// <summary>Something that the user should know about a run. The run's manifest records it, unless it is only a note.</summary>
/// <param name="Severity">One of the words of <see cref="Severities"/>.</param>
/// <param name="Topic">Its kind, such as <c>repeated_samples</c>, by which programs recognise it.</param>
/// <param name="Text">The finding and its remedy. It has no absolute path, because runs are shared.</param>
internal sealed record RunFinding(string Severity, string Topic, string Text)
{
    /// <summary>Returns each text once, the most serious first. Findings of equal severity keep their order.</summary>
    public static RunFinding[] Sort(IEnumerable<RunFinding> findings) =>
        [.. findings.OrderBy(finding => Severities.GetRank(finding.Severity)).DistinctBy(finding => finding.Text)];

    /// <summary>Returns a finding for each text that is not null.</summary>
    public static IEnumerable<RunFinding> CreateAll(string severity, string topic, params IEnumerable<string?> texts) =>
        texts.OfType<string>().Select(text => new RunFinding(severity, topic, text));

    /// <summary>Returns a note for each text that is not null.</summary>
    public static IEnumerable<RunFinding> CreateNotes(params IEnumerable<string?> texts) => CreateAll(Severities.Note, Topics.Setup, texts);

    public static RunFinding ForDivergence(string message) => new(Severities.Misleading, Topics.Diverged, message);

    /// <summary>Returns the finding of each stored text. A text that is stored without a finding counts as advice.</summary>
    public static RunFinding[] Classify(IEnumerable<string> texts, IReadOnlyList<RunFinding>? known) =>
        [.. texts.Select(text => known?.FirstOrDefault(finding => finding?.Text == text) ?? new(Severities.Advice, Topics.Unknown, text))];

    public static string[] ListTexts(IEnumerable<RunFinding> findings) => [.. findings.Select(finding => finding.Text)];
}

/// <summary>The values of <see cref="RunFinding.Severity"/>. They are words, so that a file with an unknown one still opens.</summary>
internal static class Severities
{
    /// <summary>A reported number probably does not mean what it seems to.</summary>
    public const string Misleading = "misleading";

    /// <summary>The result may have another cause than the one that is studied.</summary>
    public const string Warning = "warning";

    /// <summary>The result is valid, but could be better or cheaper.</summary>
    public const string Advice = "advice";

    /// <summary>It is shown before training and not stored, because it does not matter once the result is there.</summary>
    public const string Note = "note";

    public static int GetRank(string severity) => severity switch
    {
        Misleading => 0,
        Advice => 2,
        Note => 3,
        _ => 1,
    };
}

/// <summary>The values of <see cref="RunFinding.Topic"/> that more than one type uses.</summary>
internal static class Topics
{
    public const string BestModel = "best_model";
    public const string ChangedInputs = "changed_inputs";
    public const string Conversion = "conversion";
    public const string Diverged = "diverged";
    public const string EarlierDefault = "earlier_default";
    public const string EarlierRelease = "earlier_release";
    public const string EarlierVersion = "earlier_version";
    public const string FittedByData = "fitted_by_data";
    public const string MissedUpdates = "missed_updates";
    public const string OtherBuild = "other_build";
    public const string Overrides = "overrides";
    public const string PlugIn = "plug_in";
    public const string Setup = "setup";
    public const string UnusedModel = "unused_model";

    /// <summary>The topic of an observation that is stored without one.</summary>
    public const string Unknown = "unknown";
}
