namespace Starling.Algorithms.Topology;

/// <summary>The mixing matrices of a run. W is a pure function of the round and the phase.</summary>
public sealed class MixingSchedule
{
    private readonly Func<int, MixingMatrix> _draw;
    private readonly Func<int, int, int> _indexOf;
    private readonly Lock _gate = new();
    private (int Index, MixingMatrix Matrix)? _last;

    /// <summary>Creates a schedule.</summary>
    /// <param name="indexOf">Returns the index of the matrix for a round (1-based) and phase (0-based).</param>
    /// <param name="draw">Creates the matrix for an index. It is called again if another index was requested in between.</param>
    internal MixingSchedule(Func<int, int, int> indexOf, Func<int, MixingMatrix> draw)
    {
        (_indexOf, _draw) = (indexOf, draw);
        First = At(1, 0);
    }

    /// <summary>The matrix W of the first gossip step.</summary>
    public MixingMatrix First { get; }

    /// <summary>The matrices of one cycle. A fixed graph has one, and a resampled random graph lists only its first.</summary>
    public IReadOnlyList<MixingMatrix> Period { get; internal init; } = [];

    /// <summary>Whether all rounds and phases have the same W.</summary>
    public bool IsFixed { get; internal init; }

    /// <summary>A sentence on the first column that does not sum to 1, or null. If there is one, all rows do.</summary>
    internal string? ColumnFault { get; set; }

    internal bool PreservesAverage => ColumnFault is null;

    /// <summary>Whether the rows and the columns of all matrices sum to 1.</summary>
    internal bool IsDoublyStochastic => PreservesAverage && Period.Distinct().All(w => w.FirstUnbalancedRow() is null);

    /// <summary>The cached results of <see cref="TopologyReport"/>, or null if they have not been computed yet.</summary>
    internal TopologyReport? Report { get; set; }

    /// <summary>Notes on how the graph's file was adapted, if it is more than a list of client numbers.</summary>
    internal IReadOnlyList<string> Conversions { get; set; } = [];

    /// <summary>Whether its file is a list of client numbers with self-loops, which earlier silos reject.</summary>
    internal bool HadPlainLoops { get; set; }

    /// <summary>The name of each node in the topology's file, or null.</summary>
    internal IReadOnlyList<string>? NodeNames { get; set; }

    /// <summary>Number of nodes N.</summary>
    public int Nodes => First.Nodes;

    /// <summary>Returns W for a gossip step. This method is thread-safe, and cheap as long as the matrix does not change.</summary>
    /// <param name="round">Round, 1-based.</param>
    /// <param name="phase">Phase within the round, 0-based.</param>
    public MixingMatrix At(int round, int phase)
    {
        var index = _indexOf(round, phase);
        lock (_gate)
        {
            if (_last is not { } last || last.Index != index)
                _last = last = (index, _draw(index));
            return last.Matrix;
        }
    }

    /// <summary>Creates a schedule that always uses the same W.</summary>
    internal static MixingSchedule Fixed(MixingMatrix matrix) =>
        new((_, _) => 0, _ => matrix) { IsFixed = true, Period = [matrix] };

    /// <summary>Creates a schedule that cycles through matrices, one per gossip step. Phase q of round t is step (t − 1)·Q + q.</summary>
    /// <param name="period">The matrices, in order.</param>
    /// <param name="mixings">Number of gossip steps Q per round.</param>
    internal static MixingSchedule Cycle(IReadOnlyList<MixingMatrix> period, int mixings) =>
        new((round, phase) => (int)((((round - 1L) * mixings) + phase) % period.Count), index => period[index])
        {
            IsFixed = period.Count == 1,
            Period = period,
        };
}
