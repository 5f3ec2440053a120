namespace Starling.Server.Rounds;

/// <summary>
/// Stores each round's part of trajectory.npz and state.npz until the run is complete. A record is written before its round's commit, and
/// starts with the round's state hash, which shows that it comes from the attempt that was committed.
/// </summary>
internal sealed class RoundOutputs(RunSetup setup, ExperimentStore store, string id)
{
    /// <summary>The maximum size of both files together, in bytes.</summary>
    public const long MaxBytes = 1L << 30;

    // The owners of the records.
    private const int Trajectory = 0, State = 1;

    private readonly bool _hasTrajectory = setup.Experiment.Output.Trajectory, _hasState = StateReportFile.IsWritten(setup);

    /// <summary>Rejects an experiment whose outputs would exceed <see cref="MaxBytes"/>.</summary>
    /// <exception cref="InputException">They would.</exception>
    public static void CheckSize(RunSetup setup) => CheckSize(
        setup,
        setup.Experiment.Output.Trajectory ? sizeof(float) * (long)setup.Architecture.Layout.Dim * (setup.IsGossip ? setup.Clients : 1) : 0,
        StateReportFile.IsWritten(setup) ? sizeof(double) * StateReport.EstimateNumbers(setup) : 0);

    /// <exception cref="InputException">The values that local steps report take the outputs beyond <see cref="MaxBytes"/>.</exception>
    public void Store(int round, RoundOutcome outcome, RoundEngine engine)
    {
        var trajectory = _hasTrajectory ? TrajectoryFile.Encode(engine.Models) : [];
        var state = _hasState ? StateReportFile.Encode(engine.Report(round, outcome)) : [];
        CheckSize(setup, trajectory.Length, state.Length);
        if (_hasTrajectory)
            store.SetOutput(id, Trajectory, round, [.. Convert.FromHexString(outcome.StateHash), .. trajectory]);
        if (_hasState)
            store.SetOutput(id, State, round, [.. Convert.FromHexString(outcome.StateHash), .. state]);
    }

    /// <summary>Writes the files into a run directory, together with evaluation.npz.</summary>
    /// <param name="details">The rows of that file, which are read once.</param>
    /// <exception cref="StorageException">A record is missing or damaged.</exception>
    public void Write(RunFolder folder, IReadOnlyList<RoundRecord> records, IEnumerable<double[]> details)
    {
        folder.PrepareCheckpoint();
        using (var file = EvaluationFile.Open(folder, setup, records: []))
        {
            foreach (var row in details)
                file?.Append(row);
            file?.Pack(folder, records);
        }

        using (var file = TrajectoryFile.Open(folder, setup, rounds: 0))
            Write(file, Trajectory, folder, records);
        using (var file = StateReportFile.Open(folder, setup, rounds: 0))
            Write(file, State, folder, records);
        Directory.Delete(Path.GetDirectoryName(folder.Checkpoint)!, recursive: true);
    }

    /// <exception cref="StorageException">A record of the round is missing or damaged.</exception>
    public void Verify(RoundRecord record)
    {
        if (_hasTrajectory)
            Read(Trajectory, record).Recycle();
        if (_hasState)
            Read(State, record).Recycle();
    }

    private static void CheckSize(RunSetup setup, long trajectory, long state)
    {
        var bytes = (double)(trajectory + state) * setup.Experiment.Rounds;
        if (bytes > MaxBytes)
        {
            throw new InputException(
                $"output.{(trajectory >= state ? "trajectory" : "state")}: the per-round outputs would take {bytes / MaxBytes:0.00} GiB, "
                + $"but a server stores at most 1 GiB; use at most {MaxBytes / (trajectory + state)} rounds, remove the key, or use "
                + "`starling run` without --server.");
        }
    }

    private WireBuffer Read(int owner, RoundRecord record)
    {
        var output = store.Output(id, owner, record.Round);
        if (!output.Bytes.StartsWith(Convert.FromHexString(record.StateHash)))
            throw new StorageException(new(id, Table.Output, owner, record.Round), "it belongs to another attempt at the round");
        return output;
    }

    private void Write(IEncodedOutput? file, int owner, RunFolder folder, IReadOnlyList<RoundRecord> records)
    {
        if (file is null)
            return;
        foreach (var record in records)
        {
            var output = Read(owner, record);
            file.Append(output.Bytes[(record.StateHash.Length / 2)..]);
            output.Recycle();
        }

        file.Pack(folder, records);
    }
}
