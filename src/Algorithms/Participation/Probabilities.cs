namespace Starling.Algorithms.Participation;

/// <summary>
/// The probabilities of the kinds in which every client decides for itself: one for all, one for each, or by the clients' labels.
/// </summary>
internal static class Probabilities
{
    public static IReadOnlyList<Option> Options { get; } =
    [
        Share("probability", "Participation probability, the same for all clients."),
        new("probabilities", OptionKind.Numbers, "Participation probabilities, one per client.") { Min = 0, MinExclusive = true, Max = 1 },
        Share("min", "Lower bound on the label-dependent participation probabilities."),
        Share("mean", "Mean of the label-dependent participation probabilities, before they are clipped to [min, 1]."),
        Option.Positive(
            "label_alpha", null,
            "Dirichlet concentration of the random class weights from which label-dependent probabilities are computed. Smaller values "
                + "make participation more uneven across classes.") with
        {
            Required = false,
        },
    ];

    public static IReadOnlyList<string[]> ExactlyOne { get; } = [["probability"], ["probabilities"], ["min", "mean", "label_alpha"]];

    /// <summary>An option above 0 and at most 1 that need not be given.</summary>
    public static Option Share(string name, string summary) => Option.Positive(name, null, summary) with { Required = false, Max = 1 };

    /// <summary>p_i of each client, above 0 and at most 1.</summary>
    /// <exception cref="InputException">They do not fit the clients.</exception>
    public static IReadOnlyList<double> Resolve(OptionValues options, Population population)
    {
        var clients = population.Clients;
        if (options.NumberOrNull("probability") is { } probability)
            return [.. Enumerable.Repeat(probability, clients)];
        if (options.List<double>("probabilities") is { } each)
        {
            return each.Count == clients
                ? each
                : throw new InputException(
                    $"participation.probabilities: there are {each.Count} values for {clients} clients; give one per client.");
        }

        if (population.ClassCounts is not { } counts)
            throw new InputException("participation.label_alpha: the dataset has no class labels; use probability or probabilities.");
        return LabelProbabilities.Draw(
            population.Key,
            [.. Enumerable.Range(0, clients).Select(counts)],
            options.Number("mean"),
            options.Number("min"),
            options.Number("label_alpha"));
    }

    public static void Validate(Validation v)
    {
        if (v.Get<ValueList<double>>("participation.probabilities")?.Count is { } given && v.Clients is { } clients && given != clients)
            v.Reject("participation.probabilities", $"{given} probabilities for {clients} clients; give one per client");
        if (v.Get<double?>("participation.min") is { } min && v.Get<double?>("participation.mean") is { } mean && min > mean)
            v.Reject("participation.min", $"{min} is greater than participation.mean ({mean}); use at most {mean}");
        if (v.IsGiven("participation.label_alpha"))
            v.Declare(Trait.ClientData.Needed.At("participation.label_alpha").By("label_alpha").WithRemedy("use probability instead"));
    }
}
