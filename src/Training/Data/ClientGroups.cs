namespace Starling.Training.Data;

/// <summary>Key <c>data.groups</c>: clients join the groups in turn, and each group's samples are transformed in their own way.</summary>
/// <param name="Count">Number of groups G.</param>
/// <param name="Rotates">Whether images are rotated. If not, labels are shifted.</param>
/// <param name="FromRound">The first round with the transformed samples, 1-based.</param>
internal sealed record ClientGroups(int Count, bool Rotates, int FromRound)
{
    private const string Shared =
        "several clients hold the same sample, which can belong to only one group; use a disjoint data.partition, such as iid";

    public static Option Key { get; } = new(
        "groups", OptionKind.Section, "Clustered data and concept drift: each client belongs to a group, which changes its samples.")
    {
        Traits = [Trait.ContinuousFeatures.Needed, Trait.ClientData.Needed],
        Validate = Validate,
        Nullable = true,
        IsLater = true,
        Section = new(
        [
            Option.Count("count", null, "Number of groups G: 2 or 4 for rotation, and at most the number of classes for labels.", min: 2),
            new(
                "by", OptionKind.Word,
                "Group g rotates its images by 4g/G quarter turns counter-clockwise (rotation), or adds g to its labels, modulo the "
                + "number of classes (labels).")
            {
                Required = true, Words = ["rotation", "labels"],
            },
            Option.Count("from_round", 1, "The first round with the changed samples. Earlier rounds use the original ones."),
        ]),
    };

    public static ClientGroups From(OptionValues section) =>
        new(section.Integer("count"), section.Text("by") == "rotation", section.Integer("from_round"));

    /// <summary>Each client's position in the order of assignment, shape (N), or null if it is the client's index.</summary>
    public int[]? Positions { get; init; }

    public int GroupOf(int client) => (Positions?[client] ?? client) % Count;

    /// <summary>Transforms all samples. A client's own follow its group, and sample j of a common test set is in group j mod G.</summary>
    /// <exception cref="InputException">The samples or their partition do not allow it.</exception>
    public FederatedData Apply(FederatedData data)
    {
        Check(data);
        var tests = data.ClientTests is { } own ? own with { Samples = Transform(own.Samples, own.Partition, isTest: true) } : null;
        var train = Transform(data.Train, data.Partition);
        return data with
        {
            Train = train,
            Findings = [.. data.Findings, .. RunFinding.CreateNotes(DescribeLostClasses(data.Train, train))],
            Test = data.Test is null ? null
                : data.Test == data.ClientTests?.Samples ? tests!.Samples
                : Transform(data.Test, [.. Enumerable.Range(0, data.Test.Count).Select(sample => sample % Count)]),
            ClientTests = tests,
            Upper = data.Upper is { } upper ? upper with { Samples = Transform(upper.Samples, upper.Partition) } : null,
        };
    }

    private static void Validate(Validation v)
    {
        var by = v.Get<string>("data.groups.by");
        if (by == "rotation" && v.Integer("data.groups.count") is { } count and not (2 or 4))
            v.Reject("data.groups.count", $"{count} groups cannot be rotated by whole quarter turns; use 2 or 4");
        if (by == "labels")
            v.Declare(Trait.ClassLabels.Needed.At("data.groups.by").By("labels").WithRemedy("use rotation"));
        if (v.Lists(Trait.SharedSamples, ClaimKind.Provides))
            v.Reject("data.groups", Shared);
    }

    private static IEnumerable<string> DescribeLostClasses(Dataset before, Dataset after)
    {
        var lost = string.Join(", ", before.Labels.ToArray().Except(after.Labels.ToArray()).Order());
        if (lost != "")
            yield return $"data.groups: after the labels are shifted, no training sample has class {lost}; use more clients per class";
    }

    private void Check(FederatedData data)
    {
        var (image, classes) = (data.Train.Image, data.Train.Classes);
        var fault = this switch
        {
            _ when data.IsText => "data.groups: the samples are text, which cannot be rotated or relabelled; remove this key",
            { Rotates: true } when image is null =>
                "data.groups.by: rotation needs images; specify their shape, as in data.image: [1, 28, 28], or use labels",
            { Rotates: true } when image is { Height: var height, Width: var width } && height != width =>
                $"data.groups.by: rotation needs square images, but these have {height}x{width} pixels; use labels",
            { Rotates: false } when classes < 2 => "data.groups.by: labels needs at least 2 classes; use rotation",
            { Rotates: false } when Count > classes =>
                $"data.groups.count: {classes} classes allow only {classes} different shifts; use an integer from 2 to {classes}",
            _ => null,
        };
        if (fault is not null)
            throw new InputException($"{fault}.");
    }

    private Dataset Transform(Dataset samples, ClientPartition partition, bool isTest = false)
    {
        // Test samples without a client are spread over all groups. Training samples without one keep their stored hash.
        int[] groups = [.. Enumerable.Range(0, samples.Count).Select(sample => isTest ? sample % Count : 0)];
        var isHeld = new bool[samples.Count];
        for (var client = 0; client < partition.Clients; client++)
        {
            foreach (var sample in partition.Samples(client).Span)
            {
                if (isHeld[sample])
                    throw new InputException($"data.groups: {Shared}.");
                (groups[sample], isHeld[sample]) = (GroupOf(client), true);
            }
        }

        return Transform(samples, groups);
    }

    private Dataset Transform(Dataset samples, int[] groups) => Rotates
        ? samples.Rotated(Array.ConvertAll(groups, g => (byte)(4 * g / Count)))
        : samples.WithLabels([.. samples.Labels.ToArray().Zip(groups, (y, g) => (y + g) % samples.Classes)]);
}
