using Claimed = (Starling.Algorithms.Catalogue.Component Owner, Starling.Algorithms.Catalogue.TraitClaim Claim);

namespace Starling.Algorithms.Catalogue;

/// <summary>Matches the claims of an experiment's components, and writes an error for each need that is not met.</summary>
internal static class TraitChecker
{
    /// <summary>Returns at most one error for each key and each component that it conflicts with.</summary>
    /// <param name="claims">The claims of all components.</param>
    /// <param name="reportsMissing">Whether to report traits that no component provides.</param>
    public static IEnumerable<(string Key, string Problem)> Errors(Claimed[] claims, bool reportsMissing)
    {
        var reported = new HashSet<(string, string)>();
        foreach (var need in claims.Where(each => each.Claim.Kind is ClaimKind.Needs or ClaimKind.Imposes))
        {
            var (trait, section) = (need.Claim.Trait, need.Owner.Section);
            var others = claims.Where(each => each.Claim.Trait == trait && (!trait.IsPerSection || each.Owner.Section == section))
                .ToLookup(each => each.Claim.Kind);
            foreach (var obstacle in others[ClaimKind.RulesOut])
            {
                var (blamed, other) = need.Claim.Kind == ClaimKind.Needs ? (need, obstacle) : (obstacle, need);
                var key = KeyOf(blamed);
                var cause = obstacle.Claim.Reason is { } reason
                    ? $"{NameOf(need, key)} needs {trait.Description}, but {NameOf(obstacle, key)} {reason}"
                    : $"{NameOf(need, key)} is not supported with {NameOf(obstacle, key)}";
                if (reported.Add((key, other.Owner.Key)))
                    yield return (key, $"{cause}; {RemedyOf(blamed)}{(AlternativeOf(other) is { } or ? $", or {or}" : "")}");
            }

            var isDecided = others.Contains(ClaimKind.RulesOut) || others.Contains(ClaimKind.Provides);
            if (reportsMissing && !isDecided && trait.HowToProvide is { } how)
                yield return (KeyOf(need), $"{NameOf(need, KeyOf(need))} needs {trait.Description}; {how}");
        }
    }

    private static string KeyOf(Claimed each) => each.Claim.Key ?? each.Owner.Key;

    // The error begins with a key, which the text does not repeat.
    private static string NameOf(Claimed each, string key) => each.Claim.Subject ?? each.Owner.Kind switch
    {
        null => each.Owner.Key == key ? "this setting" : each.Owner.Key,
        { Name: var name } and not AlgorithmEntry when each.Claim.Kind == ClaimKind.RulesOut && KeyOf(each) != key =>
            $"{each.Owner.Key}: {name}",
        var kind => kind.Name,
    };

    private static string RemedyOf(Claimed blamed) => blamed.Claim.Remedy ?? (blamed.Claim.Key is null ? blamed.Owner.Kind : null) switch
    {
        null => "remove it",
        AlgorithmEntry => "use another algorithm",
        _ => "use another kind",
    };

    // If only a few kinds of the obstacle's section allow the trait, they are worth listing.
    private static string? AlternativeOf(Claimed other)
    {
        if (other is not ({ Choices: { } choices }, { Kind: ClaimKind.RulesOut, Alternative: null }))
            return other.Claim.Alternative;
        var fitting = choices.Where(kind => !kind.RulesOut(other.Claim.Trait)).Select(kind => kind.Name).ToList();
        return fitting.Count > 0 && 3 * fitting.Count <= choices.Count ? $"use one of {string.Join(", ", fitting)}" : null;
    }
}
