namespace Starling.Server.Messaging;

/// <summary>Finds the grains that belong to an experiment. Their keys are EXPERIMENT/NUMBER.</summary>
internal static class GrainKeys
{
    public static IBlockGrain Block(this IGrainFactory grains, string experiment, int block) =>
        grains.GetGrain<IBlockGrain>($"{experiment}/{block}");

    public static INodeGrain Node(this IGrainFactory grains, string experiment, int node) =>
        grains.GetGrain<INodeGrain>($"{experiment}/{node}");

    public static IParticipantGrain Participant(this IGrainFactory grains, string experiment, int client, bool isNode) =>
        isNode ? grains.Node(experiment, client) : grains.GetGrain<IClientGrain>($"{experiment}/{client}");
}
