namespace Starling.Python.Algorithms;

/// <summary>Converts between the tensors of a Python algorithm and a record that the codec can write.</summary>
/// <param name="Create">Creates the record from the compressible first tensor, if the form has one, and the others.</param>
/// <param name="Open">The inverse of <paramref name="Create"/>.</param>
internal sealed record RecordForm<T>(Func<Packet?, Vector[], T> Create, Func<T, (Packet? First, Vector[] Others)> Open)
{
    /// <summary>Returns all tensors of a record whose packet, if any, has been opened.</summary>
    public Vector[] ListTensors(T record)
    {
        var (first, others) = Open(record);
        return first is null ? others : [first.Value, .. others];
    }
}

/// <summary>Converts between sums and the record in which the engine adds them.</summary>
internal sealed record SumForm<T>(Func<TensorSums, T> Create, Func<T, TensorSums> Open);

/// <summary>
/// Chooses the smallest record for some tensors. Vectors of the model's shape need no header, so their messages have the sizes of the
/// built-in algorithms'. Stored runs depend on this choice.
/// </summary>
internal static class RecordForms
{
    /// <summary>Returns the <see cref="RecordForm{T}"/> of a state.</summary>
    public static object ChooseState(DeclaredTensors tensors, string[] names) => names.All(tensors.HasModelShape)
        ? new RecordForm<Kept>((_, all) => new(all), state => (null, state.Vectors))
        : CreateUncompressed();

    /// <summary>Returns the <see cref="RecordForm{T}"/> of a message.</summary>
    /// <param name="varies">Whether each round sends only some of the tensors.</param>
    public static object ChooseMessage(DeclaredTensors tensors, string[] names, bool hasPacket, bool isUpdate, bool varies)
    {
        if (!hasPacket)
            return CreateUncompressed();
        if (varies)
            return new RecordForm<SomeTensors>((first, others) => new(new(others), first), sent => (sent.First, sent.Others.Items));
        if (!names.All(tensors.HasModelShape))
            return new RecordForm<PacketWithTensors>((first, others) => new(new(others), first!), sent => (sent.First, sent.Others.Items));
        return names.Length switch
        {
            1 when isUpdate => new RecordForm<DeltaMessage>((first, _) => new(first!), sent => (sent.Delta, [])),
            1 => new RecordForm<ModelMessage>((first, _) => new(first!), sent => (sent.X, [])),
            2 => new RecordForm<Pair>((first, others) => new(others[0], first!), sent => (sent.First, [sent.Other])),
            _ => new RecordForm<Several>((first, others) => new(others, first!), sent => (sent.First, sent.Others)),
        };
    }

    /// <summary>Returns the <see cref="SumForm{T}"/> of the updates.</summary>
    public static object ChooseSum(DeclaredTensors tensors, AlgorithmSignature signature) =>
        signature is { Each: [], HasSends: false } && signature.Up.All(tensors.HasModelShape)
            ? new SumForm<Sums>(sum => new(sum.Tensors.Items, sum.Weight), sum => new(new(sum.Vectors), sum.Weight, null))
            : new SumForm<TensorSums>(sum => sum, sum => sum);

    private static RecordForm<AnyTensors> CreateUncompressed() => new((_, all) => new(new(all)), record => (null, record.Tensors.Items));
}

/// <summary>Vectors that the server or a client keeps.</summary>
internal sealed record Kept(Vector[] Vectors);

/// <summary>Sums of what clients sent, and of their weights.</summary>
internal sealed record Sums(Vector[] Vectors, double Weight);

/// <summary>A message of two vectors: 8d bytes, or less where the first one is compressed.</summary>
internal sealed record Pair(Vector Other, Packet First);

/// <summary>A message of more vectors, with their number before them.</summary>
internal sealed record Several(Vector[] Others, Packet First);

/// <summary>A state or an uncompressed message with tensors of any shapes.</summary>
internal sealed record AnyTensors(TensorList Tensors);

/// <summary>A message with a compressible vector and tensors of any shapes.</summary>
internal sealed record PacketWithTensors(TensorList Others, Packet First);

/// <summary>The same for the tensors of one round, which need not include the compressible vector.</summary>
internal sealed record SomeTensors(TensorList Others, Packet? First);

/// <summary>Weighted sums of any shapes, the sum of the weights, and the updates that the server gets individually.</summary>
internal sealed record TensorSums(TensorList Tensors, double Weight, GatheredTensors? Rows);
