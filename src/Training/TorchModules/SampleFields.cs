using static TorchSharp.torch;

namespace Starling.Training.TorchModules;

/// <summary>One tensor of each sample of a TorchSharp dataset.</summary>
/// <param name="Shape">Its shape in one sample.</param>
internal sealed record SampleField(string Name, long[] Shape, ScalarType Type)
{
    public long Size => Shape.Aggregate(1L, (size, length) => size * length);

    public override string ToString() => $"{Type} of shape ({string.Join(", ", Shape)})";
}

/// <summary>Packs the tensors of a sample into one float32 row, and unpacks a batch of such rows.</summary>
internal sealed class SampleFields
{
    // Beyond this, float32 cannot hold every integer.
    private const long MaxInteger = 1 << 24;

    /// <summary>Takes the fields of a sample, in the order of their names.</summary>
    public SampleFields(Dictionary<string, Tensor> sample)
    {
        var fields = sample.Select(pair => new SampleField(pair.Key, pair.Value.shape, pair.Value.dtype));
        All = [.. fields.OrderBy(field => field.Name, StringComparer.Ordinal)];
    }

    public IReadOnlyList<SampleField> All { get; }

    /// <summary>The number of values in a row.</summary>
    public long Width => All.Sum(one => one.Size);

    /// <summary>The quoted names, for messages.</summary>
    public string Names => QuoteNames(All.Select(one => one.Name));

    /// <summary>Returns the position of a field's first value in a row.</summary>
    public int LocateField(SampleField field) => (int)All.TakeWhile(other => other != field).Sum(other => other.Size);

    /// <summary>Returns a sample's row, shape (width), on the CPU.</summary>
    /// <param name="subject">Names the sample in messages.</param>
    /// <exception cref="InputException">Its fields differ from the first sample's, or float32 cannot hold a value.</exception>
    public Tensor Pack(Dictionary<string, Tensor> sample, string subject)
    {
        if (sample.Count != All.Count || !All.All(field => sample.ContainsKey(field.Name)))
        {
            throw new InputException(
                $"{subject} has the fields {QuoteNames(sample.Keys)}, but the first sample has {Names}; give all samples the same fields.");
        }

        return cat([.. All.Select(field => FlattenField(field, sample[field.Name], subject))]);
    }

    /// <summary>Returns new tensors with the shapes (n, …) and the types of the fields, for rows of shape (n, width).</summary>
    public Dictionary<string, Tensor> Unpack(Tensor rows)
    {
        var batch = new Dictionary<string, Tensor>(StringComparer.Ordinal);
        long offset = 0;
        foreach (var field in All)
        {
            // The loss may change its batch in place.
            var values = rows.narrow(1, offset, field.Size).to_type(field.Type, copy: true).contiguous();
            batch[field.Name] = values.view([rows.shape[0], .. field.Shape]);
            offset += field.Size;
        }

        return batch;
    }

    private static Tensor FlattenField(SampleField field, Tensor value, string subject)
    {
        if (value.dtype != field.Type || !value.shape.SequenceEqual(field.Shape))
        {
            var found = field with { Shape = value.shape, Type = value.dtype };
            throw new InputException(
                $"{subject}: '{field.Name}' is {found}, but it is {field} in the first sample; pad or resize it in GetTensor.");
        }

        if (value.is_complex())
            throw new InputException($"{subject}: '{field.Name}' has complex numbers; return view_as_real() of it.");
        var flat = value.detach().cpu().reshape(-1);
        if (!value.is_floating_point())
            CheckIntegers(flat, $"{subject}: '{field.Name}'");
        return flat.to_type(float32);
    }

    private static void CheckIntegers(Tensor values, string subject)
    {
        foreach (var value in MemoryMarshal.Cast<byte, long>(values.to_type(int64).contiguous().bytes))
        {
            if (value is > MaxInteger or < -MaxInteger)
            {
                throw new InputException(
                    $"{subject} contains {value}, but samples are stored as float32, which is exact only up to {MaxInteger}; "
                    + "number the values from 0, or split the field into two.");
            }
        }
    }

    private static string QuoteNames(IEnumerable<string> names) => string.Join(", ", names.Select(name => $"'{name}'"));
}
