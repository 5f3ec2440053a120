using Starling.Algorithms.Gossip;

namespace Starling.Rounds.Communication;

/// <summary>
/// Follows the nodes' push-sum weights, for the column <c>min_push_weight</c>. The weights depend only on the graphs and the participants,
/// so the engine repeats their arithmetic instead of reading every node's state, which an external node does not share.
/// </summary>
internal sealed class PushWeights(RunSetup setup) : RoundExtension
{
    private readonly float[] _weights = [.. Enumerable.Repeat(1f, setup.Clients)];

    public override RoundOutcome CompleteRound(int round, RoundOutcome outcome)
    {
        foreach (var wave in GossipPlan.ForPhases(setup, round, outcome.Participants).Waves)
        {
            var sent = _weights.ToArray();
            foreach (var node in wave.Nodes)
                _weights[node] = Sgp.Stored(wave.Inbound(node).Sum(edge => (double)edge.Weight * sent[edge.From]));
        }

        return outcome.WithValue(_weights.Min(), NetworkColumns.MinPushWeight);
    }

    public override void Save(BinaryWriter to) => Array.ForEach(_weights, to.Write);

    public override void Load(BinaryReader from)
    {
        for (var node = 0; node < _weights.Length; node++)
            _weights[node] = from.ReadSingle();
    }
}
