using System.Numerics.Tensors;

namespace Starling.Training.Data;

/// <summary>
/// Key <c>data.normalise</c>: (x − μ) ÷ σ, each step in float32 as in PyTorch's <c>Normalize</c>, with a μ and a σ for each channel of
/// images, or for each column of samples that are none. <see cref="DoubleFeatures"/> are normalised in float64 and rounded afterwards.
/// </summary>
/// <param name="mean">μ, shape (channels) or (features).</param>
/// <param name="deviation">σ, above 0, of the same shape.</param>
internal sealed class Normalisation(float[] mean, float[] deviation)
{
    /// <summary>What the experiment file says of it.</summary>
    public static Option Key { get; } = new(
        "normalise", OptionKind.Section,
        "Standardises features: subtracts the mean and divides by the standard deviation. "
        + "With true, both are computed from the training samples.")
    {
        DefaultText = "true for tables, unless there are external clients or privacy, or model.init names a file",
        DefinesProblem = false,
        Validate = Validate,
        Nullable = true,
        IsLater = true,
        TakesTrue = true,
        Section = new(
            [Numbers("mean", "Mean of each channel, or of each column if the samples are not images."), Deviation, Target]),
    };

    /// <summary>The section that <c>normalise: true</c> stands for.</summary>
    public static OptionValues Computed { get; } = new(("mean", null), ("deviation", null), (TargetScale.Name, null));

    private static void Validate(Validation v)
    {
        const string key = "data.normalise", numbers = "{ mean: [0.5], deviation: [0.25] }";
        var (hasMean, hasDeviation) = (v.IsGiven($"{key}.mean"), v.IsGiven($"{key}.deviation"));
        if (hasMean != hasDeviation)
            v.Reject(key, $"set both mean and deviation, as in {numbers}, or use normalise: true");
        if (!hasMean && !hasDeviation)
            TableOptions.CheckFitted(v, key, "true", numbers);
        const string targetKey = $"{key}.{TargetScale.Name}";
        var targets = v.Get<object>(targetKey);
        if (targets is not null && v.Get<string>("model.loss") != "half_squared_error")
            v.Reject(targetKey, "only a regression has targets; remove this key");
        else if (targets is ValueList<double> and not [_, > 0])
            v.Reject(targetKey, "give the mean and a positive deviation, as in [250000, 80000]");
        else if (targets is string && hasMean)
            TableOptions.CheckFitted(v, targetKey, TargetScale.Auto, "[250000, 80000]");
    }

    private static Option Target => new(
        TargetScale.Name, OptionKind.Numbers,
        "Mean and standard deviation of the targets of a regression. With [0, 1], they stay as they are.")
    {
        Keyword = TargetScale.Auto,
        IsLater = true,
        DefaultText = "auto if mean and deviation are computed, and otherwise [0, 1]",
    };

    private static Option Deviation =>
        Numbers("deviation", "Standard deviation of each channel or column.") with { Min = 0, MinExclusive = true };

    /// <summary>Number of channels or features.</summary>
    public int Count => mean.Length;

    /// <summary>μ, in float64 for samples that are held in float64, and otherwise rounded to float32.</summary>
    public ValueList<double> Means => ExactMean is null ? ListOf(mean) : new(ExactMean);

    /// <summary>σ.</summary>
    public ValueList<double> Deviations => ListOf(deviation);

    /// <summary>The same numbers as a section of an experiment file.</summary>
    public OptionValues Section => new(("mean", Means), ("deviation", Deviations), (TargetScale.Name, Targets?.ToList()));

    /// <summary>How the targets of a regression are standardised, or null if they are not.</summary>
    public TargetScale? Targets { get; private init; }

    private double[]? ExactMean { get; init; }

    /// <summary>The numbers of an experiment file.</summary>
    /// <param name="section">The section, with both lists.</param>
    /// <param name="input">What a sample looks like.</param>
    /// <param name="isDouble">Whether the samples are held in float64.</param>
    /// <exception cref="InputException">There are too few or too many of them, or one is beyond float32.</exception>
    public static Normalisation Given(OptionValues section, InputShape input, bool isDouble = false)
    {
        var (means, deviations) = (section.List<double>("mean")!, section.List<double>("deviation")!);
        var (count, what) = input.Image is { } image ? (image.Channels, "channels") : (input.Features, "columns");
        if (means.Count != count || deviations.Count != count)
        {
            throw new InputException(
                $"data.normalise: {means.Count} means and {deviations.Count} deviations are given, but the number of {what} is {count}; "
                + "specify one mean and one deviation for each, in order.");
        }

        return means.Concat(deviations).All(x => float.IsFinite((float)x)) && deviations.All(x => (float)x > 0)
            ? new([.. means.Select(x => (float)x)], [.. deviations.Select(x => (float)x)])
            {
                ExactMean = isDouble ? [.. means] : null,
                Targets = TargetScale.Find(section),
            }
            : throw new InputException("data.normalise: a number is too large or too small for float32.");
    }

