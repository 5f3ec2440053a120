namespace Starling.Experiments;

/// <summary>A section that names a kind of the catalogue: <c>participation</c>, <c>topology</c> and <c>data.partition</c>.</summary>
/// <param name="Kind">The kind, <c>ring</c> for example.</param>
/// <param name="Options">Its options, defaults filled in.</param>
public sealed record KindSection(string Kind, OptionValues Options);

/// <summary><c>algorithm:</c>, which algorithm runs and with which options.</summary>
/// <param name="Name">Name in the catalogue.</param>
/// <param name="Options">Its options, defaults filled in.</param>
public sealed record AlgorithmSection(string Name, OptionValues Options);

/// <summary>One compressor.</summary>
/// <param name="Kind">The kind, <c>top_k</c> for example.</param>
/// <param name="ErrorFeedback">Whether what compression loses is added to the next message.</param>
/// <param name="Options">The options of the kind, defaults filled in.</param>
public sealed record CompressorSection(string Kind, bool ErrorFeedback, OptionValues Options);

/// <summary><c>aggregation:</c>, what stands in place of the mean of updates.</summary>
/// <param name="Kind">The kind, <c>median</c> for example.</param>
/// <param name="Bucketing">Updates that are averaged before the aggregator sees them; 1: none.</param>
/// <param name="Options">The options of the kind, defaults filled in.</param>
public sealed record AggregationSection(string Kind, int Bucketing, OptionValues Options)
{
    /// <summary>Whether updates are averaged as ever.</summary>
    public bool IsMean => Kind == "mean" && Bucketing == 1;
}

/// <summary><c>attack:</c>, who sends wrong updates.</summary>
/// <param name="Kind">The kind, <c>sign_flip</c> for example.</param>
/// <param name="Clients">The attackers, or null: the first <paramref name="Count"/>.</param>
/// <param name="Count">How many, where <paramref name="Clients"/> is null.</param>
/// <param name="Options">The options of the kind, defaults filled in.</param>
public sealed record AttackSection(string Kind, ValueList<int>? Clients, int? Count, OptionValues Options)
{
    /// <summary>The attackers, 0-based.</summary>
    public IReadOnlyList<int> Attackers => Clients is null ? [.. Enumerable.Range(0, Count!.Value)] : [.. Clients];

    /// <summary>What is wrong with the attackers among so many simulated clients, and at which key; null: nothing.</summary>
    internal static (string Key, string Problem)? FaultOf(IReadOnlyList<int>? clients, long? count, long simulated)
    {
        if (clients?.Cast<int?>().FirstOrDefault(client => client >= simulated) is { } wrong)
            return ("attack.clients", $"{wrong} is not one of {simulated} simulated clients; use numbers from 0 to {simulated - 1}");
        return (clients?.Distinct().Count() ?? count) >= simulated
            ? (clients is null ? "attack.count" : "attack.clients", $"nobody of {simulated} simulated clients is honest; use fewer")
            : null;
    }
}

/// <summary><c>model:</c>, what is trained.</summary>
/// <param name="Kind">The kind, <c>mlp</c> for example.</param>
/// <param name="Bias">Whether layers have a bias.</param>
/// <param name="Loss"><c>cross_entropy</c>, <c>logistic</c> or <c>half_squared_error</c>.</param>
/// <param name="Init"><c>kaiming_uniform</c>, <c>zeros</c>, <c>stored</c>, or a file of parameters.</param>
/// <param name="Regulariser">A term of the training loss that depends on the parameters alone, or null: none.</param>
/// <param name="Options">The options of the kind, defaults filled in.</param>
public sealed record ModelSection(
    string Kind, bool Bias, string Loss, WordOrFile Init, KindSection? Regulariser, OptionValues Options)
{
    /// <summary>The word of <see cref="Init"/> for models that bring their first parameters.</summary>
    internal const string Stored = "stored";

    /// <summary>The section <c>parts</c>: what is shared, personal or frozen, and adapters; null: all is shared.</summary>
    public OptionValues? Parts { get; init; }

    /// <summary>Whether the labels are classes, and not numbers to be met.</summary>
    public bool HasClasses => Loss != "half_squared_error";
}

/// <summary>
/// <c>bilevel:</c>, a problem with two levels: clients train on one part of their samples, and learn from another how to train.
/// </summary>
/// <param name="Upper">What the upper level learns: <c>ridge</c>, <c>weights</c> or <c>body</c>.</param>
/// <param name="Direction">How the levels are coupled: <c>implicit</c> or <c>penalty</c>.</param>
/// <param name="UpperRate">How much faster the upper level moves than the lower one, above 0.</param>
/// <param name="Samples">
/// Share of each client's samples that is the upper level's, between 0 and 1; null: a fifth, or what the data bring.
/// </param>
public sealed record BilevelSection(KindSection Upper, KindSection Direction, double UpperRate, double? Samples);

/// <summary><c>data:</c>, where samples come from and how clients get them.</summary>
/// <param name="Source">The source, <c>digits</c> for example.</param>
/// <param name="Partition">How training samples are dealt to clients, or null: as the source comes, else at random in equal sizes.</param>
/// <param name="ExternalClients">Clients that join from outside with data of their own; they are numbered after the simulated ones.</param>
/// <param name="Sha256">What the data must hash to, 64 lower-case hexadecimal digits, or null: not checked.</param>
/// <param name="Options">The options of the source, defaults filled in; without <c>partition</c>.</param>
public sealed record DataSection(string Source, KindSection? Partition, int ExternalClients, string? Sha256, OptionValues Options)
{
    /// <summary>
    /// Lists <c>mean</c> and <c>deviation</c> by which features are normalised, both null where those of the training samples do it; null,
    /// the default: features stay as they are.
    /// </summary>
    public OptionValues? Normalise { get; init; }

    /// <summary>
    /// Whether (<c>flip</c>), by how many pixels (<c>crop</c>) and how often (<c>crop_share</c>) images are mirrored and shifted in
    /// training; null, the default: not at all.
    /// </summary>
    public OptionValues? Augment { get; init; }
}
