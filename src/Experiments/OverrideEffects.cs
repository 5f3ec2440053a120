namespace Starling.Experiments;

/// <summary>What an override did to the other keys of one section of the file.</summary>
/// <param name="IgnoredKeys">The dotted keys of the file that it rules out.</param>
/// <param name="Note">The sentence for the user. It has no path, because runs record it.</param>
internal sealed record OverrideEffect(string[] IgnoredKeys, string Note)
{
    /// <summary>The dotted keys that took their place, such as local.steps for local.epochs. Empty if a kind was selected.</summary>
    public string[] Alternatives { get; init; } = [];

    /// <summary>Whether it only drops the options of a kind that the user has replaced.</summary>
    public bool IsExpected { get; init; }
}

/// <summary>
/// The effects of an experiment's overrides. All instances are equal, so that the experiment equals that of an edited file.
/// </summary>
internal sealed record OverrideEffects(IReadOnlyList<OverrideEffect> All)
{
    public IEnumerable<string> IgnoredKeys => All.SelectMany(effect => effect.IgnoredKeys);

    public IEnumerable<string> Alternatives => All.SelectMany(effect => effect.Alternatives);

    public IEnumerable<string> Notes => All.Select(effect => effect.Note);

    /// <summary>The notes that a study prints too.</summary>
    public IEnumerable<string> Surprises => All.Where(effect => !effect.IsExpected).Select(effect => effect.Note);

    public bool Equals(OverrideEffects? other) => other is not null;

    public override int GetHashCode() => 0;
}
