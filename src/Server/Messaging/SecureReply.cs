namespace Starling.Server.Messaging;

/// <summary>What an external client says in a phase of a secure sum, but for its masked update, which is in a file.</summary>
/// <param name="Content">Its keys or its shares; else empty.</param>
/// <param name="Least">Its update may be in sums of at least so many clients; 0: as the experiment says.</param>
/// <param name="Unopened">The neighbours whose shares it could not open.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.SecureReply")]
internal sealed record SecureReply([property: Id(0)] byte[] Content, [property: Id(1)] int Least, [property: Id(2)] int[] Unopened);

/// <summary>How far an external client is with the order of a phase.</summary>
/// <param name="Reply">Its answer; null while there is none.</param>
/// <param name="Awaited">Whether it is there, and its deadline, while there is none.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.PhaseProgress")]
internal sealed record PhaseProgress([property: Id(0)] RemoteReply? Reply, [property: Id(1)] AwaitedClient? Awaited);
