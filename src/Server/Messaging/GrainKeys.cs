namespace Starling.Server.Messaging;

/// <summary>
/// Finds the grains that belong to an experiment. Their keys are EXPERIMENT/NUMBER, followed by @SILOS if the round names its silos. A
/// grain stays where it was activated, so an experiment that moves needs new ones.
/// </summary>
internal static class GrainKeys
{
    public static IBlockGrain Block(this IGrainFactory grains, RoundAddress round, int block) =>
        grains.GetGrain<IBlockGrain>(FormatKey(round, block));

    public static INodeGrain Node(this IGrainFactory grains, RoundAddress round, int node) =>
        grains.GetGrain<INodeGrain>(FormatKey(round, node));

    public static IParticipantGrain Participant(this IGrainFactory grains, RoundAddress round, int client, bool isNode) =>
        isNode ? grains.Node(round, client) : grains.GetGrain<IClientGrain>(FormatKey(round, client));

    /// <summary>Finds a participant of an experiment with external clients, whose rounds never name their silos.</summary>
    public static IParticipantGrain Participant(this IGrainFactory grains, string experiment, int client, bool isNode) =>
        grains.Participant(new RoundAddress(experiment, Round: 0, Attempt: 0), client, isNode);

    private static string FormatKey(RoundAddress round, int number) =>
        round.Silos is null ? $"{round.Experiment}/{number}" : $"{round.Experiment}/{number}@{round.Silos}";
}
