namespace Starling.Algorithms.Parts;

/// <summary>
/// Computes LoRA adapters for vectors on a device, with results that are bit-identical to those in host memory. Merging needs no copy.
/// The gradients of the factors are computed on the host, because a device cannot sum in the same order efficiently. That takes one copy in
/// each direction, of only the tensors involved.
/// </summary>
internal sealed class DeviceAdapters
{
    private readonly PartLayout _layout;

    // The adapted weights followed by all factors, and the adapters with their offsets in that part.
    private readonly Part _involved;
    private readonly Adapter[] _packed;

    public DeviceAdapters(PartLayout layout)
    {
        (_layout, _involved) = (layout, new(layout.Adapters.Select(adapter => adapter.W).Concat(layout.Factors)));
        var slots = _involved.Layout.Slots.ToDictionary(slot => slot.Name);
        _packed = [.. layout.Adapters.Select(one => one with { W = slots[one.W.Name], A = slots[one.A.Name], B = slots[one.B.Name] })];
    }

    /// <inheritdoc cref="ModelParts.Merge"/>
    public void Merge(Vector all, Vector whole)
    {
        using var scope = new VectorScope();
        whole.Set(all.Slice(0, _layout.Model.Dim));
        foreach (var adapter in _layout.Adapters)
            ((IMatrixStorage)Of(whole, adapter.W)).AddProduct(adapter.Scale, Of(all, adapter.B), Of(all, adapter.A), adapter.Rank);

        static VectorStorage Of(Vector vector, TensorSlot tensor) => vector.Slice(tensor.Offset, tensor.Length).Storage;
    }

    /// <inheritdoc cref="ModelParts.Pull"/>
    public void Pull(Vector all, Vector gradient)
    {
        using var scope = new VectorScope();
        var (start, length) = (_layout.Model.Dim, _layout.Dim - _layout.Model.Dim);

        // The factors travel in the place that their gradients will take.
        var factors = gradient.Slice(start, length);
        factors.Set(all.Slice(start, length));
        var numbers = _involved.Extract(gradient).ToArray();
        float[] result = [.. numbers];
        foreach (var adapter in _packed)
            adapter.Pull(numbers, result);
        factors.Storage.CopyFromHost(result.AsSpan(^length));
    }
}
