namespace Starling.Experiments;

/// <summary>
/// A section that selects a catalogue entry by <c>kind</c>, such as <c>participation</c>, <c>topology</c> or <c>data.partition</c>.
/// </summary>
/// <param name="Kind">The kind, <c>ring</c> for example.</param>
/// <param name="Options">Its options, defaults filled in.</param>
public sealed record KindSection(string Kind, OptionValues Options);

/// <summary>The <c>algorithm</c> section: the algorithm and its options.</summary>
/// <param name="Name">Name in the catalogue.</param>
/// <param name="Options">Its options, defaults filled in.</param>
public sealed record AlgorithmSection(string Name, OptionValues Options);

/// <summary>One compressor.</summary>
/// <param name="Kind">The kind, <c>top_k</c> for example.</param>
/// <param name="ErrorFeedback">Whether the compression error is added to the next message.</param>
/// <param name="Options">The options of the kind, defaults filled in.</param>
public sealed record CompressorSection(string Kind, bool ErrorFeedback, OptionValues Options);

/// <summary>The <c>aggregation</c> section: a Byzantine-robust rule that replaces the mean of the updates.</summary>
/// <param name="Kind">The kind, <c>median</c> for example.</param>
/// <param name="Bucketing">Size of the buckets of updates that are averaged before the rule is applied; 1 disables bucketing.</param>
/// <param name="Options">The options of the kind, defaults filled in.</param>
public sealed record AggregationSection(string Kind, int Bucketing, OptionValues Options)
{
    /// <summary>Whether this is the plain mean, without bucketing.</summary>
    public bool IsMean => Kind == "mean" && Bucketing == 1;
}

/// <summary>The <c>attack</c> section: Byzantine clients and their attack.</summary>
/// <param name="Kind">The kind, <c>sign_flip</c> for example.</param>
/// <param name="Clients">IDs of the attackers, or null to draw <paramref name="Count"/> clients from the seed.</param>
/// <param name="Count">Number of attackers, if <paramref name="Clients"/> is null.</param>
/// <param name="Options">The options of the kind, defaults filled in.</param>
public sealed record AttackSection(string Kind, ValueList<int>? Clients, int? Count, OptionValues Options)
{
    /// <summary>Validates the attackers against the number of simulated clients. Returns the key and the error, or null.</summary>
    internal static (string Key, string Problem)? FaultOf(IReadOnlyList<int>? clients, long? count, long simulated)
    {
        if (clients?.Cast<int?>().FirstOrDefault(client => client >= simulated) is { } wrong)
            return ("attack.clients", $"{wrong} is not one of the {simulated} simulated clients; use IDs from 0 to {simulated - 1}");
        return (clients?.Distinct().Count() ?? count) >= simulated
            ? (clients is null ? "attack.count" : "attack.clients", $"all {simulated} simulated clients would attack; use fewer attackers")
            : null;
    }
}

/// <summary>The <c>model</c> section: the model, its loss and its initial parameters.</summary>
/// <param name="Kind">The kind, <c>mlp</c> for example.</param>
/// <param name="Bias">Whether layers have a bias.</param>
/// <param name="Loss"><c>cross_entropy</c>, <c>logistic</c> or <c>half_squared_error</c>.</param>
/// <param name="Init"><c>kaiming_uniform</c>, <c>zeros</c>, <c>stored</c>, or a file of parameters.</param>
/// <param name="Regulariser">A penalty on the parameters that is added to the training loss, or null for none.</param>
/// <param name="Options">The options of the kind, defaults filled in.</param>
public sealed record ModelSection(
    string Kind, bool Bias, string Loss, WordOrFile Init, KindSection? Regulariser, OptionValues Options)
{
    /// <summary>The value of <see cref="Init"/> for models whose file contains their initial parameters.</summary>
    internal const string Stored = "stored";

    /// <summary>The <c>parts</c> section: shared, personal and frozen parameters, and LoRA adapters. Null shares everything.</summary>
    public OptionValues? Parts { get; init; }

    /// <summary>The <c>buffers</c> section: what happens to buffers that training changes. Null averages them.</summary>
    public OptionValues? Buffers { get; init; }

    /// <summary>Whether the labels are classes rather than regression targets.</summary>
    public bool HasClasses => Loss != "half_squared_error";
}

/// <summary>
/// The <c>bilevel</c> section. Clients train the model on one part of their samples and optimise upper-level variables, such as
/// hyperparameters, on the other.
/// </summary>
/// <param name="Upper">The variable that the upper level optimises: <c>ridge</c>, <c>weights</c> or <c>body</c>.</param>
/// <param name="Direction">How the hypergradient is estimated: <c>implicit</c> or <c>penalty</c>.</param>
/// <param name="UpperRate">Learning rate of the upper level as a multiple of that of the lower level, greater than 0.</param>
/// <param name="Samples">
/// Fraction of each client's samples that is held out for the upper level, between 0 and 1. Null uses the dataset's upper-level samples if
/// it has any, and otherwise 0.2.
/// </param>
public sealed record BilevelSection(KindSection Upper, KindSection Direction, double UpperRate, double? Samples);

/// <summary>The <c>data</c> section: the dataset and its partition across the clients.</summary>
/// <param name="Source">The source, <c>digits</c> for example.</param>
/// <param name="Partition">
/// How the training samples are partitioned. Null keeps the source's own partition if it has one, and otherwise uses equal IID parts.
/// </param>
/// <param name="ExternalClients">Number of external clients. Their IDs follow those of the simulated clients.</param>
/// <param name="Sha256">Expected hash of the dataset as 64 lower-case hexadecimal digits, or null to skip the check.</param>
/// <param name="Options">The options of the source, defaults filled in; without <c>partition</c>.</param>
public sealed record DataSection(string Source, KindSection? Partition, int ExternalClients, string? Sha256, OptionValues Options)
{
    /// <summary>
    /// The lists <c>mean</c> and <c>deviation</c> with which features are normalised. If both are null, they are computed from the training
    /// samples. <c>targets</c> has the two numbers for the targets of a regression. With null, a table gets the default, unless the file
    /// says <c>normalise: false</c>.
    /// </summary>
    public OptionValues? Normalise { get; init; }

    /// <summary>Whether <c>normalise</c> is <c>false</c>. It has no effect if <see cref="Normalise"/> is set.</summary>
    internal bool KeepsRawFeatures { get; init; }

    /// <summary>
    /// Data augmentation in training: horizontal flips (<c>flip</c>), the maximum shift in pixels (<c>crop</c>) and the fraction of images
    /// that are shifted (<c>crop_share</c>). The default, null, disables augmentation.
    /// </summary>
    public OptionValues? Augment { get; init; }

    /// <summary>
    /// Clustered data and concept drift: the number of groups (<c>count</c>), how their samples differ (<c>by</c>), and the first round in
    /// which they do (<c>from_round</c>). The default, null, leaves the samples unchanged.
    /// </summary>
    public OptionValues? Groups { get; init; }
}
