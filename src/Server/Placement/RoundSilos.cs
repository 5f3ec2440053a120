namespace Starling.Server.Placement;

/// <summary>Finds the silos on which the clients of a round run. Silos with the same view of the cluster agree on them.</summary>
internal sealed class RoundSilos
{
    private const char Separator = ',';

    private readonly string _experiment;
    private readonly Blocks _blocks;
    private readonly string[]? _planned;

    /// <param name="silos">The round's <see cref="RoundAddress.Silos"/>.</param>
    /// <exception cref="OrleansException">All of them have left the cluster.</exception>
    public RoundSilos(string experiment, string? silos, int clients, ClusterView cluster)
    {
        _experiment = experiment;
        _blocks = new(clients);
        _planned = silos?.Split(Separator);
        Live = _planned is null ? cluster.Silos : [.. _planned.Intersect(cluster.Silos)];
        if (Live.Length == 0)
            throw new OrleansException("The silos of the experiment have left the cluster.");
    }

    /// <summary>The addresses of the round's silos that are still active.</summary>
    public string[] Live { get; }

    /// <summary>Returns the <see cref="RoundAddress.Silos"/> for an experiment's set.</summary>
    public static string? Format(SiloSet? set, ClusterView cluster) =>
        set is not null && cluster.HasSeveralSilos ? string.Join(Separator, set.Addresses) : null;

    /// <summary>Whether a <see cref="RoundAddress.Silos"/> names more than one silo.</summary>
    public static bool AreSeveral(string? silos) => silos?.Contains(Separator) == true;

    /// <summary>Each silo has an equal range of blocks, which keeps most neighbours of a ring or a grid together.</summary>
    public string FindSiloOfBlock(int block)
    {
        var planned = _planned?[block * _planned.Length / _blocks.Count];
        return planned is not null && Live.Contains(planned) ? planned : Rendezvous.SiloOf(_experiment, block, Live);
    }

    public string FindSiloOfClient(int client) => FindSiloOfBlock(_blocks.Of(client));
}
