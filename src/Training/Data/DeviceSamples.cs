namespace Starling.Training.Data;

/// <summary>Writes and reads the NPZ file in which the server of a test bed sends a device its samples.</summary>
/// <param name="train">All training samples, encoded and scaled, but not normalised.</param>
internal sealed class DeviceSamples(Dataset train, ClientPartition partition)
{
    private const long MaxBytes = 2_000_000_000;
    private const int HeaderBytes = 1024;
    private const string Name = "the samples from the server";

    /// <summary>Whether this many samples stay within the limit of one device.</summary>
    public static bool Fit(long samples, int features) => samples <= MaxBytes / CountRowBytes(features);

    /// <summary>Returns a client's file, with its samples in the order in which a simulation holds them.</summary>
    public ReadOnlyMemory<byte> Encode(int client)
    {
        var rows = partition.Samples(client).ToArray();
        using var content = new MemoryStream((int)(rows.Length * CountRowBytes(train.Features)) + HeaderBytes);
        using (var npz = new NpzWriter(content))
        {
            WriteFeatures(npz, rows);
            if (train.Classes > 0)
                npz.Add<int>("y", [rows.Length], Array.ConvertAll(rows, row => train.Labels[row]));
            else
                npz.Add<float>("y", [rows.Length], Array.ConvertAll(rows, row => train.Targets[row]));
        }

        return content.GetBuffer().AsMemory(0, (int)content.Length);
    }

    /// <summary>Reads a file, and closes it. The shapes are checked before memory is allocated.</summary>
    /// <exception cref="InputException">It is damaged, or does not fit the experiment's <paramref name="input"/>.</exception>
    public static Dataset Decode(Stream file, InputShape input)
    {
        var maxSamples = file.Length / CountRowBytes(input.Features);
        using var npz = NpzReader.Open(Name, file, FileFormat.Npz);
        var x = npz.Header("X");
        var y = npz.Header("y");
        if (x.Shape is not [> 0 and var count, var width] || width != input.Features || !y.Shape.SequenceEqual([count]))
            throw Reject($"X has the shape {x.ShapeText} and y {y.ShapeText}, but the model expects (n, {input.Features}) and (n,)");
        if (count > maxSamples)
            throw Reject($"the file is too short for {count} uncompressed samples");
        var features = ReadFinite(npz, "X");
        if (input.Classes == 0)
            return Dataset.OfTargets(features, input.Features, ReadFinite(npz, "y"), input.Image);
        var labels = npz.Read<int>("y").Data;
        if (labels.AsSpan().ContainsAnyExceptInRange(0, input.Classes - 1))
            throw Reject($"a label is not one of the classes 0 to {input.Classes - 1}");
        return Dataset.OfFloats(features, input.Features, labels, input.Classes, input.Image);
    }

    private static long CountRowBytes(int features) => sizeof(float) * (features + 1L);

    private static float[] ReadFinite(NpzReader npz, string array)
    {
        var values = npz.Read<float>(array).Data;
        return Array.TrueForAll(values, float.IsFinite) ? values : throw Reject($"{array} contains an infinite or NaN value");
    }

    private static InputException Reject(string problem) =>
        new($"{Name}: {problem}; update the server and the client to the same version.");

    private void WriteFeatures(NpzWriter npz, int[] rows)
    {
        using var array = npz.Begin<float>("X", [rows.Length, train.Features]);
        var sample = new float[train.Features];
        foreach (var row in rows)
        {
            train.Gather([row], sample);
            array.Write(sample);
        }

        array.Complete();
    }
}
