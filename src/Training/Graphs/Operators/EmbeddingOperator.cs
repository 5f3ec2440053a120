using System.Numerics.Tensors;
using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;
using TorchSharp;
using static TorchSharp.torch;
using Tensor = TorchSharp.torch.Tensor;

namespace Starling.Training.Graphs.Operators;

/// <summary>Looks up rows of a table. The inputs are the indices and the weight, of shape (rows, width).</summary>
/// <param name="padding">The row that gets no gradient, or null.</param>
internal sealed class EmbeddingOperator(int? padding) : Operator
{
    public static EmbeddingOperator Read(Attributes attributes) =>
        new(attributes.IsNull("padding") ? null : attributes.ReadInteger("padding", min: 0));

    /// <summary>Returns the row of a weight that an index selects.</summary>
    /// <exception cref="InputException">The weight has no such row.</exception>
    public static int FindRow(float index, Operand weight)
    {
        var rows = weight.Shape.Sizes[0];
        if (index >= 0 && index < rows)
            return (int)index;
        throw new InputException(
            $"model: the embedding {weight.Name} has rows for the indices 0 to {rows - 1}, but a sample has the index "
            + $"{index.ToString(CultureInfo.InvariantCulture)}; raise num_embeddings, or correct the data.");
    }

    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 2);
        var indices = GraphCheck.RequireData(inputs[0]);
        var weight = GraphCheck.RequireWeight(inputs[1]);
        GraphCheck.Require(indices.IsIndex, "its first input must hold indices");
        GraphCheck.Require(weight.Rank == 2, "its weight needs exactly two axes");
        GraphCheck.Require((padding ?? 0) < weight.Sizes[0], $"'padding' must be less than the weight's {weight.Sizes[0]} rows");
        return new([.. indices.Sizes, weight.Sizes[1]], indices.IsBatched);
    }

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var indices = lowering.Read(node.Input, ValueLayout.Plain);
        lowering.Add(new EmbeddingLayer(lowering.CreateResult(node, ValueLayout.Plain), indices, node.Inputs[1]!, padding));
    }

    public override Tensor ApplyTorch(Node node, TorchCall call)
    {
        // A wrong index on a GPU would end the process, so the host checks first.
        var indices = call.Input.reshape(-1);
        foreach (var index in indices.to(float32).cpu().contiguous().data<float>().ToArray())
            FindRow(index, node.Inputs[1]!);

        // The gradient of index_select is deterministic on a CPU, and that of index on a GPU.
        var weight = call.Inputs[1]!;
        var rows = indices.to(int64);
        var vectors = weight.device_type == DeviceType.CPU ? weight.index_select(0, rows) : weight.index(TensorIndex.Tensor(rows));
        if (padding is { } row)
            vectors = where(rows.eq(tensor((long)row, device: rows.device)).unsqueeze(1), vectors.detach(), vectors);
        return vectors.reshape(node.Shape.ToTorch(call.Samples));
    }
}

/// <summary>Copies a row of the weight for each index. The deltas of a row are summed in the order of the indices.</summary>
internal sealed class EmbeddingLayer(Value output, Value indices, Operand weight, int? padding) : GraphLayer(output, indices)
{
    private const int None = -1;

    private readonly int _width = weight.Shape.Sizes[1];

    // The uses of each row form a linked list of positions among the indices.
    private readonly Dictionary<int, int> _firstUses = [];
    private int[] _nextUses = [];

    public override void Forward(in Pass pass)
    {
        var table = weight.Read(pass);
        var rows = Input.Data;
        var vectors = Output.Data;
        for (var i = 0; i < rows.Length; i++)
            table.Slice(EmbeddingOperator.FindRow(rows[i], weight) * _width, _width).CopyTo(SelectRow(vectors, i));
    }

    // A row's deltas are summed first. Added to the model one by one, each would be rounded to the weight's magnitude.
    public override void Backward(in Pass pass)
    {
        var target = weight.FindTarget(pass);
        if (target.IsEmpty)
            return;
        if (pass.Beta == 0)
            target.Clear();
        LinkUses();
        var deltas = Output.Deltas;
        foreach (var (row, firstUse) in _firstUses)
        {
            if (row == padding)
                continue;
            var sum = SelectRow(deltas, firstUse);
            for (var use = _nextUses[firstUse]; use != None; use = _nextUses[use])
                TensorPrimitives.Add(sum, SelectRow(deltas, use), sum);
            pass.AddGradient(sum, SelectRow(target, row));
        }
    }

    private void LinkUses()
    {
        var rows = Input.Data;
        if (_nextUses.Length < rows.Length)
            _nextUses = new int[rows.Length];
        _firstUses.Clear();
        _firstUses.EnsureCapacity(Math.Min(rows.Length, weight.Shape.Sizes[0]));
        for (var i = rows.Length - 1; i >= 0; i--)
        {
            var row = (int)rows[i];
            _nextUses[i] = _firstUses.TryGetValue(row, out var next) ? next : None;
            _firstUses[row] = i;
        }
    }

    private Span<float> SelectRow(Span<float> values, int row) => values.Slice(row * _width, _width);
}
