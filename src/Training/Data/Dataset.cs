namespace Starling.Training.Data;

/// <summary>An immutable in-memory dataset. Each sample has features and either a class label or a real-valued target.</summary>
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
            throw new ArgumentException("The sizes of the features, labels and image shape do not match.");
        (_features, _labels, Features, _classes, Image, _asTargets) = (features, labels, width, classes, image, asTargets);
        _targets = new(() => targets ?? Array.ConvertAll(labels!, label => (float)label));
        _sha256 = sha256 ?? new(Hash);
        _reversed = new(() => new(_features, Features, Array.ConvertAll(_labels!, label => _classes - 1 - label), _classes, null, Image)
        {
            Augmentation = Augmentation,
            ClassWeights = ClassWeights,
        });
    }

    /// <summary>Number of samples.</summary>
    public int Count => _features.Count;

    /// <summary>Memory used by the features and labels, in bytes.</summary>
    public long Bytes => _features.Bytes + ((long)sizeof(int) * Count);

    /// <summary>Number of features per sample.</summary>
    public int Features { get; }

    /// <summary>Number of classes, or 0 if the samples have real-valued targets.</summary>
    public int Classes => _asTargets ? 0 : _classes;

    /// <summary>The image shape of a sample, or null if the samples are not images.</summary>
    public ImageShape? Image { get; }

    /// <summary>The class of each sample, from 0 to <see cref="Classes"/> − 1. Empty if the samples have real-valued targets.</summary>
    public ReadOnlySpan<int> Labels => _asTargets ? [] : _labels;

    /// <summary>The target of each sample. For classification data, this is the class as a number.</summary>
    public ReadOnlySpan<float> Targets => _targets.Value;

    /// <summary>Whether the samples are text windows: the features are tokens, and the label is the token that follows them.</summary>
    internal bool IsText => _features is TextWindows;

    /// <summary>The datasets of the Python task that has the samples, or null if their features are here.</summary>
    internal TaskDatasets? Task => (_features as SampleReferences)?.Source;

    /// <summary>The references to a Python task's samples, if these are such.</summary>
    internal SampleReferences? References => _features as SampleReferences;

    /// <summary>Whether a sample may look different in every training step.</summary>
    internal bool VariesInSteps => Augmentation is not null || _features is SampleReferences;

    /// <summary>Whether the features are held in float64 because they have yet to be normalised.</summary>
    internal bool IsDouble => _features is DoubleFeatures;

    /// <summary>The features, 0-based, that are held in float64.</summary>
    internal IReadOnlyList<int> DoubleColumns => (_features as DoubleFeatures)?.KeptColumns ?? [];

    /// <summary>The augmentation applied to images in training steps, or null for none.</summary>
    internal Augmentation? Augmentation { get; private init; }

    /// <summary>The factor of each class's loss, or null for 1.</summary>
    internal double[]? ClassWeights { get; private init; }

    /// <summary>How <see cref="Targets"/> were standardised, or null if they were not.</summary>
    internal TargetScale? TargetScale { get; private init; }

    /// <summary>The features in their storage format.</summary>
    internal IFeatures Storage => _features;

    /// <summary>SHA-256 of the full content of the dataset, in lower-case hexadecimal.</summary>
    public string Sha256 => _sha256.Value;

    /// <summary>The same samples with flipped labels: class y becomes C − 1 − y. Valid only for classification data.</summary>
    public Dataset Reversed => _reversed.Value;

    /// <summary>Creates a dataset from integers 0 to 255. Each feature is byte ÷ <paramref name="divisor"/> in float32.</summary>
    /// <param name="values">Features in row-major order. The array is not copied.</param>
    /// <param name="features">Number of features per sample.</param>
    /// <param name="divisor">The divisor for the bytes, such as 255.</param>
    /// <param name="labels">Class labels. The array is not copied.</param>
    /// <param name="classes">Number of classes.</param>
    /// <param name="image">The image shape of a sample, or null.</param>
    public static Dataset OfBytes(byte[] values, int features, float divisor, int[] labels, int classes, ImageShape? image = null) =>
        new(new ByteFeatures(values, features, divisor), features, labels, classes, targets: null, image);

    /// <summary>Creates a classification dataset from float32 features. The arrays are not copied.</summary>
    /// <param name="values">Features in row-major order.</param>
    /// <param name="features">Number of features per sample.</param>
    /// <param name="labels">Class labels.</param>
    /// <param name="classes">Number of classes.</param>
    /// <param name="image">The image shape of a sample, or null.</param>
    public static Dataset OfFloats(float[] values, int features, int[] labels, int classes, ImageShape? image = null) =>
        new(new FloatFeatures(values, features), features, labels, classes, targets: null, image);

    /// <summary>Creates a regression dataset from float32 features and targets. The arrays are not copied.</summary>
    /// <param name="values">Features in row-major order.</param>
    /// <param name="features">Number of features per sample.</param>
    /// <param name="targets">Targets.</param>
    /// <param name="image">The image shape of a sample, or null.</param>
    public static Dataset OfTargets(float[] values, int features, float[] targets, ImageShape? image = null) =>
        new(new FloatFeatures(values, features), features, labels: null, classes: 0, targets, image);

    /// <summary>Creates a dataset that has a sample shape but no samples.</summary>
    /// <param name="shape">The shape of a sample.</param>
    public static Dataset Empty(InputShape shape) =>
        shape.Classes == 0 ? OfTargets([], shape.Features, []) : OfFloats([], shape.Features, [], shape.Classes, shape.Image);

    /// <summary>Copies the features of the given samples into a buffer.</summary>
    /// <param name="rows">Indices of samples.</param>
    /// <param name="into">Receives (rows, <see cref="Features"/>) values in row-major order.</param>
    public void Gather(ReadOnlySpan<int> rows, Span<float> into) => _features.Gather(rows, into);

    /// <summary>Copies the features of the given samples into a buffer, converted to double.</summary>
    /// <param name="rows">Indices of samples.</param>
    /// <param name="into">Receives (rows, <see cref="Features"/>) values in row-major order.</param>
    public void GatherDouble(ReadOnlySpan<int> rows, Span<double> into) => _features.Gather(rows, into);

    /// <summary>Returns a dataset with only the given samples, in the given order.</summary>
    /// <param name="rows">Indices of samples.</param>
    public Dataset Subset(ReadOnlySpan<int> rows)
    {
        var labels = _labels is null ? null : Pick(_labels, rows);
        return new(
            _features.Subset(rows), Features, labels, _classes, _labels is null ? Pick(_targets.Value, rows) : null, Image, _asTargets)
        {
            TargetScale = TargetScale,
        };
    }

    /// <summary>Returns the same samples with a larger number of classes. Not every class has to occur.</summary>
    /// <param name="classes">Number of classes, at least <see cref="Classes"/>, which must be greater than 0.</param>
    public Dataset WithClasses(int classes) => Classes > 0 && classes >= Classes
        ? new(_features, Features, _labels, classes, targets: null, Image, _asTargets)
        : throw new ArgumentOutOfRangeException(nameof(classes), classes, $"These samples have {Classes} classes.");

    /// <summary>
    /// Returns the same samples with their labels as regression targets. The hash covers the stored data, so it does not change.
    /// </summary>
    public Dataset AsTargets() =>
        new(_features, Features, _labels, _classes, _labels is null ? _targets.Value : null, Image, asTargets: true);

    /// <summary>Returns a sample's class (0 if it has none) and its target with one memory access instead of two.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal (int Label, float Target) AnswerOf(int row) => Classes > 0 ? (_labels![row], _labels[row]) : (0, Targets[row]);

    /// <summary>Counts some samples in each class, shape (classes).</summary>
    internal int[] CountLabels(ReadOnlySpan<int> rows)
    {
        var counts = new int[Classes];
        var labels = Labels;
        foreach (var row in labels.IsEmpty ? [] : rows)
            counts[labels[row]]++;
        return counts;
    }

    /// <summary>Creates a classification dataset from features in any storage format.</summary>
    internal static Dataset From(IFeatures features, int width, int[] labels, int classes, ImageShape? image) =>
        new(features, width, labels, classes, targets: null, image);

    /// <summary>Creates a regression dataset from features in any storage format.</summary>
    internal static Dataset From(IFeatures features, int width, float[] targets, ImageShape? image) =>
        new(features, width, labels: null, classes: 0, targets, image);

    /// <summary>Returns the same samples with their features replaced.</summary>
    /// <param name="values">Features in row-major order. The array is not copied.</param>
    internal Dataset WithFeatures(float[] values) =>
        new(new FloatFeatures(values, Features), Features, _labels, _classes, _labels is null ? _targets.Value : null, Image, _asTargets)
        {
            TargetScale = TargetScale,
        };

    /// <summary>Returns the same labels with features of any width.</summary>
    internal Dataset ReplaceFeatures(IFeatures features, int width) =>
        new(features, width, _labels, _classes, _labels is null ? _targets.Value : null, image: null, _asTargets);

    /// <summary>Returns the same samples with a weighted loss. It must be the last step of their preparation.</summary>
    internal Dataset WithClassWeights(double[] weights) => new(_features, Features, _labels, _classes, null, Image, sha256: _sha256)
    {
        Augmentation = Augmentation,
        ClassWeights = weights,
    };

    /// <summary>Returns the number of samples of each class.</summary>
    internal int[] CountClasses()
    {
        var counts = new int[Classes];
        foreach (var label in Labels)
            counts[label]++;
        return counts;
    }

    /// <summary>Returns the same samples with other class labels. The array is not copied.</summary>
    internal Dataset WithLabels(int[] labels) => new(_features, Features, labels, _classes, targets: null, Image);

    /// <summary>Returns the same square images, each rotated by its number of quarter turns. The array is not copied.</summary>
    internal Dataset Rotated(byte[] turns) => new(
        new RotatedFeatures(_features, Image!.Value, turns), Features, _labels, _classes, _labels is null ? _targets.Value : null, Image,
        _asTargets);

    /// <summary>Returns the same samples with normalised features. The hash covers the stored data, so it does not change.</summary>
    /// <exception cref="InputException">A normalised feature overflows float32.</exception>
    internal Dataset Normalised(Normalisation by) => by.Targets is { } scale
        ? new(_features.Normalised(by), Features, null, 0, Array.ConvertAll(_targets.Value, scale.Apply), Image, _asTargets, _sha256)
        {
            TargetScale = scale,
        }
        : new(_features.Normalised(by), Features, _labels, _classes, _labels is null ? _targets.Value : null, Image, _asTargets, _sha256);

    /// <summary>Returns the same samples with augmentation enabled for training.</summary>
    internal Dataset AugmentedBy(Augmentation augmentation) =>
        new(_features, Features, _labels, _classes, _labels is null ? _targets.Value : null, Image, _asTargets, _sha256)
        {
            Augmentation = augmentation,
            TargetScale = TargetScale,
        };

    /// <summary>
    /// Returns the samples of a batch, in order, with <see cref="Augmentation"/> applied. Use the result on one thread only.
    /// </summary>
    /// <param name="rows">Indices of samples.</param>
    /// <param name="draws">The random numbers of the batch.</param>
    internal Dataset InStep(int[] rows, SampleDraws draws) => new(
        _features is SampleReferences references
            ? references.InStep(rows, draws)
            : new AugmentedFeatures(_features, Features, rows, Augmentation!, draws),
        Features, _labels is null ? null : Pick(_labels, rows), _classes, _labels is null ? Pick(_targets.Value, rows) : null, Image,
        _asTargets)
    {
        ClassWeights = ClassWeights,
    };

    /// <summary>Returns the hash that a task's samples have in an experiment that needs no labels, or null for other data.</summary>
    internal string? HashWithoutReadLabels() => Task switch
    {
        null => null,
        { HasReadLabels: true } => From(_features, Features, new float[Count], image: null).Sha256,
        _ => Sha256,
    };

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
