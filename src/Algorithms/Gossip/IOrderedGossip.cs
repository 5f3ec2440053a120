namespace Starling.Algorithms.Gossip;

/// <summary>A decentralised algorithm whose nodes may train at the end of their last mixing step.</summary>
internal interface IOrderedGossip
{
    GossipOrder Order { get; }
}
