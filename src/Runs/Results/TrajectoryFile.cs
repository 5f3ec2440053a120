namespace Starling.Runs.Results;

/// <summary>
/// trajectory.npz: the parameters after every round, shape [T][d], decentralised [T][N][d]. It grows beside the checkpoint and is
/// packed at the end.
/// </summary>
internal sealed class TrajectoryFile : IEncodedOutput
{
    private readonly NpyAppender<float> _growing;
    private readonly float[] _row;

    private TrajectoryFile(NpyAppender<float> growing, int dim) => (_growing, _row) = (growing, new float[dim]);

    /// <summary>Opens the growing file behind the given number of rounds; null where the experiment wants none.</summary>
    public static TrajectoryFile? Open(RunFolder folder, RunSetup setup, int rounds)
    {
        if (!setup.Experiment.Output.Trajectory)
            return null;
        return new(new NpyAppender<float>(folder.GrowingTrajectory, GetRowShape(setup), rounds), setup.Architecture.Layout.Dim);
    }

    /// <summary>Checks that the growing file has these rounds, without changing it.</summary>
    /// <exception cref="InputException">It does not.</exception>
    public static void Check(RunFolder folder, RunSetup setup, int rounds)
    {
        if (setup.Experiment.Output.Trajectory)
            NpyAppender<float>.CheckLength(folder.GrowingTrajectory, GetRowShape(setup), rounds);
    }

    public void Append(int round, RoundOutcome outcome, RoundEngine rounds, double[]? details)
    {
        foreach (var x in RowsOf(rounds.Models))
        {
            x.Storage.CopyToHost(_row);
            _growing.Append(_row);
        }
    }

    /// <summary>Encodes a round's parameters as float32.</summary>
    public static byte[] Encode(IModels models)
    {
        using var round = new MemoryStream();
        foreach (var x in RowsOf(models))
            round.Write(MemoryMarshal.AsBytes<float>(x.ToArray()));
        return round.ToArray();
    }

    public void Append(ReadOnlySpan<byte> round) => _growing.Append(MemoryMarshal.Cast<byte, float>(round));

    public void Flush() => _growing.Flush();

    public void Pack(RunFolder folder, IReadOnlyList<RoundRecord> records)
    {
        _growing.Flush();
        using var npz = new NpzWriter(folder.In("trajectory.npz"));
        npz.AddNpy("params", folder.GrowingTrajectory);
        npz.Add<long>("rounds", [records.Count], [.. records.Select(record => (long)record.Round)]);
        npz.Complete();
    }

    public void Dispose() => _growing.Dispose();

    private static long[] GetRowShape(RunSetup setup) =>
        setup.IsGossip ? [setup.Clients, setup.Architecture.Layout.Dim] : [setup.Architecture.Layout.Dim];

    private static IReadOnlyList<Vector> RowsOf(IModels models) => models.NodeModels is { Count: > 0 } nodes ? nodes : [models.Model];
}
