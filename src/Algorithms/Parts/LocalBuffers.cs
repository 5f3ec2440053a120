namespace Starling.Algorithms.Parts;

/// <summary>
/// A client's buffers s during one call. The first gradient of the call and the first of each local step leave s as their forward pass made
/// it. All other gradients, such as SAM's second one, leave s alone.
/// </summary>
/// <param name="layout">The module's buffers.</param>
/// <param name="model">A whole model with the values that s starts from.</param>
/// <param name="round">Round, 1-based.</param>
internal sealed class LocalBuffers(ModelBuffers layout, Vector model, int round)
{
    private float[]? _first;

    public ModelBuffers Layout => layout;

    /// <summary>s, shape (b).</summary>
    public float[] Values { get; } = layout.Read(model);

    /// <summary>s before the first gradient.</summary>
    public float[] First => _first ?? Values;

    /// <summary>Whether s stays as it is, and its layers compute in evaluation mode.</summary>
    public bool AreFrozen { get; } = layout.AreFrozenIn(round);

    /// <summary>Whether the next gradient moves s.</summary>
    public bool MovesNext { get; set; } = true;

    /// <summary>Whether every gradient is a step of its own, as in fine-tuning.</summary>
    public bool MovesAlways { get; init; }

    /// <summary>Sets the averaged buffers to those of a message.</summary>
    /// <exception cref="CodecException">They are not valid.</exception>
    public void Receive(float[] averaged)
    {
        layout.Averaged.Check(averaged);
        layout.Averaged.Put(averaged, Values);
    }

    /// <summary>Takes s from a gradient of the whole model, if that gradient moves it.</summary>
    public void Follow(Vector gradient)
    {
        if (MovesNext && !AreFrozen)
        {
            _first ??= [.. Values];
            layout.Read(gradient).CopyTo(Values, 0);
        }

        MovesNext = MovesAlways;
    }

    /// <summary>Returns the present values of a group.</summary>
    /// <exception cref="DivergedException">One of them is not finite.</exception>
    public float[] Result(BufferGroup group, LocalContext ctx) => group.Extract(Values) is var values && values.All(float.IsFinite)
        ? values
        : throw new DivergedException("buffer state", ctx.Client, ctx.Round, ctx.Steps);
}
