namespace Starling.Server.Assignments;

/// <summary>
/// Remembers which silo has the client states of each block. A block moves only once staying has cost as much time as moving its states
/// would. Not thread-safe.
/// </summary>
internal sealed class StatePlacement
{
    // The rate at which a state is assumed to move between silos, including its encoding and decoding.
    private const double BytesPerSecond = 100e6;

    // The share of the time lost by staying that still counts one round later.
    private const double Fading = 0.95;

    // After a move, states leave for a lent silo only when the rounds since have taken this many times as long as that would.
    private const int WorkPerMove = 20;

    private const int Home = 0;

    private readonly Dictionary<int, string> _holders = [];
    private double _lostSeconds;
    private double _secondsSinceMove;

    /// <summary>Estimates the time to move one client's state to another silo.</summary>
    public static double EstimateMoveSeconds(RunSetup setup) => MemoryEstimate.Of(setup).ClientState / BytesPerSecond;

    /// <summary>Returns the silo of each block in the next round, as an index into <paramref name="silos"/>.</summary>
    /// <param name="soonest">The best plan if moves were free.</param>
    /// <param name="silos">The silos that may get work. The first is the home silo.</param>
    /// <param name="moveSeconds">For each block, the time to move its participants' states.</param>
    /// <param name="estimateSeconds">Estimates how long a round takes under a plan.</param>
    public int[] ChooseOwners(int[] soonest, string[] silos, double[] moveSeconds, Func<int[], double> estimateSeconds)
    {
        int[] staying = [.. soonest.Select((silo, block) => moveSeconds[block] > 0 ? FindHolder(block, silos) ?? silo : silo)];
        var stayingSeconds = estimateSeconds(staying);
        if (Array.Exists(moveSeconds, seconds => seconds > 0))
            _secondsSinceMove += stayingSeconds;

        // States may always come home.
        int[] returning = [.. soonest.Select((silo, block) => silo == Home ? Home : staying[block])];
        var mayLeave = _secondsSinceMove >= WorkPerMove * SumMoves(returning, soonest, moveSeconds);
        var moving = mayLeave ? soonest : returning;
        var cost = SumMoves(staying, moving, moveSeconds);
        _lostSeconds = Math.Max(0, (Fading * _lostSeconds) + stayingSeconds - estimateSeconds(moving));
        var owners = staying;
        if (cost > 0 && _lostSeconds >= cost)
        {
            owners = moving;
            _lostSeconds = 0;
            _secondsSinceMove = 0;
        }

        foreach (var (block, silo) in owners.Index().Where(owner => owner.Item != Branch.Nobody))
            _holders[block] = silos[silo];
        return owners;
    }

    private static double SumMoves(int[] from, int[] to, double[] moveSeconds) =>
        moveSeconds.Where((_, block) => from[block] != to[block]).Sum();

    // Null if the block has never been trained, or its silo gets no work.
    private int? FindHolder(int block, string[] silos)
    {
        var holder = Array.IndexOf(silos, _holders.GetValueOrDefault(block));
        return holder < 0 ? null : holder;
    }
}
