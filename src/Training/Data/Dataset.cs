namespace Starling.Training.Data;

/// <summary>Samples in memory: features with either a class label or a real target each. Immutable.</summary>
public sealed class Dataset
{
    private readonly IFeatures _features;
    private readonly int[]? _labels;
    private readonly Lazy<float[]> _targets;
    private readonly Lazy<string> _sha256;
    private readonly Lazy<Dataset> _reversed;
    private readonly int _classes;
    private readonly bool _asTargets;

    private Dataset(
        IFeatures features, int width, int[]? labels, int classes, float[]? targets, ImageShape? image, bool asTargets = false,
        Lazy<string>? sha256 = null)
    {
        if (width < 1 || (labels?.Length ?? targets!.Length) != features.Count || (image is { } shape && shape.Size != width))
            throw new ArgumentException("Features, labels and image shape do not belong together.");
        (_features, _labels, Features, _classes, Image, _asTargets) = (features, labels, width, classes, image, asTargets);
        _targets = new(() => targets ?? Array.ConvertAll(labels!, label => (float)label));
        _sha256 = sha256 ?? new(Hash);
        _reversed = new(() => new(_features, Features, Array.ConvertAll(_labels!, label => _classes - 1 - label), _classes, null, Image)
        {
            Augmentation = Augmentation,
        });
    }

    /// <summary>Number of samples.</summary>
    public int Count => _features.Count;

    /// <summary>Memory that features and labels take, in bytes.</summary>
    public long Bytes => _features.Bytes + ((long)sizeof(int) * Count);

    /// <summary>Number of features of a sample.</summary>
    public int Features { get; }

    /// <summary>Number of classes; 0 where the samples have real targets.</summary>
    public int Classes => _asTargets ? 0 : _classes;

    /// <summary>How the features form an image, or null where they do not.</summary>
    public ImageShape? Image { get; }

    /// <summary>The class of each sample, 0 to <see cref="Classes"/> − 1; empty where the samples have real targets.</summary>
    public ReadOnlySpan<int> Labels => _asTargets ? [] : _labels;

    /// <summary>The target of each sample; where it has a class, the class as a number.</summary>
    public ReadOnlySpan<float> Targets => _targets.Value;

    /// <summary>Whether samples are windows of a text: features are tokens, and the label is the token behind them.</summary>
    internal bool IsText => _features is TextWindows;

    /// <summary>How images are changed in the steps of training; null: they are not.</summary>
    internal Augmentation? Augmentation { get; private init; }

    /// <summary>SHA-256 of everything the samples are, in lower-case hexadecimal.</summary>
    public string Sha256 => _sha256.Value;

    /// <summary>The same samples, class y taken for class C − 1 − y; only where there are classes.</summary>
    public Dataset Reversed => _reversed.Value;

    /// <summary>Samples of whole numbers 0 to 255, used as byte ÷ <paramref name="divisor"/> in float32.</summary>
    /// <param name="values">Features, row by row; kept, not copied.</param>
    /// <param name="features">Features of a sample.</param>
    /// <param name="divisor">What the bytes are divided by, such as 255.</param>
    /// <param name="labels">Classes; kept, not copied.</param>
    /// <param name="classes">Number of classes.</param>
    /// <param name="image">How the features form an image.</param>
    public static Dataset OfBytes(byte[] values, int features, float divisor, int[] labels, int classes, ImageShape? image = null) =>
        new(new ByteFeatures(values, features, divisor), features, labels, classes, targets: null, image);

    /// <summary>Samples of real features with classes; the arrays are kept, not copied.</summary>
    /// <param name="values">Features, row by row.</param>
    /// <param name="features">Features of a sample.</param>
    /// <param name="labels">Classes.</param>
    /// <param name="classes">Number of classes.</param>
    /// <param name="image">How the features form an image.</param>
    public static Dataset OfFloats(float[] values, int features, int[] labels, int classes, ImageShape? image = null) =>
        new(new FloatFeatures(values, features), features, labels, classes, targets: null, image);

    /// <summary>Samples of real features with real targets; the arrays are kept, not copied.</summary>
    /// <param name="values">Features, row by row.</param>
    /// <param name="features">Features of a sample.</param>
    /// <param name="targets">Targets.</param>
    /// <param name="image">How the features form an image.</param>
    public static Dataset OfTargets(float[] values, int features, float[] targets, ImageShape? image = null) =>
        new(new FloatFeatures(values, features), features, labels: null, classes: 0, targets, image);

    /// <summary>No samples, but the shape of some.</summary>
    /// <param name="shape">Their shape.</param>
    public static Dataset Empty(InputShape shape) =>
        shape.Classes == 0 ? OfTargets([], shape.Features, []) : OfFloats([], shape.Features, [], shape.Classes, shape.Image);

    /// <summary>Writes the features of the named samples one after the other.</summary>
    /// <param name="rows">Indices of samples.</param>
    /// <param name="into">Takes (rows, <see cref="Features"/>) numbers, row by row.</param>
    public void Gather(ReadOnlySpan<int> rows, Span<float> into) => _features.Gather(rows, into);

    /// <summary>Writes the features of the named samples one after the other, widened to double.</summary>
    /// <param name="rows">Indices of samples.</param>
    /// <param name="into">Takes (rows, <see cref="Features"/>) numbers, row by row.</param>
    public void GatherDouble(ReadOnlySpan<int> rows, Span<double> into) => _features.Gather(rows, into);

