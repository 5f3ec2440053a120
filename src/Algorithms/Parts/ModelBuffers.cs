namespace Starling.Algorithms.Parts;

/// <summary>A buffer of a module that training changes, such as the running mean of a BatchNorm layer.</summary>
/// <param name="Name">Its name in PyTorch.</param>
/// <param name="IsCounter">Whether it holds integers.</param>
/// <param name="IsSaved">Whether it is in the module's state dict.</param>
internal sealed record ChangingBuffer(string Name, bool IsCounter, bool IsSaved);

/// <summary>
/// The buffers s of a module, and how an experiment treats them. They are the last b numbers of the whole model. A network returns their
/// values after its forward pass in the last b places of the gradient.
/// </summary>
internal sealed class ModelBuffers
{
    private readonly int _offset;

    /// <param name="model">The parameters, followed by the buffers.</param>
    /// <param name="buffers">The buffers, in order.</param>
    /// <param name="section">The section <c>model.buffers</c>.</param>
    /// <param name="personal">The personal parameters.</param>
    public ModelBuffers(ParameterLayout model, IReadOnlyList<ChangingBuffer> buffers, OptionValues section, Part personal)
    {
        var (kind, slots) = (section.Text("kind"), model.Slots.TakeLast(buffers.Count).ToArray());
        (Count, _offset, Dim) = (buffers.Count, slots[0].Offset, model.Dim - slots[0].Offset);
        LastMovingRound = kind == "frozen" ? 0 : section.IntegerOrNull("freeze_after") ?? int.MaxValue;

        var layers = model.Slots.SkipLast(Count).ToLookup(slot => slot.Layer);
        var roles = slots.Zip(buffers).ToLookup(pair => kind == "averaged" && IsPersonal(layers[pair.First.Layer]) ? "personal" : kind);
        (Averaged, Personal) = (new(roles["averaged"], _offset), new(roles["personal"], _offset));

        bool IsPersonal(IEnumerable<TensorSlot> layer) => layer.Any() && layer.All(tensor => personal.Find(tensor) is not null);
    }

    /// <summary>The key <c>model.buffers</c>.</summary>
    public static Option Key { get; } = new(
        "buffers", OptionKind.Section, "What happens to the buffers that training changes, such as BatchNorm statistics.")
    {
        Nullable = true,
        IsLater = true,
        DefaultText = "{ kind: averaged }",
        Section = new(
        [
            Option.Choice(
                "kind", "averaged", "Whether buffers are averaged, stay with each client (SiloBN), or keep their initial values.",
                "averaged", "personal", "frozen"),
            Option.Count("freeze_after", null, "The last round in which buffers change (FixBN).") with
            {
                Required = false, DefaultText = "never",
            },
        ]),
    };

    /// <summary>The section if the experiment file has none.</summary>
    public static OptionValues DefaultSection { get; } = new([("kind", "averaged"), ("freeze_after", null)]);

    /// <summary>The number of tensors.</summary>
    public int Count { get; }

    /// <summary>The number of values b.</summary>
    public int Dim { get; }

    /// <summary>The buffers that are appended to every message.</summary>
    public BufferGroup Averaged { get; }

    /// <summary>The buffers that stay with their client.</summary>
    public BufferGroup Personal { get; }

    /// <summary>The last round in which buffers change; 0 if they never do.</summary>
    public int LastMovingRound { get; }

    /// <summary>Whether the server weights each client's buffers by its number of samples.</summary>
    public bool WeighsBySamples { get; init; }

    /// <summary>The number of clients C that train at once under an asynchronous schedule; otherwise 1.</summary>
    public int Concurrency { get; init; } = 1;

    /// <summary>Whether the module has BatchNorm, which cannot compute statistics of a single sample.</summary>
    public bool HasBatchNorm { get; init; }

    public bool AreFrozenIn(int round) => round > LastMovingRound;

    /// <summary>Returns the place of s in a whole model or its gradient. The caller recycles it.</summary>
    public VectorStorage SliceOf(Vector model) => model.Storage.Slice(_offset, Dim);

    /// <summary>Returns a copy of s, shape (b), from a whole model or its gradient.</summary>
    public float[] Read(Vector model)
    {
        var s = new float[Dim];
        var slice = model.Storage.Slice(_offset, Dim);
        slice.CopyToHost(s);
        slice.Recycle();
        return s;
    }

    /// <summary>Sets the buffers of a whole model to s, shape (b).</summary>
    public void Write(ReadOnlySpan<float> s, Vector model)
    {
        var slice = model.Storage.Slice(_offset, Dim);
        slice.CopyFromHost(s);
        slice.Recycle();
    }
}
