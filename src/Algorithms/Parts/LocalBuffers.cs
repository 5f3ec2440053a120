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
    private readonly float[] _values = layout.Read(model);
    private float[]? _first;

    // With vectors on a device, s stays there from step to step. If it is set, it is newer than _values or equal to them.
    private VectorStorage? _onDevice;

    public ModelBuffers Layout => layout;

    /// <summary>s in host memory, shape (b). The caller may change it until the next gradient.</summary>
    public float[] Values
    {
        get
        {
            _onDevice?.CopyToHost(_values);
            _onDevice?.Recycle();
            _onDevice = null;
            return _values;
        }
    }

    /// <summary>s before the first gradient.</summary>
    public float[] First => _first ?? _values;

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

    /// <summary>Sets the buffers of a whole model to s.</summary>
    public void WriteTo(Vector whole)
    {
        if (whole.Storage is FlatStorage)
        {
            layout.Write(Values, whole);
            return;
        }

        if (_onDevice is null)
        {
            _onDevice = whole.Storage.Allocate(layout.Dim);
            _onDevice.CopyFromHost(_values);
        }

        var place = layout.SliceOf(whole);
        place.Copy(_onDevice);
        place.Recycle();
    }

    /// <summary>Takes s from a gradient of the whole model, if that gradient moves it.</summary>
    public void Follow(Vector gradient)
    {
        if (MovesNext && !AreFrozen)
        {
            _first ??= [.. _values];
            var moved = layout.SliceOf(gradient);
            if (_onDevice is null)
                moved.CopyToHost(_values);
            else
                _onDevice.Copy(moved);
            moved.Recycle();
        }

        MovesNext = MovesAlways;
    }

    /// <summary>Returns the present values of a group.</summary>
    /// <exception cref="DivergedException">One of them is not finite.</exception>
    public float[] Result(BufferGroup group, LocalContext ctx) => group.Extract(Values) is var values && values.All(float.IsFinite)
        ? values
        : throw new DivergedException("buffer state", ctx.Client, ctx.Round, ctx.KnownStep);
}
