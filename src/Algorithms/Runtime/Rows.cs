namespace Starling.Algorithms.Runtime;

/// <summary>The state of a client between rounds.</summary>
/// <param name="State">The algorithm's state.</param>
/// <param name="Slots">One value for each of the <see cref="ClientSlots"/>.</param>
/// <param name="UpError">The error feedback e of <c>compression.up</c>, or null.</param>
/// <param name="Held">The client's copy x̂ of the model for <c>compression.down</c>, or null.</param>
/// <param name="HeldRound">Round of the broadcast that <paramref name="Held"/> comes from, 0 for none.</param>
internal sealed record ClientRow<TClient>(TClient State, object?[] Slots, Vector? UpError, Vector? Held, int HeldRound)
    where TClient : class;

/// <summary>The state of a node between calls: the algorithm's state, and one value for each of the <see cref="ClientSlots"/>.</summary>
internal sealed record NodeRow<TNode>(TNode State, object?[] Slots)
    where TNode : class;

/// <summary>The state of the server between rounds.</summary>
/// <param name="State">The algorithm's state.</param>
/// <param name="Held">The model x̂ that up-to-date clients hold, or null.</param>
/// <param name="DownError">The error feedback e of <c>compression.down</c>, or null.</param>
/// <param name="HeldRound">Round of the last broadcast, 0 for none.</param>
internal sealed record ServerRow<TServer>(TServer State, Vector? Held, Vector? DownError, int HeldRound)
    where TServer : class;
