namespace Starling.Server.Storage;

/// <summary>Counts an experiment's losses. A loss is a crash of the silo that was running its aggregator.</summary>
internal sealed record LossRecord
{
    public static LossRecord Empty { get; } = new();

    /// <summary>The address of the silo whose crash would be a loss. It is null while the experiment waits or is not loaded.</summary>
    public string? Silo { get; init; }

    /// <summary>The round of the latest loss, 1-based, or 0 if there was none.</summary>
    public int Round { get; init; }

    /// <summary>The number of successive losses in that round.</summary>
    public int Count { get; init; }

    /// <summary>The highest round of any loss. It exceeds <see cref="Round"/> after a loss among recomputed rounds.</summary>
    public int HighestRound { get; init; }

    public TrialStage Trial { get; init; }

    /// <summary>Whether it only waits for external clients.</summary>
    public bool IsWaiting { get; init; }

    /// <summary>Whether other experiments must wait for it.</summary>
    [JsonIgnore]
    public bool MustRunAlone => Trial is TrialStage.Limited or TrialStage.Unlimited && !IsWaiting;

    /// <summary>Returns the record after a loss in a round.</summary>
    public LossRecord AddLoss(int round)
    {
        var first = new LossRecord { Round = round, Count = 1, HighestRound = Math.Max(round, HighestRound) };
        if (round != Round)
            return first;
        var trial = Trial switch
        {
            TrialStage.None => TrialStage.Limited,
            TrialStage.Suspended => TrialStage.Unlimited,
            _ => TrialStage.Failed,
        };
        return first with { Count = Count + 1, Trial = trial };
    }
}

/// <summary>The stages of a trial, in which an experiment runs alone to show whether it causes crashes. The numbers are stored.</summary>
internal enum TrialStage
{
    /// <summary>The experiment is not a suspect.</summary>
    None = 0,

    /// <summary>It runs alone until it passes the round, waits, or has survived for five minutes.</summary>
    Limited = 1,

    /// <summary>It has not passed the round, but others run beside it, so a loss proves nothing.</summary>
    Suspended = 2,

    /// <summary>It computes alone until it passes the round.</summary>
    Unlimited = 3,

    /// <summary>Its silo crashed while it ran alone.</summary>
    Failed = 4,
}
