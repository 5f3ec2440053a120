namespace Starling.Training.Networks;

/// <summary>The samples that a network is working on, widened into one buffer that is kept.</summary>
/// <param name="features">Features of a sample.</param>
internal sealed class LoadedSamples(int features)
{
    private FloatBlock _inputs;
    private int[] _labels = [];
    private float[] _targets = [];
    private double[]? _classWeights;

    /// <summary>The numbers that <see cref="InputMemory"/> has room for after the samples.</summary>
    public int Slack { get; init; }

    /// <summary>Number of samples.</summary>
    public int Count { get; private set; }

    /// <summary>Features, shape (count, features).</summary>
    public ReadOnlySpan<float> Inputs => _inputs.Span[..(Count * features)];

    /// <summary><see cref="Inputs"/>, to be moved.</summary>
    public Span<float> Writable => _inputs.Span[..(Count * features)];

    /// <summary>The memory that <see cref="Inputs"/> is the beginning of; another one after a larger batch.</summary>
    public FloatBlock InputMemory => _inputs;

    /// <summary>Labels and targets.</summary>
    public Batched Batch => new(_labels.AsSpan(0, Count), _targets.AsSpan(0, Count)) { ClassWeights = _classWeights };

    /// <summary>Replaces the samples.</summary>
    public void Load(Dataset data, ReadOnlySpan<int> rows)
    {
        Count = rows.Length;
        _classWeights = data.ClassWeights;
        if (_labels.Length < Count)
        {
            _inputs = FloatBlock.Allocate((Count * features) + Slack);
            (_labels, _targets) = (new int[Count], new float[Count]);
        }

        data.Gather(rows, _inputs.Span[..(Count * features)]);
        for (var i = 0; i < rows.Length; i++)
            (_labels[i], _targets[i]) = data.AnswerOf(rows[i]);
    }
}
