using System.Globalization;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Starling.Rounds.Journal;

/// <summary>The metrics of a finished round: one row of metrics.csv. A value is null if it does not apply or was not evaluated.</summary>
public record RoundRecord
{
    /// <summary>
    /// The columns, in the order of metrics.csv. To add a column, add a property and append an entry to this list. It must go last, because
    /// checkpoints store rows without a header.
    /// </summary>
    public static IReadOnlyList<RoundColumn> Columns { get; } =
    [
        new(nameof(Round), Unit.Count, "Round number, starting at 1"),
        new(nameof(TrainLoss), Unit.Number, "Training loss over the simulated clients; may be estimated", IsEvaluated: true)
        {
            Samples = ScoredSamples.Training, IsLoss = true,
        },
        new(nameof(TestLoss), Unit.Number, "Mean loss over the test samples", IsEvaluated: true) { IsLoss = true },
        new(nameof(TestAccuracy), Unit.Share, "Fraction of the test samples classified correctly, 0 to 1", IsEvaluated: true),
        new(nameof(Participants), Unit.Count, "Clients or nodes that took part"),
        new(nameof(BytesUp), Unit.Bytes, "Encoded bytes of the uploads that were not discarded (decentralised: to neighbours)"),
        new(nameof(BytesDown), Unit.Bytes, "Encoded bytes of all messages from the server (decentralised: from neighbours)"),
        new(nameof(WallSeconds), Unit.Seconds, "Wall time of the round without evaluation"),
        new(nameof(EvaluationSeconds), Unit.Seconds, "Wall time of the evaluation after the round"),
        new(nameof(SimulatedSeconds), Unit.Seconds, "Time at the end of the round: simulated with devices, or real with external clients"),
        new(nameof(ConsensusDistance), Unit.Number, "Decentralised: mean squared distance of the nodes from their mean", IsEvaluated: true)
        {
            Samples = ScoredSamples.None,
        },
        new(nameof(MeanNodeAccuracy), Unit.Share, "Decentralised: mean test accuracy of the nodes' own models, 0 to 1", IsEvaluated: true)
        {
            Model = ScoredModel.Nodes, GlobalName = "test_accuracy",
        },
        new(nameof(StateHash), Unit.Text, "Hash of the server's and the participants' states after the round"),
    ];

    /// <summary>Round, 1-based.</summary>
    public int Round { get; init; }

    /// <summary>Global objective over the simulated clients at the parameters after the round, summed in float64.</summary>
    public double? TrainLoss { get; init; }

    /// <summary>Mean loss over the test samples.</summary>
    public double? TestLoss { get; init; }

    /// <summary>Fraction of the test samples classified correctly, 0 to 1.</summary>
    public double? TestAccuracy { get; init; }

    /// <summary>Number of clients or nodes that took part.</summary>
    public int Participants { get; init; }

    /// <summary>Encoded bytes sent by all participants.</summary>
    public long BytesUp { get; init; }

    /// <summary>Encoded bytes received by all participants.</summary>
    public long BytesDown { get; init; }

    /// <summary>Wall time in seconds since the previous round ended, excluding evaluation.</summary>
    public double WallSeconds { get; init; }

    /// <summary>Wall time of the evaluation after the round, in seconds.</summary>
    public double EvaluationSeconds { get; init; }

    /// <summary>Time at the end of the round: simulated with <c>devices</c>, real with external clients, and otherwise null.</summary>
    public decimal? SimulatedSeconds { get; init; }

    /// <summary><see cref="SimulatedSeconds"/> in nanoseconds.</summary>
    [JsonIgnore]
    public long? SimulatedNanoseconds => (long?)(SimulatedSeconds * 1_000_000_000);

    /// <summary>(1/N) Σ ‖x_i − x̄‖², decentralised algorithms.</summary>
    public double? ConsensusDistance { get; init; }

    /// <summary>Mean test accuracy of the nodes' own models, decentralised algorithms.</summary>
    public double? MeanNodeAccuracy { get; init; }

    /// <summary>Hash of the server's and the participants' states after the round.</summary>
    public string StateHash { get; init; } = "";

    /// <summary>
    /// The values of columns other than <see cref="Columns"/>, by name, or null. These are the columns of <see cref="RequestedMetrics"/>
    /// and <see cref="ExtraColumns"/>, those that a plug-in logged, and any that a newer version wrote.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? Extra { get; init; }

    /// <summary>
    /// Number of per-sample gradients that the participants computed, or null if it cannot be derived from samples and steps. It is the
    /// last column, because not every run has it.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Gradients { get; init; }

    internal RoundCost Cost => RoundCost.Read(BytesUp, BytesDown, ExtraOf);

