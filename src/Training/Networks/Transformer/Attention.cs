namespace Starling.Training.Networks.Transformer;

/// <summary>Causal attention (Vaswani et al. 2017): small products for each sample and head, on copies without gaps.</summary>
internal sealed class Attention(GptShape shape, Workspace work)
{
    private const int Query = 0, Key = 1, Value = 2, Parts = 3;

    private readonly int _places = shape.Context, _depth = shape.Width / shape.Heads;
    private readonly ScratchArray _parts = new(), _shares = new(), _outputs = new();

    /// <summary>What the last forward pass gave, shape (samples, T, C).</summary>
    public ReadOnlySpan<float> Outputs => _outputs.Span;

    private int Size => _places * _depth;

    private int AllHeads => Outputs.Length / Size;

    private float Scale => 1 / MathF.Sqrt(_depth);

    private MatMulShape Compare => new(_places, _places, _depth, TransposeB: true);

    private MatMulShape Mix => new(_places, _depth, _places);

    /// <summary>softmax(q·kᵀ/√(C/H))·v over the places up to each one's own.</summary>
    /// <param name="qkv">Queries, keys and values, shape (samples, T, 3, H, C/H).</param>
    public ReadOnlySpan<float> Forward(ReadOnlySpan<float> qkv)
    {
        var outputs = _outputs.Take(qkv.Length / Parts);
        var mixed = work.Scratch.Take(Size);
        _parts.Take(qkv.Length);
        _shares.Take(AllHeads * _places * _places);
        for (var head = 0; head < AllHeads; head++)
        {
            for (var part = 0; part < Parts; part++)
                Copy(qkv[Start(head, part, Parts)..], Parts * shape.Width, Part(head, part), _depth);
            MatMul.Multiply(Compare, Scale, Part(head, Query), Part(head, Key), 0, Shares(head));
            work.Kernels.CausalSoftmax(Shares(head), _places);
            MatMul.Multiply(Mix, 1, Shares(head), Part(head, Value), 0, mixed);
            Copy(mixed, _depth, outputs[Start(head, 0, 1)..], shape.Width);
        }

        return outputs;
    }

    /// <summary>δ by queries, keys and values, from δ by the outputs.</summary>
    public Span<float> Backward(ReadOnlySpan<float> delta, ScratchArray into)
    {
        var byQkv = into.Take(Parts * delta.Length);
        var scratch = work.Scratch.Take(((Parts + 1) * Size) + (_places * _places));
        var byMixed = scratch.Slice(Parts * Size, Size);
        var byScores = scratch[((Parts + 1) * Size)..];
        var back = Mix with { TransposeA = true };
        for (var head = 0; head < AllHeads; head++)
        {
            Copy(delta[Start(head, 0, 1)..], shape.Width, byMixed, _depth);
            MatMul.Multiply(Compare, 1, byMixed, Part(head, Value), 0, byScores);
            work.Kernels.SoftmaxBack(Shares(head), _places, byScores);
            MatMul.Multiply(Mix, Scale, byScores, Part(head, Key), 0, scratch[(Query * Size)..]);
            MatMul.Multiply(back, Scale, byScores, Part(head, Query), 0, scratch[(Key * Size)..]);
            MatMul.Multiply(back, 1, Shares(head), byMixed, 0, scratch[(Value * Size)..]);
            for (var part = 0; part < Parts; part++)
                Copy(scratch[(part * Size)..], _depth, byQkv[Start(head, part, Parts)..], Parts * shape.Width);
        }

        return byQkv;
    }

    // Heads are counted through all samples.
    private Span<float> Part(int head, int part) => _parts.Span.Slice(((head * Parts) + part) * Size, Size);

    private Span<float> Shares(int head) => _shares.Span.Slice(head * _places * _places, _places * _places);

    // In an array of shape (samples, T, parts, H, C/H).
    private int Start(int head, int part, int parts) =>
        (((head / shape.Heads * _places * parts) + part) * shape.Width) + (head % shape.Heads * _depth);

    // A head has a few vectors' worth of numbers at each place: a call for each would take longer than the copy.
    private void Copy(ReadOnlySpan<float> from, int fromRow, Span<float> to, int toRow)
    {
        const int Lanes = 8;
        var (depth, whole) = (_depth, _depth & -Lanes);
        for (var t = 0; t < _places; t++)
        {
            var source = from.Slice(t * fromRow, depth);
            var target = to.Slice(t * toRow, depth);
            for (var j = 0; j < whole; j += Lanes)
                Vector256.LoadUnsafe(in source[j]).StoreUnsafe(ref target[j]);
            for (var j = whole; j < depth; j++)
                target[j] = source[j];
        }
    }
}
