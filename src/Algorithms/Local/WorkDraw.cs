namespace Starling.Algorithms.Local;

/// <summary>The section <c>local.partial_work</c>, which decides how many of the configured epochs or steps a client completes.</summary>
internal static class WorkDraw
{
    private const string Path = "local.partial_work";

    public static Option Key { get; } = new(
        "partial_work", OptionKind.Section, "Systems heterogeneity: some clients (stragglers) complete fewer epochs or steps.")
    {
        Nullable = true,
        IsLater = true,
        DefinesProblem = true,
        Validate = Validate,
        Section = new(
        [
            Option.Fraction("probability", null, "Probability that a client stops early.") with { Required = false },
            Option.Count("min", 1, "Such a client's epochs or steps are uniform from min to one less than the configured number."),
            Option.Flag("redraw", true, "Whether each round has a new draw; false: a client does the same work in every round."),
            new("per_client", OptionKind.Integers, "The epochs or steps of each client, at most the configured number.") { Min = 1 },
        ])
        {
            ExactlyOne = [["probability"], ["per_client"]],
        },
    };

    /// <summary>Returns the epochs or steps, out of <paramref name="full"/>, of a client in a round.</summary>
    public static int DrawCount(OptionValues section, int full, ulong seed, int round, int client)
    {
        if (section.List<int>("per_client") is { } listed)
            return listed[client];
        var random = new RandomKey(seed, section.Flag("redraw") ? round : 0, 0, client).Stream(Purpose.PartialWork);
        var min = section.Integer("min");
        return random.NextBernoulli(section.Number("probability")) ? min + random.NextInt(full - min) : full;
    }

    /// <summary>Returns the range and the mean of <see cref="DrawCount"/> over rounds.</summary>
    public static (int Min, int Max, double Mean) DescribeCounts(OptionValues section, int full, ulong seed, int client)
    {
        if (section.NumberOrNull("probability") is > 0 and var probability && section.Flag("redraw"))
        {
            var min = section.Integer("min");
            var max = probability < 1 ? full : full - 1;
            var meanOfStragglers = (min + full - 1.0) / 2;
            return (min, max, (probability * meanOfStragglers) + ((1 - probability) * full));
        }

        var always = DrawCount(section, full, seed, round: 1, client);
        return (always, always, always);
    }

    /// <summary>Checks the length of the list, once the data has determined the number of clients.</summary>
    public static void CheckClients(OptionValues? section, int clients)
    {
        if (section?.List<int>("per_client") is { } listed && listed.Count != clients)
            throw new InputException($"{Path}.per_client: there are {listed.Count} values for {clients} clients; list one per client.");
    }

    private static void Validate(Validation v)
    {
        var key = v.Integer("local.epochs") is null ? "local.steps" : "local.epochs";
        var full = v.Integer(key);
        if (v.Get<IReadOnlyList<int>>($"{Path}.per_client") is { } listed)
        {
            v.Forbid("has no effect with per_client; remove it", $"{Path}.min", $"{Path}.redraw");
            if (listed.Any(count => count > full))
                v.Reject($"{Path}.per_client", $"{listed.Max()} exceeds {key}, which is the maximum; increase that key");
        }
        else if (v.Integer($"{Path}.min") is { } min && min >= full)
        {
            v.Reject(Path, $"no client can stop early, because {key} is {full} and min is {min}; {key} must be greater than min");
        }

        const string why = $"needs the full number of local steps; remove it, or remove {Path}";
        v.Forbid(why, "local.privacy", "local.schedule.clock");
        if (v.Algorithm?.LateStepsOption is { } late)
            v.Forbid(why, $"algorithm.{late}");
        if (v.Algorithm is { ExchangeOf: not null } algorithm)
            v.Reject(Path, $"the workers of {algorithm.Name} communicate in every step; remove this key");
        if (v.Get<string>("participation.kind") == "oort")
            v.Reject(Path, "oort ranks clients by the duration of their full work; remove this key, or use another participation");
    }
}