    /// <summary>
    /// Total encoded bytes of all messages, including discarded uploads and those of edge servers. A message between nodes counts once.
    /// </summary>
    /// <param name="isDecentralised">Whether there is no server.</param>
    public long BytesOfAll(bool isDecentralised) => (long)Cost.SumBytes(isDecentralised);

    /// <summary>Returns a copy without the evaluation results.</summary>
    public RoundRecord WithoutEvaluation() =>
        Of(column => column.IsEvaluated ? null : column.Of(this)) with
        {
            EvaluationSeconds = 0,
            Extra = OfEveryRound,
            Gradients = Gradients,
        };

    private Dictionary<string, double>? OfEveryRound =>
        Extra?.Where(value => ExtraColumns.OfEveryRound.Any(column => column.Name == value.Key)).ToDictionary() is { Count: > 0 } some
            ? some
            : null;

    /// <summary>Builds a record column by column.</summary>
    /// <param name="value">Returns a column's value, as a number or a string, or null if it has none.</param>
    /// <exception cref="FormatException">A numeric column contains a string that is not a number.</exception>
    /// <exception cref="OverflowException">A number is too large for its column.</exception>
    public static RoundRecord Of(Func<RoundColumn, object?> value)
    {
        var record = new RoundRecord();
        foreach (var column in Columns)
            column.Set(record, value(column));
        return record;
    }

    /// <summary>The value of a column that only some runs have, or null.</summary>
    /// <param name="column">Its name in metrics.csv.</param>
    internal double? ExtraOf(string column) => column == GradientColumns.Used.Name ? Gradients
        : Extra?.TryGetValue(column, out var value) == true ? value
        : null;
}

/// <summary>Describes a column of metrics.csv. Everything else that transfers or displays whole records uses the same columns.</summary>
/// <param name="Property">The property of <see cref="RoundRecord"/> that holds its values, or their name in its <c>Extra</c>.</param>
/// <param name="Unit">The unit of its values.</param>
/// <param name="Summary">A description for users, without a full stop.</param>
/// <param name="IsEvaluated">Whether it measures model quality. If so, only evaluated rounds have a value.</param>
public sealed record RoundColumn(string Property, Unit Unit, string Summary, bool IsEvaluated = false)
{
    private readonly PropertyInfo? _property = typeof(RoundRecord).GetProperty(Property);

    /// <summary>Its name in metrics.csv, in JSON and in the protocol, such as <c>train_loss</c>.</summary>
    public string Name { get; } = JsonNamingPolicy.SnakeCaseLower.ConvertName(Property);

    /// <summary>int, long, double, decimal or string.</summary>
    public Type Type => _property is { PropertyType: var type } ? Nullable.GetUnderlyingType(type) ?? type : typeof(double);

    /// <summary>For one of <see cref="ExtraColumns.OfEveryRound"/>, returns whether a run has the column.</summary>
    internal Func<RunSetup, bool> IsIn { get; init; } = _ => true;

    /// <summary>Computes the value after a round. If it is null, the value comes from <see cref="RoundOutcome.FindValue"/>.</summary>
    internal Func<FinishedRound, double?>? Measure { get; init; }

    /// <summary>The model that an evaluation column scores.</summary>
    internal ScoredModel Model { get; init; }

    /// <summary>The samples on which it does.</summary>
    internal ScoredSamples Samples { get; init; }

    /// <summary>Whether higher values are better.</summary>
    internal bool IsMaximised => Unit == Unit.Share;

    /// <summary>Whether its unit depends on the loss function.</summary>
    internal bool IsLoss { get; init; }

    /// <summary>Whether it is computed from derivatives of the training loss.</summary>
    internal bool IsOfObjective { get; init; }

    /// <summary>For a column of the nodes, the column with the same metric of the global model.</summary>
    internal string? GlobalName { get; init; }

    /// <summary>The value in a record, or null.</summary>
    public object? Of(RoundRecord record) => _property is not null ? _property.GetValue(record) : record.ExtraOf(Name);

    internal void Set(RoundRecord record, object? value)
    {
        if (value is not null)
            _property!.SetValue(record, Convert.ChangeType(value, Type, CultureInfo.InvariantCulture));
    }
}

/// <summary>The unit of a column, which determines how its values are displayed.</summary>
public enum Unit
{
    /// <summary>Any number.</summary>
    Number,

    /// <summary>An integer.</summary>
    Count,

    /// <summary>A fraction from 0 to 1, shown as a percentage.</summary>
    Share,

    /// <summary>Bytes, shown in kB, MB, …</summary>
    Bytes,

    /// <summary>Seconds. Large values are shown in minutes or hours.</summary>
    Seconds,

    /// <summary>A string.</summary>
    Text,
}
