namespace Starling.Training.Networks;

/// <summary>
/// The convolutional network in closed form. In <see cref="Descend"/> the gradient is written into the parameters. Evaluation runs
/// forward in float32, as training does, and takes the losses in double.
/// </summary>
/// <param name="layers">The layers.</param>
/// <param name="loss">The loss.</param>
internal sealed class CnnNetwork(CnnLayers layers, LossKind loss) : INetwork
{
    private readonly LoadedSamples _samples = new(layers.First.InputSize);
    private readonly LoadedSamples _evaluated = new(layers.First.InputSize);
    private readonly ConvolutionStage _first = new(layers.First);
    private readonly ConvolutionStage _second = new(layers.Second);
    private readonly DenseStack _dense = new(layers.Dense, loss);
    private FloatBlock _images;
    private FloatBlock _flat;
    private FloatBlock _flatDeltas;
    private double[] _logits = [];

    /// <inheritdoc/>
    public int Capacity => 256;

    /// <inheritdoc/>
    public void Load(Dataset data, ReadOnlySpan<int> rows) => _samples.Load(data, rows);

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, Vector into) => Gradient(x, scale, accumulate, term: null, into);

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, LayerTerm? term, Vector into)
    {
        Backpropagate(x.Values, scale, term: term);
        AddGradient(1, accumulate ? 1 : 0, into.Writable);
    }

    /// <inheritdoc/>
    public ReadOnlySpan<float> Read(Vector x, Layer layer)
    {
        Forward(x.Values, _samples);
        return _dense.ValuesOf(layer, _samples.Count);
    }

    /// <inheritdoc/>
    public void Descend(Vector y, in Step step)
    {
        Backpropagate(y.Values, 1f / _samples.Count);
        if (!step.IsPlain)
            step.ApplyTerms(y);
        AddGradient(-step.Rate, 1, y.Writable);
    }

    /// <inheritdoc/>
    public ReadOnlySpan<float> Perturb(Vector x, Perturbation how, RandomStream? random)
    {
        var (first, deltas) = (layers.First, new float[_samples.Inputs.Length]);
        how.Move(_samples.Writable, _samples.Count, random, into =>
        {
            Backpropagate(x.Values, 1, deltas);
            Transpose(deltas, _samples.Count, first.Height * first.Width, first.Channels, into);
        });
        return _samples.Inputs;
    }

    /// <inheritdoc/>
    public void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        _evaluated.Load(data, rows);
        var z = Forward(x.Values, _evaluated);
        if (_logits.Length < z.Length)
            _logits = new double[z.Length];
        for (var i = 0; i < z.Length; i++)
            _logits[i] = z[i];
        Loss.Evaluate(loss, _logits.AsSpan(0, z.Length), _dense.Outputs, data, rows, into, start);
    }

    private Span<float> Forward(ReadOnlySpan<float> parameters, LoadedSamples samples)
    {
        var rows = samples.Count;
        Reserve(rows);
        Transpose(samples.Inputs, rows, layers.First.Channels, layers.First.Height * layers.First.Width, _images.Span);
        _first.Forward(parameters, _images.Span, rows);
        _second.Forward(parameters, _first.Outputs, rows);
        Transpose(_second.Outputs, rows, layers.Second.PooledPositions, layers.Second.Outputs, _flat.Span);
        return _dense.Forward(parameters, _flat.Span, rows);
    }

    // Images have their channels innermost, and so have their deltas, which are found where there is room for them.
    private void Backpropagate(ReadOnlySpan<float> parameters, float scale, Span<float> imageDeltas = default, LayerTerm? term = null)
    {
        var rows = _samples.Count;
        Forward(parameters, _samples);
        _dense.Backpropagate(parameters, _samples.Batch, rows, scale, term);
        _dense.InputDeltas(parameters, rows, _flatDeltas.Span);
        Transpose(_flatDeltas.Span, rows, layers.Second.Outputs, layers.Second.PooledPositions, _second.Deltas);
        _second.Backward(_first.Outputs, rows, _first.Deltas);
        _first.Backward(_images.Span, rows, imageDeltas);
    }

    private void AddGradient(float factor, float beta, Span<float> target)
    {
        _first.AddGradient(factor, beta, target);
        _second.AddGradient(factor, beta, target);
        _dense.AddGradient(_flat.Span, _samples.Count, factor, beta, target);
    }

    private void Reserve(int rows)
    {
        _first.Reserve(rows);
        _second.Reserve(rows);
        _dense.Reserve(rows);
        if (_flat.Length < rows * _dense.Inputs)
        {
            _images = FloatBlock.Allocate((rows * layers.First.InputSize) + Unfolding.Slack);
            _flat = FloatBlock.Allocate(rows * _dense.Inputs);
            _flatDeltas = FloatBlock.Allocate(rows * _dense.Inputs);
        }
    }

    // Per image: PyTorch has the channels outermost, the convolutions innermost.
    private static void Transpose(ReadOnlySpan<float> from, int images, int rows, int columns, Span<float> to)
    {
        var size = rows * columns;
        for (var start = 0; start < images * size; start += size)
            Interleaving.Transpose(from[start..], rows, columns, to[start..]);
    }
}

/// <summary>The layers of a convolutional network: twice convolution, ReLU and pooling, then fully connected layers.</summary>
/// <param name="First">Convolution of the input.</param>
/// <param name="Second">Convolution of the first one's result.</param>
/// <param name="Dense">Fully connected layers on the second one's result, whose channels are outermost here.</param>
internal sealed record CnnLayers(Convolution First, Convolution Second, IReadOnlyList<Dense> Dense)
{
    /// <summary>Appends the network's tensors to a layout, under PyTorch's names.</summary>
    /// <param name="layout">The layout.</param>
    /// <param name="image">Shape of the inputs, at least 16×16.</param>
    /// <param name="channels">Channels after each convolution.</param>
    /// <param name="widths">Widths of the fully connected layers, the number of outputs last.</param>
    public static CnnLayers Append(ParameterLayout layout, ImageShape image, (int First, int Second) channels, int[] widths)
    {
        var first = Convolution.Append(layout, "conv1.", image.Channels, image.Height, image.Width, channels.First);
        var second = Convolution.Append(layout, "conv2.", channels.First, first.PooledHeight, first.PooledWidth, channels.Second);
        int[] inputs = [second.OutputSize, .. widths];
        return new(
            first, second, [.. widths.Select((width, l) => Networks.Dense.Append(layout, $"fc{l + 1}.", inputs[l], width, bias: true))]);
    }
}
