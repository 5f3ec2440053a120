namespace Starling.Algorithms.Runtime;

/// <summary>What an algorithm needs to adapt a client's personal model after a round.</summary>
/// <param name="Objective">The objective of the whole model on the client's training samples.</param>
/// <param name="Round">The evaluated round, 1-based.</param>
internal sealed record EvaluatedClient(IObjective Objective, int Round, CancellationToken Cancellation = default)
{
    /// <summary>The copy of the personal part that the algorithm's steps have trained, or null. It lasts as long as their scope.</summary>
    public PersonalPart? Personal { get; private set; }

    /// <summary>Returns the algorithm's objective and context. Their random numbers are independent of those of training.</summary>
    /// <param name="loadSlots">Gives the context copies of the client's buffers, personal part and optimiser state.</param>
    public (IObjective, LocalContext) Open(RuntimeSettings settings, int client, Action<LocalContext> loadSlots)
    {
        var key = settings.KeyOf(Round, client);
        key = key with { Seed = key.Stream(Purpose.PersonalModel).NextUInt64() };
        var ctx = new LocalContext(Round, settings.Problem, key, settings.Local, Cancellation);
        loadSlots(ctx);
        Personal = ctx.Personal;
        return (PartedObjective.Wrap(Objective, ctx), ctx);
    }
}
