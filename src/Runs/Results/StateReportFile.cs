namespace Starling.Runs.Results;

/// <summary>
/// state.npz: what the algorithm keeps beside its parameters, after every round. Rounds grow one behind the other in a file beside the
/// checkpoint, and are packed at the end; where an array has no value in a round, there is NaN.
/// </summary>
internal sealed class StateReportFile : IEncodedOutput
{
    private readonly FileStream _file;

    private StateReportFile(FileStream file) => _file = file;

    /// <summary>Whether an experiment has this file.</summary>
    public static bool IsWritten(RunSetup setup) => setup.Experiment.Output.State && !setup.IsGossip;

    /// <summary>Opens the growing file behind the given number of rounds; null where the experiment or its algorithm has none.</summary>
    /// <exception cref="InputException">The file holds fewer rounds.</exception>
    public static StateReportFile? Open(RunFolder folder, RunSetup setup, int rounds)
    {
        if (!IsWritten(setup))
            return null;
        var length = MeasureRounds(folder.GrowingState, rounds);
        var file = new FileStream(folder.GrowingState, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read);
        file.SetLength(length);
        file.Position = length;
        return new(file);
    }

    /// <summary>Checks that the growing file has these rounds, without changing it.</summary>
    /// <exception cref="InputException">It does not.</exception>
    public static void Check(RunFolder folder, RunSetup setup, int rounds)
    {
        if (IsWritten(setup))
            MeasureRounds(folder.GrowingState, rounds);
    }

    public void Append(int round, RoundOutcome outcome, RoundEngine rounds, double[]? details) =>
        Append(Encode(rounds.Report(round, outcome)));

    /// <summary>Encodes a round's arrays as the growing file stores them.</summary>
    public static byte[] Encode(IReadOnlyList<StateArray> arrays)
    {
        using var round = new MemoryStream();
        using var writer = new BinaryWriter(round);
        writer.Write(arrays.Count);
        foreach (var (name, shape, values) in arrays)
        {
            writer.Write(name);
            writer.Write(shape.Length);
            writer.Write(MemoryMarshal.AsBytes<int>(shape));
            writer.Write(MemoryMarshal.AsBytes<double>(values));
        }

        return round.ToArray();
    }

    public void Append(ReadOnlySpan<byte> round) => _file.Write(round);

    public void Flush() => DiskFlush.FlushStream(_file);

    public void Pack(RunFolder folder, IReadOnlyList<RoundRecord> records)
    {
        _file.Position = 0;
        var rounds = Rounds().ToArray();
        using var npz = new NpzWriter(folder.In("state.npz"));
        foreach (var name in rounds.SelectMany(round => round).Select(array => array.Name).Distinct())
        {
            // Clients may make more steps in one round than in another.
            var parts = Array.ConvertAll(rounds, round => round.FirstOrDefault(array => array.Name == name));
            var shape = parts.OfType<StateArray>().Aggregate((a, b) => a.Values.Length >= b.Values.Length ? a : b).Shape;
            using var array = npz.Begin<double>(name, [rounds.Length, .. shape.Select(length => (long)length)]);
            foreach (var part in parts)
                array.Write(Fit(part, shape));
            array.Complete();
        }

        npz.Complete();
    }

    public void Dispose() => _file.Dispose();

    // Returns the length of the first rounds in bytes.
    private static long MeasureRounds(string path, int rounds)
    {
        if (rounds == 0)
            return 0;
        using var stored = File.Exists(path) ? new StateReportFile(File.OpenRead(path)) : null;
        if (stored is null || stored.Rounds().Take(rounds).Count() < rounds)
            throw new InputException($"{path}: the file is corrupt and has fewer than {rounds} rounds; start a new run.");
        return stored._file.Position;
    }

    private static double[] Fit(StateArray? part, int[] shape)
    {
        if (part is not null && part.Shape.SequenceEqual(shape))
            return part.Values;
        var values = new double[shape.Aggregate(1, (product, length) => product * length)];
        Array.Fill(values, double.NaN);
        for (var row = 0; part is not null && row < shape[0]; row++)
            part.Values.AsSpan(row * part.Shape[^1], part.Shape[^1]).CopyTo(values.AsSpan(row * shape[^1]));
        return values;
    }

    // From the position of the file on; a round that was cut off is left out.
    private IEnumerable<StateArray[]> Rounds()
    {
        using var reader = new BinaryReader(_file, Encoding.UTF8, leaveOpen: true);
        while (_file.Position < _file.Length)
        {
            StateArray[] round;
            try
            {
                round = [.. Enumerable.Range(0, reader.ReadInt32()).Select(_ => Read(reader))];
            }
            catch (EndOfStreamException)
            {
                yield break;
            }

            yield return round;
        }
    }

    private static StateArray Read(BinaryReader reader)
    {
        var (name, shape) = (reader.ReadString(), new int[reader.ReadInt32()]);
        reader.ReadExactly(MemoryMarshal.AsBytes(shape.AsSpan()));
        var values = new double[shape.Aggregate(1, (product, length) => product * length)];
        reader.ReadExactly(MemoryMarshal.AsBytes(values.AsSpan()));
        return new(name, shape, values);
    }
}
