namespace Starling.Algorithms.Runtime;

/// <summary>
/// A named part of a client's or node's state that the runtime keeps beside the algorithm's own state. The slot describes the value, and
/// the client state holds it. To add a slot, derive from this class and list it in <see cref="ClientSlots"/>.
/// </summary>
/// <param name="name">The name in the state layout, which checkpoints store.</param>
/// <param name="type">The type of the value: anything that a field of a state can have.</param>
/// <param name="initial">The value before the client first participates. If it is null, the value is encoded as optional.</param>
internal abstract class ClientSlot(string name, Type type, object? initial)
{
    public object? Initial => initial;

    public FieldCodec Codec { get; } = initial is null ? new OptionalCodec(FieldCodecs.For(type)) : FieldCodecs.For(type);

    /// <summary>Returns the layout of a state that is followed by this slot.</summary>
    public string Extend(string layout) => $"Kept{name}({layout} State, {StateLayout.Describe(type)} {name})";

    /// <summary>Makes the value available to a call of the algorithm. The value must not be modified.</summary>
    public abstract void Load(object? value, LocalContext ctx);

    /// <summary>Returns the value after the call.</summary>
    public abstract object? Save(LocalContext ctx);

    /// <summary>Returns the client's entries for state.npz.</summary>
    public virtual IEnumerable<StateValue> Report(object? value) => [];
}

/// <summary>The slots that an experiment uses. Their values are encoded after the algorithm's state; unused slots take no bytes.</summary>
internal sealed class ClientSlots
{
    private readonly ClientSlot[] _slots;

    /// <param name="settings">The experiment.</param>
    /// <param name="keepsOptimizer">Whether the runtime keeps the state of the local solver.</param>
    /// <param name="isNode">Whether the state is that of a node, which also keeps the averaged buffers.</param>
    public ClientSlots(RuntimeSettings settings, bool keepsOptimizer, bool isNode)
    {
        var (parts, buffers) = (settings.Problem.Parts, settings.Problem.Parts?.Layout.Buffers);

        // The order is part of the stored format: append new slots.
        ClientSlot?[] slots =
        [
            keepsOptimizer ? new OptimizerSlot() : null,
            parts is { HasPersonal: true } ? new PersonalSlot(parts) : null,
            buffers?.Personal.Dim > 0 ? new BufferSlot("PersonalBuffers", buffers.Personal, parts!) : null,
            isNode && buffers?.Averaged.Dim > 0 ? new BufferSlot("AveragedBuffers", buffers.Averaged, parts!) : null,
            parts is { HasPersonal: true } && settings.Local.Optimizer?["keep_state"] is true ? new PersonalOptimizerSlot() : null,
            settings.Up.Compressor is IStatefulCompressor { HasState: true } ? new CompressorSlot() : null,
        ];
        _slots = [.. slots.OfType<ClientSlot>()];
        Initial = Array.ConvertAll(_slots, slot => slot.Initial);
        Codec = new RecordCodec(Array.ConvertAll(_slots, slot => slot.Codec));
    }

    public bool IsEmpty => _slots.Length == 0;

    /// <summary>The values before a client first participates, one per slot. They are shared by all clients.</summary>
    public object?[] Initial { get; }

    /// <summary>The codec of an array of values.</summary>
    public FieldCodec Codec { get; }

    /// <summary>Estimates the bytes of the values after a round, including an optimiser's state that the algorithm keeps itself.</summary>
    public long EstimateBytes(RuntimeSettings settings)
    {
        var vectors = settings.Local.KeepsState ? 1 : 0;
        if (settings.Local.Optimizer is { } section && section["keep_state"] is true)
            vectors = new Optimizer(section, settings.Problem.Layout).CountStateVectors();
        var parameters = (long)settings.Problem.X0.Length + (settings.Problem.Parts?.Layout.Personal.Dim ?? 0);
        return sizeof(float) * (Initial.OfType<float[]>().Sum(values => values.LongLength) + (vectors * parameters));
    }

    /// <summary>Returns the layout of the algorithm's state together with the slots.</summary>
    public string Extend(string layout) => _slots.Aggregate(layout, (inner, slot) => slot.Extend(inner));