    /// <summary>
    /// Mean and standard deviation (divisor n) of samples, summed up in float64 in their order. A deviation of 0 becomes 1, so that what is
    /// the same in all samples becomes 0.
    /// </summary>
    /// <param name="samples">A data set.</param>
    /// <param name="rows">The samples that count; at least one.</param>
    public static Normalisation From(Dataset samples, ReadOnlySpan<int> rows)
    {
        var count = samples.Image?.Channels ?? samples.Features;
        var means = Averages(samples, rows, count, _ => { });
        var ofFeatures = ForFeatures(means, samples.Features);
        var variances = Averages(samples, rows, count, row =>
        {
            TensorPrimitives.Subtract(row, ofFeatures, row);
            TensorPrimitives.Multiply(row, row, row);
        });
        return new(
            Array.ConvertAll(means, x => (float)x), Array.ConvertAll(variances, x => (float)Math.Sqrt(x) is > 0 and var root ? root : 1))
        {
            ExactMean = samples.IsDouble ? means : null,
        };
    }

    /// <summary>Computes it from the samples that clients train on. Gaps do not count, and one-hot features stay as they are.</summary>
    public static Normalisation Fit(FederatedData data)
    {
        if (data.TableEncoding is not { } encoding)
            return From(data.Train, data.TrainingRows());
        var numeric = encoding.Statistics.Where((_, column) => encoding.Columns[column].Categories is null).ToArray();
        var means = encoding.Spread(numeric.Select(column => column.Mean), 0);
        return new(Array.ConvertAll(means, x => (float)x), encoding.Spread(numeric.Select(column => column.ComputeDeviation()), 1))
        {
            ExactMean = data.Train.IsDouble ? means : null,
        };
    }

    public Normalisation WithTargets(TargetScale? targets) => new(mean, deviation) { ExactMean = ExactMean, Targets = targets };

    /// <summary>x ← (x − μ) ÷ σ.</summary>
    /// <param name="values">Samples, row by row.</param>
    /// <param name="width">Features of a sample.</param>
    /// <exception cref="InputException">A result is beyond float32.</exception>
    public void Apply(Span<float> values, int width)
    {
        var (means, deviations) = (ForFeatures(mean, width), ForFeatures(deviation, width));
        for (; values.Length > 0; values = values[width..])
        {
            var row = values[..width];
            TensorPrimitives.Subtract(row, means, row);
            TensorPrimitives.Divide(row, deviations, row);
            if (!float.IsFinite(TensorPrimitives.MaxMagnitude<float>(row)))
                throw TooLarge();
        }
    }

    /// <summary>(x − μ) ÷ σ in float64, rounded to float32.</summary>
    /// <param name="values">Samples that are not images, row by row.</param>
    /// <exception cref="InputException">A result is beyond float32.</exception>
    public float[] Apply(double[] values)
    {
        var (means, normalised) = (Means, new float[values.Length]);
        for (var i = 0; i < values.Length; i++)
            normalised[i] = (float)((values[i] - means[i % Count]) / deviation[i % Count]);
        return Array.TrueForAll(normalised, float.IsFinite) ? normalised : throw TooLarge();
    }

    /// <summary>The first feature that varies so little around its mean that float32 may have merged its values, or −1.</summary>
    public int FindBlurred() => ListBlurred().FirstOrDefault(-1);

    /// <summary>All such features, 0-based.</summary>
    public IEnumerable<int> ListBlurred()
    {
        // The rounding error is uniform within one unit in the last place, so its deviation is 1/√12 of that unit.
        var units = 1 / (Math.Sqrt(12) * DoubleFeatures.Tolerance);
        return ExactMean is not null ? [] : Enumerable.Range(0, Count).Where(
            i => deviation[i] < units * (MathF.BitIncrement(Math.Abs(mean[i])) - Math.Abs(mean[i])));
    }

    /// <summary>What the bytes of a channel stand for: (byte ÷ divisor − μ) ÷ σ.</summary>
    /// <exception cref="InputException">A result is beyond float32.</exception>
    public ByteScale ScaleOf(int channel, float divisor) =>
        new ByteScale(divisor, mean[channel], deviation[channel]) is { IsFinite: true } scale ? scale : throw TooLarge();

    private static InputException TooLarge() =>
        new("data.normalise: a normalised feature overflows float32; use a larger deviation.");

    /// <summary>The numbers as an experiment file takes them.</summary>
    public override string ToString() =>
        $"{{ mean: [{(ExactMean is null ? string.Join(", ", mean) : string.Join(", ", ExactMean))}], "
        + $"deviation: [{string.Join(", ", deviation)}] }}";

    // Of each channel or column, the mean over samples and places of what is made of a row.
    private static double[] Averages(Dataset samples, ReadOnlySpan<int> rows, int count, Action<double[]> change)
    {
        var (row, sums) = (new double[samples.Features], new double[samples.Features]);
        foreach (ref readonly var sample in rows)
        {
            samples.GatherDouble(new(in sample), row);
            change(row);
            TensorPrimitives.Add(sums, row, sums);
        }

        var (averages, each) = (new double[count], sums.Length / count);
        for (var i = 0; i < sums.Length; i++)
            averages[i / each] += sums[i];
        for (var i = 0; i < count; i++)
            averages[i] /= (double)rows.Length * each;
        return averages;
    }

    private static T[] ForFeatures<T>(T[] numbers, int width)
    {
        var all = new T[width];
        for (var i = 0; i < width; i++)
            all[i] = numbers[i / (width / numbers.Length)];
        return all;
    }

    private static Option Numbers(string name, string summary) => new(name, OptionKind.Numbers, summary)
    {
        DefaultText = "computed from the training samples",
    };

    private static ValueList<double> ListOf(float[] numbers) => new(numbers.Select(x => (double)x));
}
