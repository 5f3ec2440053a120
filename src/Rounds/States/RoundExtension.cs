namespace Starling.Rounds.States;

/// <summary>State that the engine carries from one synchronous round to the next, besides that of the algorithm.</summary>
internal abstract class RoundExtension
{
    /// <summary>Advances the state by a finished or replayed round, and returns the outcome with this extension's values.</summary>
    public abstract RoundOutcome CompleteRound(int round, RoundOutcome outcome);

    /// <summary>Writes the state to the extension's own block of a checkpoint, from which a new instance loads it.</summary>
    public abstract void Save(BinaryWriter to);

    public abstract void Load(BinaryReader from);
}
