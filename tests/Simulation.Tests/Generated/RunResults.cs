using System.Text;

namespace Starling.Simulation.Tests.Generated;

/// <summary>What a run in memory reports, separated by the kinds of keys that may change it.</summary>
internal sealed class RunResults : IRoundLedger
{
    public const double Rounding = 2e-6;

    // Nodes that agree up to rounding have a consensus distance of about 1e-15, whose digits are noise.
    private const double Negligible = 1e-12;

    private readonly List<RoundRecord> _records = [];
    private readonly List<double> _measures = [];
    private readonly StringBuilder _bytes = new(), _times = new(), _columns = new();

    public IReadOnlyList<RoundRecord> Records => _records;

    public string Bytes => _bytes.ToString();

    public string Times => _times.ToString();

    /// <summary>The metrics of all rounds, including those of single clients.</summary>
    public string Columns => _columns.ToString();

    public static RunResults Train(RunSetup setup)
    {
        var results = new RunResults();
        try
        {
            new RoundLoop(setup).Run(results, _ => { }, CancellationToken.None);
        }
        catch (DivergedException)
        {
            results._measures.Add(double.MaxValue);
        }

        return results;
    }

    /// <summary>Whether the test loss or the consensus distance differs by more than rounding in some round.</summary>
    public bool TrainsOtherModel(RunResults other, double rounding = Rounding) => _measures.Count != other._measures.Count || _measures.Zip(other._measures)
        .Any(pair => Math.Abs(pair.First - pair.Second) > Negligible + (rounding * Math.Max(Math.Abs(pair.First), Math.Abs(pair.Second))));

    public void Commit(RoundRecord record, double[]? details, RoundOutcome outcome, RoundEngine rounds, bool last)
    {
        _measures.AddRange(record.TestLoss ?? 0, record.ConsensusDistance ?? 0);
        _bytes.Append((record.BytesUp, record.BytesDown));
        _times.Append((record.SimulatedSeconds, record.ExtraOf("idle_share")));
        _columns.Append((record.TrainLoss, record.TestLoss, record.MeanNodeAccuracy))
            .AppendJoin(',', record.Extra?.ToArray() ?? [])
            .AppendJoin(',', details ?? []);
    }

    public void Record(RoundRecord record) => _records.Add(record);
}
