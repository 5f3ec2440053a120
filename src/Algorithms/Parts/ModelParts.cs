namespace Starling.Algorithms.Parts;

/// <summary>A model of which algorithms see the shared part alone: what makes whole models of it.</summary>
/// <param name="Layout">Which tensors are what.</param>
/// <param name="Start">All tensors as they begin, and as frozen ones stay.</param>
internal sealed record ModelParts(PartLayout Layout, Vector Start)
{
    private readonly Lazy<DeviceAdapters> _onDevice = new(() => new(Layout));

    /// <summary>Steps of the personal part alone, before the algorithm's; 0: both parts move together.</summary>
    public int PersonalSteps { get; init; }

    /// <summary>
    /// Whether the packet that clients receive is x, at which they make these steps; else it is where the algorithm takes its first
    /// gradient.
    /// </summary>
    public bool ReceivesModel { get; init; }

    public bool HasPersonal => Layout.Personal.Dim > 0;

    public bool HasAdapters => Layout.Adapters.Count > 0;

    /// <summary>v as it begins, shape (p); never changed.</summary>
    public float[] FirstPersonal { get; } = Layout.Personal.Extract(Start).ToArray();

    /// <summary>All tensors.</summary>
    /// <param name="x">The shared part, shape (d_s).</param>
    /// <param name="v">The personal part, shape (p); null: as it begins.</param>
    public Vector All(Vector x, float[]? v = null)
    {
        var all = Start.Clone();
        using var scope = new VectorScope();
        // The mean of nodes is in host memory, wherever their models are.
        Layout.Shared.Put(x.Storage.GetType() == Start.Storage.GetType() ? x : Placed(x.ToArray()), all);
        if (v is not null)
            Layout.Personal.Put(Placed(v), all);
        return all;
    }

    /// <summary>The whole model, adapters multiplied out, shape (d).</summary>
    /// <inheritdoc cref="All"/>
    public Vector Whole(Vector x, float[]? v = null)
    {
        if (!HasAdapters)
            return All(x, v);
        var whole = Room(Layout.Model.Dim);
        using var scope = new VectorScope();
        Merge(All(x, v), whole);
        return whole;
    }

    /// <summary>whole ← the model's tensors of all, each weight with its adapter.</summary>
    public void Merge(Vector all, Vector whole)
    {
        if (whole.Storage is IMatrixStorage)
        {
            _onDevice.Value.Merge(all, whole);
            return;
        }

        OnHost(all, whole, (numbers, into) =>
        {
            numbers[..into.Length].CopyTo(into);
            foreach (var adapter in Layout.Adapters)
                adapter.Merge(numbers, into);
        });
    }

    /// <summary>Completes a gradient of all tensors, of which the model's are known, by those of the adapters.</summary>
    public void Pull(Vector all, Vector gradient)
    {
        if (gradient.Storage is IMatrixStorage)
        {
            _onDevice.Value.Pull(all, gradient);
            return;
        }

        OnHost(all, gradient, (numbers, into) =>
        {
            foreach (var adapter in Layout.Adapters)
                adapter.Pull(numbers, into);
        });
    }

    /// <summary>A vector of undefined content where the model's are.</summary>
    public Vector Room(int length) => new(Start.Storage.Allocate(length));

    /// <summary>Numbers as a vector where the model's are.</summary>
    public Vector Placed(ReadOnlySpan<float> numbers)
    {
        var vector = Room(numbers.Length);
        vector.Storage.CopyFromHost(numbers);
        return vector;
    }

    private static void OnHost(Vector read, Vector changed, Action<ReadOnlySpan<float>, Span<float>> work)
    {
        if (changed.Storage is FlatStorage)
        {
            work(read.Values, changed.Writable);
            return;
        }

        var numbers = changed.ToArray();
        work(read.ToArray(), numbers);
        changed.Storage.CopyFromHost(numbers);
    }
}
