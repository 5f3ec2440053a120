namespace Starling.Algorithms.Parts;

/// <summary>Some tensors of a vector with all of them, as a vector of their own.</summary>
internal sealed class Part
{
    // Neighbours are one piece: where it lies among all tensors, where in the part, and how long it is.
    private readonly List<(int InAll, int InPart, int Length)> _pieces = [];

    /// <summary>Makes a part.</summary>
    /// <param name="tensors">Its tensors with their places among all, ascending; there may be none.</param>
    public Part(IEnumerable<TensorSlot> tensors)
    {
        foreach (var tensor in tensors)
        {
            if (_pieces is [.., var last] && last.InAll + last.Length == tensor.Offset)
                _pieces[^1] = (last.InAll, last.InPart, last.Length + tensor.Length);
            else
                _pieces.Add((tensor.Offset, Dim, tensor.Length));
            Layout.Add(tensor.Name, [.. tensor.Shape]);
        }
    }

    /// <summary>The tensors with their places in the part.</summary>
    public ParameterLayout Layout { get; } = new();

    /// <summary>Number of its parameters.</summary>
    public int Dim => Layout.Dim;

    /// <summary>A tensor with its place in the part; null where it belongs to another.</summary>
    public TensorSlot? Find(TensorSlot tensor) => Layout.Slots.FirstOrDefault(slot => slot.Name == tensor.Name);

    /// <summary>A copy of its numbers.</summary>
    public Vector Extract(Vector all)
    {
        var part = new Vector(all.Storage.Allocate(Dim));
        Take(all, part);
        return part;
    }

    /// <summary>part ← its numbers in all.</summary>
    public void Take(Vector all, Vector part)
    {
        foreach (var (inAll, inPart, length) in _pieces)
            Copy(all, inAll, part, inPart, length);
    }

    /// <summary>Its numbers in all ← part.</summary>
    public void Put(Vector part, Vector all)
    {
        foreach (var (inAll, inPart, length) in _pieces)
            Copy(part, inPart, all, inAll, length);
    }

    /// <summary>Its numbers in all ← its numbers in start, which has all tensors, too.</summary>
    public void Restore(Vector start, Vector all)
    {
        foreach (var (inAll, _, length) in _pieces)
            Copy(start, inAll, all, inAll, length);
    }

    private static void Copy(Vector from, int fromOffset, Vector to, int toOffset, int length)
    {
        var (source, target) = (from.Storage.Slice(fromOffset, length), to.Storage.Slice(toOffset, length));
        target.Copy(source);
        source.Recycle();
        target.Recycle();
    }
}
