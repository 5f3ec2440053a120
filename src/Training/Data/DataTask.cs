namespace Starling.Training.Data;

/// <summary>What labels are to the model.</summary>
public enum LabelUse
{
    /// <summary>Classes: whole numbers from 0 on are used as they are, other labels are numbered, ascending.</summary>
    Classes,

    /// <summary>Numbers to be met, whatever their type.</summary>
    Targets,

    /// <summary>Classes where they are whole numbers from 0 on, else numbers; never numbered anew.</summary>
    AsStored,
}

/// <summary>What an experiment asks of its data, beside the options of the source.</summary>
/// <param name="Key">Where the randomness comes from: the experiment's key before the first round.</param>
/// <param name="Store">Where public data sets are looked for.</param>
public sealed record DataTask(RandomKey Key, DataStore Store)
{
    /// <summary>What labels are to the model. The default is classes.</summary>
    public LabelUse Labels { get; init; } = LabelUse.Classes;

    /// <summary>Whether the model takes images; samples that are none are refused then. The default is false.</summary>
    public bool NeedsImages { get; init; }

    /// <summary>
    /// How training samples are dealt to clients. The default is null: as the source comes (<c>federated-npz</c>; <c>synthetic</c>, where
    /// each client keeps what was generated for it), and at random for the other sources.
    /// </summary>
    public Kind<ClientPartition, Pool>? Partition { get; init; }

    /// <summary>The options of <see cref="Partition"/>; a source may look there for a <c>column</c> that names clients.</summary>
    public OptionValues PartitionOptions { get; init; } = OptionValues.None;

    /// <summary>Whether a part of the training samples takes the place of the tests; text is cut for that before it is dealt.</summary>
    internal bool Validates { get; init; }

    /// <summary>What the experiment before this one has read; null: every experiment reads its own.</summary>
    internal RecentSource? Recent { get; init; }

    /// <summary>Whether refusals that came later hold here. The default is that they do.</summary>
    internal LaterRules LaterRules { get; init; } = LaterRules.OfNew;
}