    /// <summary>Returns what the slots hold of the model: personal parameters, personal buffers, and a node's averaged buffers.</summary>
    public float[] ModelValues(object?[] values) =>
        [.. values.Where((_, i) => _slots[i] is PersonalSlot or BufferSlot).SelectMany(value => (float[])value!)];

    /// <summary>Makes the values, and the buffers that the server has sent if there are any, available to a call.</summary>
    public void Load(object?[] values, LocalContext ctx, IHasBuffers? received = null)
    {
        for (var i = 0; i < _slots.Length; i++)
            _slots[i].Load(values[i], ctx);
        if (received is not null)
            ctx.Buffers!.Receive(received.Buffers);
    }

    public object?[] Save(object?[] values, LocalContext ctx)
    {
        var next = IsEmpty ? values : new object?[_slots.Length];
        for (var i = 0; i < _slots.Length; i++)
            next[i] = _slots[i].Save(ctx);
        return next;
    }

    /// <summary>Returns the entries for state.npz. Entries with the same name are joined.</summary>
    public IEnumerable<StateValue> Report(object?[] values) => _slots.SelectMany((slot, i) => slot.Report(values[i]))
        .GroupBy(value => value.Name, (_, same) => same.First() with { Numbers = [.. same.SelectMany(value => value.Numbers)] });
}

/// <summary>The state of the local solver: the optimiser's with <c>local.optimizer.keep_state</c>, or DiceSGD's error feedback.</summary>
internal sealed class OptimizerSlot() : ClientSlot("Optimizer", typeof(OptimizerState), null)
{
    public override void Load(object? value, LocalContext ctx) => ctx.Optimizer = (OptimizerState?)value;

    public override object? Save(LocalContext ctx) => ctx.Optimizer;
}

/// <summary>The personal part v_i of the model, shape (p). It is an array, because every vector in a state has the length of x.</summary>
internal sealed class PersonalSlot(ModelParts parts) : ClientSlot("Personal", typeof(float[]), parts.FirstPersonal)
{
    public override void Load(object? value, LocalContext ctx) => ctx.Personal = new(parts, (float[])value!, ctx);

    public override object? Save(LocalContext ctx) => ctx.Personal!.Result();

    public override IEnumerable<StateValue> Report(object? value) => [StateValue.Of("personal", Vector.Of((float[])value!))];
}

/// <summary>The state of the personal part's optimiser, with <c>local.optimizer.keep_state</c>.</summary>
internal sealed class PersonalOptimizerSlot() : ClientSlot("PersonalOptimizer", typeof(PersonalOptimizerState), null)
{
    public override void Load(object? value, LocalContext ctx)
    {
        if (value is PersonalOptimizerState kept)
            ctx.Personal!.Optimizer!.LoadState(kept);
    }

    public override object? Save(LocalContext ctx) => ctx.Personal!.Optimizer!.SaveState();
}

/// <summary>The state of <c>compression.up</c>, such as the warm start of a low-rank compressor.</summary>
internal sealed class CompressorSlot() : ClientSlot("Compressor", typeof(int[]), null)
{
    public override void Load(object? value, LocalContext ctx) => ctx.CompressorState.Value = (int[]?)value;

    public override object? Save(LocalContext ctx) => ctx.CompressorState.Value;
}

/// <summary>A group of the module's buffers.</summary>
internal sealed class BufferSlot(string name, BufferGroup group, ModelParts parts)
    : ClientSlot(name, typeof(float[]), group.Extract(parts.Layout.Buffers!.Read(parts.Start)))
{
    public override void Load(object? value, LocalContext ctx) => group.Put((float[])value!, ctx.Buffers!.Values);

    public override object? Save(LocalContext ctx) => ctx.Buffers!.Result(group, ctx);

    public override IEnumerable<StateValue> Report(object? value) => [StateValue.Of("personal", Vector.Of((float[])value!))];
}

/// <summary>Marks a decentralised algorithm that stores the optimiser state in its own node state, and so needs no slot for it.</summary>
internal interface IKeepsOptimizer;
