namespace Starling.Client.Reference;

/// <summary>Defines the symbols that many algorithms share, on the pages that use them.</summary>
internal static partial class AlgorithmSymbols
{
    private static readonly (string Symbol, string Meaning)[] _models =
    [
        ("x", "x is the global model"),
        ("y", "y is a client's local model"),
    ];

    private static readonly (string Symbol, string Meaning)[] _others =
    [
        ("x₀", "x₀ is the initial model"),
        ("g_i", "g_i is the gradient of client i"),
        ("η", "η is the local learning rate"),
        ("K_i", "K_i is the number of local steps of client i"),
        ("Δ_i", "Δ_i is the update of client i (its trained model minus the model that it received)"),
        ("Δ̄", "Δ̄ is the weighted mean of the clients' updates"),
        ("Σ_S", "Σ_S is the sum over the set S of a round's participants"),
        ("mean_S", "mean_S is the mean over a round's participants"),
        ("N", "N is the total number of clients"),
        ("n_i", "n_i is the number of samples of client i"),
        ("π_i", "π_i is the participation probability of client i"),
    ];

    /// <summary>
    /// A sentence that defines the shared symbols in the texts of a built-in algorithm, or "" if there are none. A symbol that
    /// an option defines, such as the η of EControl, is left out.
    /// </summary>
    public static string Notation(AlgorithmEntry entry)
    {
        if (AlgorithmFacts.IsPlugIn(entry))
            return "";
        var used = SymbolsIn(entry.Details.Append(entry.Description));
        var own = SymbolsIn(entry.Options.Select(option => option.Summary));
        // Decentralised algorithms have no global model, and bilevel algorithms use x and y for their two levels.
        var models = _models.Where(_ => entry.Kind != AlgorithmKind.Gossip && !entry.NeedsLevels);
        var meanings = models.Concat(_others.Where(pair => !own.Contains(pair.Symbol)))
            .Where(pair => used.Contains(pair.Symbol)).Select(pair => pair.Meaning).ToArray();
        return meanings.Length == 0 ? "" : $"Notation: {string.Join("; ", meanings)}.";
    }

    /// <summary>The sentences that explain the unit and the shared symbols of <see cref="AlgorithmEntry.Messages"/>.</summary>
    public static string OfMessages(AlgorithmEntry entry) =>
        (entry.Kind == AlgorithmKind.Gossip ? "Sizes are in bytes" : "Sizes are in bytes per client and round, and down is from the server")
        + ". A model has d parameters of 4 bytes each."
        + (SymbolsIn([entry.Messages]).Contains("C") ? " C is the size of one compressed vector." : "");

    private static HashSet<string> SymbolsIn(IEnumerable<string> texts) =>
        [.. texts.SelectMany(text => Symbol().Matches(text).Select(match => match.Value))];

    // A word or a Greek letter, with its subscript or bar.
    [GeneratedRegex(@"(?:[A-Za-z]+|[ηΔπΣ])(?:_[A-Za-z]+|₀|\u0304)?")]
    private static partial Regex Symbol();
}
