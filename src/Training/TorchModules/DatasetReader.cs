using static TorchSharp.torch;

namespace Starling.Training.TorchModules;

/// <summary>Reads a user's TorchSharp dataset into rows. Each sample is read under a seed of its own.</summary>
/// <param name="name">The dataset's name in the catalogue.</param>
/// <param name="isTest">Whether these are its test samples.</param>
internal sealed class DatasetReader(string name, utils.data.Dataset data, bool isTest)
{
    // An index is below 2³¹, so no test sample shares its seed with a training sample.
    private const ulong FirstTestSeed = 1UL << 31;

    private const int ComparedSamples = 8;

    private string SampleNoun => isTest ? "test sample" : "sample";

    /// <summary>Returns the fields of the first sample.</summary>
    /// <exception cref="InputException">There is none, or it cannot be read.</exception>
    public SampleFields ReadFields()
    {
        CountSamples();
        using var scope = NewDisposeScope();
        var fields = UseSample(0, sample => new SampleFields(sample));
        if (fields.Width == 0)
            throw new InputException($"{NameSample(0)} has no values; return its tensors from GetTensor.");
        return fields;
    }

    /// <summary>Returns the number of samples.</summary>
    /// <exception cref="InputException">There are none.</exception>
    public long CountSamples() =>
        data.Count > 0 ? data.Count : throw new InputException($"data.source: {name} has no {SampleNoun}s; check the dataset's Count.");

    /// <summary>Returns some rows from the first on, shape (count, width). A shorter dataset is repeated.</summary>
    /// <exception cref="InputException">A sample cannot be read or packed.</exception>
    public float[] ReadRows(SampleFields fields, long count, ulong seedOffset = 0)
    {
        var width = (int)fields.Width;
        var available = CountSamples();
        var rows = MemoryBudget.RetryIfExhausted(() => new float[count * width]);
        for (var row = 0; row < count; row++)
        {
            var index = row % available;
            using var scope = NewDisposeScope();
            var packed = GuardedPass.Run(() => UseSample(index, sample => fields.Pack(sample, NameSample(index)), seedOffset));
            MemoryMarshal.Cast<byte, float>(packed.bytes).CopyTo(rows.AsSpan(row * width, width));
        }

        return rows;
    }

    /// <summary>Whether the first samples depend on libtorch's random numbers, as with random transforms.</summary>
    public bool IsRandom(SampleFields fields)
    {
        var count = Math.Min(ComparedSamples, CountSamples());
        return !ReadRows(fields, count).SequenceEqual(ReadRows(fields, count, seedOffset: FirstTestSeed / 2));
    }

    /// <summary>Returns the start of an error about a sample.</summary>
    public string NameSample(long index) => $"data.source: {SampleNoun} {index} of {name}";

    private T UseSample<T>(long index, Func<Dictionary<string, Tensor>, T> use, ulong seedOffset = 0)
    {
        var seed = seedOffset + (ulong)index + (isTest ? FirstTestSeed : 0);
        var step = $"reading {SampleNoun} {index} of {name}";
        try
        {
            var sample = TorchGenerator.RunSeeded(seed, CPU, () => NativeAbort.RunStep(step, () => data.GetTensor(index)));
            return use(sample ?? throw new InputException($"{NameSample(index)} is null; return its tensors from GetTensor."));
        }
        catch (Exception e) when (TorchFailure.IsOfModel(e))
        {
            throw new InputException($"{NameSample(index)} cannot be read{TorchFailure.DescribeCause(e)}. Check the dataset's GetTensor.");
        }
    }
}