    /// <summary>The named samples alone, in this order.</summary>
    /// <param name="rows">Indices of samples.</param>
    public Dataset Subset(ReadOnlySpan<int> rows)
    {
        var labels = _labels is null ? null : Pick(_labels, rows);
        return new(
            _features.Subset(rows), Features, labels, _classes, _labels is null ? Pick(_targets.Value, rows) : null, Image, _asTargets);
    }

    /// <summary>The same samples among more classes, of which they need not have all.</summary>
    /// <param name="classes">Number of classes, at least <see cref="Classes"/>, which is above 0.</param>
    public Dataset WithClasses(int classes) => Classes > 0 && classes >= Classes
        ? new(_features, Features, _labels, classes, targets: null, Image, _asTargets)
        : throw new ArgumentOutOfRangeException(nameof(classes), classes, $"These samples have {Classes} classes.");

    /// <summary>The same samples with their labels as targets, for a regression; their hash is the same, since it is that of what is
    /// stored.</summary>
    public Dataset AsTargets() =>
        new(_features, Features, _labels, _classes, _labels is null ? _targets.Value : null, Image, asTargets: true);

    /// <summary>A sample's class, 0 where it has none, and its target; for one look into memory instead of two.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal (int Label, float Target) AnswerOf(int row) => Classes > 0 ? (_labels![row], _labels[row]) : (0, Targets[row]);

    /// <summary>Samples with classes, whatever their features are kept as.</summary>
    internal static Dataset Of(IFeatures features, int width, int[] labels, int classes, ImageShape? image) =>
        new(features, width, labels, classes, targets: null, image);

    /// <summary>Samples with targets, whatever their features are kept as.</summary>
    internal static Dataset Of(IFeatures features, int width, float[] targets, ImageShape? image) =>
        new(features, width, labels: null, classes: 0, targets, image);

    /// <summary>The same samples with other features.</summary>
    /// <param name="values">Features, row by row; kept, not copied.</param>
    internal Dataset WithFeatures(float[] values) =>
        new(new FloatFeatures(values, Features), Features, _labels, _classes, _labels is null ? _targets.Value : null, Image, _asTargets);

    /// <summary>The same samples with normalised features; their hash is the same, since it is that of what is stored.</summary>
    /// <exception cref="InputException">A feature becomes larger than float32 allows.</exception>
    internal Dataset Normalised(Normalisation by) =>
        new(_features.Normalised(by), Features, _labels, _classes, _labels is null ? _targets.Value : null, Image, _asTargets, _sha256);

    /// <summary>The same samples, to be augmented in training.</summary>
    internal Dataset AugmentedBy(Augmentation augmentation) =>
        new(_features, Features, _labels, _classes, _labels is null ? _targets.Value : null, Image, _asTargets, _sha256)
        {
            Augmentation = augmentation,
        };

    /// <summary>The samples of a batch alone, in its order, as <see cref="Augmentation"/> changes them; for one thread.</summary>
    /// <param name="rows">Indices of samples.</param>
    /// <param name="draws">The random numbers of the batch.</param>
    internal Dataset InStep(int[] rows, SampleDraws draws) => new(
        new AugmentedFeatures(_features, Features, rows, Augmentation!, draws), Features, _labels is null ? null : Pick(_labels, rows),
        _classes, _labels is null ? Pick(_targets.Value, rows) : null, Image, _asTargets);

    private static T[] Pick<T>(T[] items, ReadOnlySpan<int> rows)
    {
        var picked = new T[rows.Length];
        for (var i = 0; i < rows.Length; i++)
            picked[i] = items[rows[i]];
        return picked;
    }

    // The shape of an image is hashed with classes alone: targets had none once, and files keep their hash.
    private string Hash()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.ASCII.GetBytes($"{Count};{Features};{_classes};{(_labels is null ? null : Image)};"));
        _features.AddTo(hash);
        hash.AppendData(_labels is null ? MemoryMarshal.AsBytes(Targets) : MemoryMarshal.AsBytes(_labels.AsSpan()));
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}

/// <summary>Features kept as float32.</summary>
internal sealed class FloatFeatures(float[] values, int width) : IFeatures
{
    public int Count => values.Length / width;

    public long Bytes => sizeof(float) * values.LongLength;

    public void Gather(ReadOnlySpan<int> rows, Span<float> into)
    {
        foreach (var row in rows)
        {
            Row(row).CopyTo(into);
            into = into[width..];
        }
    }

    public void Gather(ReadOnlySpan<int> rows, Span<double> into)
    {
        foreach (var row in rows)
        {
            var source = Row(row);
            for (var i = 0; i < source.Length; i++)
                into[i] = source[i];
            into = into[width..];
        }
    }

    public IFeatures Subset(ReadOnlySpan<int> rows)
    {
        var subset = new float[(long)rows.Length * width];
        Gather(rows, subset);
        return new FloatFeatures(subset, width);
    }

    public IFeatures Normalised(Normalisation by)
    {
        var normalised = values.AsSpan().ToArray();
        by.Apply(normalised, width);
        return new FloatFeatures(normalised, width);
    }

    public void AddTo(IncrementalHash hash)
    {
        hash.AppendData("floats;"u8);
        for (var row = 0; row < Count; row++)
            hash.AppendData(MemoryMarshal.AsBytes(Row(row)));
    }

    private ReadOnlySpan<float> Row(int row) => values.AsSpan(row * width, width);
}
