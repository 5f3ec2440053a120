namespace Starling.Server.Storage;

/// <summary>A committed round.</summary>
/// <param name="Record">Its row of metrics.csv.</param>
/// <param name="Participants">Who took part, ascending.</param>
/// <param name="BytesUp">Encoded bytes sent by each.</param>
/// <param name="BytesDown">Encoded bytes received by each.</param>
/// <param name="Dropped">Who was left out.</param>
/// <param name="MixedKernels">Whether somebody with another kernel signature took part in this round or before.</param>
/// <param name="Details">Its row of <see cref="EvaluationFile"/>, or null.</param>
/// <param name="Receivers">Who received <paramref name="BytesDown"/>, where these are not the participants; else null.</param>
/// <param name="Updates">With an asynchronous schedule or real times, the update of each participant; otherwise null.</param>
/// <param name="Lengths">Without a server and with simulated time: <see cref="RoundOutcome.Lengths"/>; else null.</param>
internal sealed record Commit(
    RoundRecord Record,
    int[] Participants,
    long[] BytesUp,
    long[] BytesDown,
    IReadOnlyList<DroppedClient> Dropped,
    bool MixedKernels,
    double[]? Details = null,
    int[]? Receivers = null,
    Arrival[]? Updates = null,
    int[][]? Lengths = null)
{
    /// <summary>The most <see cref="DetailBytes"/> of all rounds that wait for their commit.</summary>
    public const long MaxWaitingDetailBytes = 16 << 20;

    [JsonIgnore]
    public long DetailBytes => sizeof(double) * (Details?.LongLength ?? 0);

    /// <summary>Whether the kernels that computed it are gone.</summary>
    [JsonIgnore]
    public bool IsOfFirstKernels { get; init; }

    /// <summary>With a secure sum: who sent bytes and is not in it, ascending; else null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public UnsummedClient[]? Unsummed { get; init; }

    /// <summary>The clients that reported their loss for client selection, or null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int[]? Scored { get; init; }

    /// <inheritdoc cref="RoundOutcome.Utilities"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double[]? Utilities { get; init; }

    /// <summary>The results of the external clients that were asked to evaluate, in ascending order, or null if none was.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SiteResult[]? Evaluations { get; init; }

    /// <inheritdoc cref="RoundOutcome.Measured"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MeasuredTime[]? Measured { get; init; }

    /// <summary>Creates the commit of an evaluated round.</summary>
    public static Commit From(RunSetup setup, RoundRecord record, double[]? details, RoundOutcome outcome, bool mixedKernels) =>
        new(record, outcome.Participants, outcome.BytesUp, outcome.BytesDown, outcome.Dropped, mixedKernels, details)
        {
            Receivers = ReferenceEquals(outcome.Receivers, outcome.Participants) ? null : outcome.Receivers,
            Updates = RoundEngine.IsAsynchronous(setup) || setup.HasRealTime ? outcome.Timing?.Updates.ToArray() : null,
            Measured = outcome.Measured,
            Lengths = setup.Time is null ? null : outcome.Lengths,
            Unsummed = outcome.Secure?.Unsummed.Select(one => new UnsummedClient(one.Client, one.BytesUp)).ToArray(),
            Scored = outcome.Scored.Length > 0 ? outcome.Scored : null,
            Utilities = outcome.Utilities,
        };

    /// <summary>Returns the round's updates and their times, or null if they are not stored.</summary>
    public Aggregation? ToAggregation() => Updates is null
        ? null
        : new(Record.Round - 1, Updates) { Time = Record.SimulatedNanoseconds, CriticalClient = (int?)Record.ExtraOf("critical_client") };

    /// <summary>What the round did, without its timing.</summary>
    public RoundOutcome ToOutcome() => new(Participants, BytesUp, BytesDown, Record.StateHash)
    {
        Receivers = Receivers ?? Participants,
        Scored = Scored ?? [],
        Utilities = Utilities,
        Lengths = Lengths,
        Secure = Unsummed is null ? null : new(null) { Unsummed = Array.ConvertAll(Unsummed, one => (one.Client, one.BytesUp)) },
    };
}

/// <summary>The part of a <see cref="Commit"/> that the API shows. Reading it skips the arrays.</summary>
internal sealed record RoundSummary(RoundRecord Record, IReadOnlyList<DroppedClient> Dropped, bool MixedKernels);

/// <summary>That part of a <see cref="CommitRecord"/>.</summary>
internal sealed record RoundSummaryRecord(int Version, RoundSummary? Commit);

/// <summary>A client that gave keys for a secure sum and is not in it.</summary>
/// <param name="BytesUp">Bytes that it sent.</param>
internal sealed record UnsummedClient(int Client, long BytesUp);

/// <summary>A committed round as it is stored.</summary>
/// <param name="Version">Version of the row's format; 0 in rows without one, whose format is <see cref="LineCommit"/>.</param>
/// <param name="Commit">The round; null in rows without a version.</param>
internal sealed record CommitRecord(int Version, Commit? Commit)
{
    /// <summary>The version that is written.</summary>
    public const int Current = 1;
}

/// <summary>A committed round as it was stored before rows had a version, and Starling kernels of its own.</summary>
/// <param name="Line">The record as a line of metrics.csv.</param>
internal sealed record LineCommit(
    string Line, int[] Participants, long[] BytesUp, long[] BytesDown, IReadOnlyList<DroppedClient> Dropped, bool MixedKernels)
{
    public Commit ToCommit() => new(MetricsCsv.Parse("commit", Line), Participants, BytesUp, BytesDown, Dropped, MixedKernels)
    {
        IsOfFirstKernels = true,
    };
}
