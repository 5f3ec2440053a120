namespace Starling.Algorithms.Catalogue;

internal enum ClaimKind { Needs, Imposes, Provides, RulesOut }

/// <summary>What a component declares about a trait. Create one with <see cref="Trait.Needed"/> or <see cref="Trait.RuledOut"/>.</summary>
public sealed record TraitClaim
{
    internal TraitClaim(Trait trait, ClaimKind kind) => (Trait, Kind) = (trait, kind);

    internal Trait Trait { get; }

    internal ClaimKind Kind { get; }

    internal string? Reason { get; init; }

    /// <summary>The key that an error names, if it is not the component's own.</summary>
    internal string? Key { get; private init; }

    /// <summary>What an error calls the component, if not by its name.</summary>
    internal string? Subject { get; private init; }

    internal string? Remedy { get; private init; }

    /// <summary>A second remedy, for an error that names the other component's key.</summary>
    internal string? Alternative { get; private init; }

    /// <summary>Returns a copy with the remedy for an error that names this component. By default, it says to change the key.</summary>
    /// <param name="remedy">An instruction, for example <c>use top_k</c>.</param>
    public TraitClaim WithRemedy(string remedy) => this with { Remedy = remedy };

    internal TraitClaim At(string key) => this with { Key = key };

    internal TraitClaim By(string subject) => this with { Subject = subject };

    internal TraitClaim Or(string alternative) => this with { Alternative = alternative };
}
