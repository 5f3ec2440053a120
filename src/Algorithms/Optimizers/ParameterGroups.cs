namespace Starling.Algorithms.Optimizers;

/// <summary>The key <c>local.groups</c> for one vector: a weight decay and a factor on the learning rate for each of its tensors.</summary>
internal sealed class ParameterGroups
{
    private readonly Segment[] _segments;

    private ParameterGroups(IEnumerable<Segment> segments) => _segments = [.. segments];

    public static Option Key { get; } = new(
        "groups", OptionKind.Sections,
        "Parameter groups with their own weight decay or learning rate. A tensor belongs to the first group that names it.")
    {
        Nullable = true,
        IsLater = true,
        Section = new(
        [
            new("on", OptionKind.Tensors, "The tensors of the group.") { Required = true, Min = 1, Example = "\"*.bias\"" },
            Option.NonNegative("weight_decay", null, "Their weight decay.") with
            {
                Required = false,
                DefaultText = "that of the other tensors",
            },
            Option.NonNegative("rate_factor", 1, "Factor on their learning rate."),
        ]),
    };

    public bool HasDecay => _segments.Any(segment => segment.WeightDecay != 0);

    /// <summary>Creates the groups for the tensors of a vector.</summary>
    /// <param name="layout">The tensors.</param>
    /// <param name="groups">The group of each tensor that has one, by name.</param>
    /// <param name="weightDecay">The weight decay of tensors whose group does not set one.</param>
    public static ParameterGroups Create(ParameterLayout layout, IReadOnlyDictionary<string, OptionValues> groups, double weightDecay) =>
        new(from tensor in layout.Slots
            let values = groups.GetValueOrDefault(tensor.Name, OptionValues.None)
            select new Segment(tensor, values.NumberOrNull("weight_decay") ?? weightDecay, values.NumberOrNull("rate_factor") ?? 1));

    /// <summary>Returns the groups with every weight decay divided by a number.</summary>
    public ParameterGroups DivideDecay(double divisor) =>
        new(_segments.Select(segment => segment with { WeightDecay = segment.WeightDecay / divisor }));

    /// <summary>g ← g + λx, with each tensor's weight decay λ. Both have shape (d).</summary>
    public void AddDecay(Vector g, Vector x)
    {
        using var scope = new VectorScope();
        foreach (var segment in _segments.Where(segment => segment.WeightDecay != 0))
            segment.Slice(g).Add(segment.WeightDecay, segment.Slice(x));
    }

    /// <summary>x ← x − rηu, with each tensor's rate factor r. Both have shape (d).</summary>
    public void TakeStep(Vector x, double rate, Vector u)
    {
        using var scope = new VectorScope();
        foreach (var segment in _segments)
            segment.Slice(x).Add(-rate * segment.RateFactor, segment.Slice(u));
    }

    private sealed record Segment(TensorSlot Tensor, double WeightDecay, double RateFactor)
    {
        public Vector Slice(Vector whole) => whole.Slice(Tensor.Offset, Tensor.Length);
    }
}
