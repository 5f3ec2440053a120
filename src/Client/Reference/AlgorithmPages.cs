using System.Text;

namespace Starling.Client.Reference;

/// <summary>Generates the pages of docs/reference that describe the algorithms and the experiment file.</summary>
internal static class AlgorithmPages
{
    private const string Head =
        """
        <!-- Written by `./starling algorithms --pages docs/reference`; change the entry beside the class of the algorithm instead. -->

        # Algorithms

        Select an algorithm with `algorithm.name`, and set its options next to the name:
        `algorithm: { name: fedau, interval_cutoff: 50 }`. Each name in the tables links to a page that explains what the algorithm
        does, its options, the details in which implementations differ, and how it was checked. Algorithms are grouped into those
        with a server and [decentralised](#decentralised) ones, which run without a server.

        Three names are easy to confuse. `dsgd` is distributed SGD with a server, and `dpsgd` is decentralised parallel SGD (D-PSGD).
        Neither is differentially private SGD (DP-SGD), which you configure in [`local.privacy`](experiment-file.md#localprivacy).

        Some methods are sections of [the experiment file](experiment-file.md) that you combine with an algorithm. FedBuff (buffered
        asynchronous aggregation) is `schedule: { kind: buffered }`; see [simulated time](../guides/simulated-time.md).
        Other sections configure [optimisers](experiment-file.md#localoptimizer),
        [learning-rate schedules](experiment-file.md#localschedule), [curricula](experiment-file.md#localcurriculum),
        [adversarial training](experiment-file.md#localadversarial), [differentially private gradients](experiment-file.md#localprivacy),
        [Byzantine-robust aggregation](experiment-file.md#aggregation) and [attacks](experiment-file.md#attack).
        The [compatibility table](compatibility.md) shows which algorithm supports which of them.

        Three more methods are options: Discover is `alpha` of [`fedvarp`](algorithms/fedvarp.md), tpSGD is
        [`model.targets`](../../examples/tpsgd/README.md#training-without-backpropagation), and
        [private SpiderBoost](../guides/privacy.md#private-spiderboost) is a
        kind of `local.privacy`.

        ## How the algorithms were checked

        Not every algorithm was compared with its authors' code. The column "checked against" lists the kinds of evidence, and
        each algorithm's page says which options they cover:

        - **Published code**: a test compares the trajectory (the parameters over the rounds of a run) with one recorded from the
          authors' implementation, from a baseline in another paper's code, or from a library.
        - **Independent implementation**: the trajectory was recorded from a separate implementation, not from the authors' code.
        - **Identity**: with certain options, the algorithm must reduce to another one, for example FedProx to FedAvg at `mu: 0`.
        - **Algebra**: a test checks an invariant, or rounds that are written out step by step.

        Trajectories must match within a tolerance for rounding. They are stored with their sources in
        [tests/golden](../../tests/golden/README.md). Identities and algebra alone are weaker evidence than a trajectory.

        ## Message sizes

        The column "messages" gives the encoded bytes per participant and round, or per edge for decentralised algorithms. "Down" is
        from the server to a client, and "up" is from a client to the server. d is the number of parameters. Each value takes 4 bytes,
        so 4d is one vector of the model's size, and 8d is two. Q is the number of gossip steps per round.

        C is the size of one vector after the compressor in `compression.up`: keeping k values takes 8k bytes with `top_k` and 4k bytes
        with `rand_k`. If an algorithm sends a single vector, the `compression` section can reduce 4d to C in either direction.

        By default, `rand_k` does not rescale the values that it keeps, so on average it sends k/d of the vector. Error feedback sends
        the remainder in later rounds. Without error feedback, the steps are shorter by the factor k/d.

        With `unbiased: true`, `rand_k` multiplies the values by d/k, so that their expectation is the vector itself. Error feedback
        would then diverge, so `unbiased: true` is rejected in three cases:

        - together with `error_feedback: true`;
        - in `compression.down`, which always corrects the compression error of earlier broadcasts;
        - with algorithms that have built-in error feedback, such as `ef`, `ef21`, `ef21_sgdm`, `econtrol` and `choco_sgd`.


        """;

    private const string Verification =
        "See [how the algorithms were checked](../algorithms.md#how-the-algorithms-were-checked) for what each type of evidence means.";

    /// <summary>The pages, by their paths in the folder docs.</summary>
    public static IEnumerable<(string Path, string Text)> Render(Catalogue catalogue)
    {
        yield return ("algorithms.md", Index(catalogue));
        yield return ("compatibility.md", CompatibilityPage.Render(catalogue));
        yield return ("experiment-file.md", ExperimentPage.Render(catalogue));
        foreach (var entry in catalogue.Algorithms)
            yield return ($"algorithms/{entry.Name}.md", Page(entry));
    }

    /// <summary>Assignments with which examples/quickstart.yaml runs an algorithm.</summary>
    public static IEnumerable<string> Sets(AlgorithmEntry entry)
    {
        yield return $"algorithm={entry.Example}";
        if (Decentralisation.UsesCollectives(entry))
            yield return "local={ steps: 2, batch_size: 32, learning_rate: 0.5 }";
        if (entry.Kind == AlgorithmKind.OneStep || entry.NeedsSingleStep)
        {
            // The steps of these are as long as their learning rate, whatever the gradient.
            var rate = entry.HasOwnRate ? 10 : entry.Name is "adam" or "onebit_adam" or "signsgd" ? 0.002 : 0.2;
            yield return "rounds=1000";
            yield return $"local={{ steps: 1, batch_size: 16, learning_rate: {rate} }}";
        }

        if (entry.NeedsFullBatches)
        {
            yield return "model={ kind: linear }";
            yield return "local={ steps: 5, batch_size: full, learning_rate: 1 }";
        }

        if (entry.Kind == AlgorithmKind.Gossip || entry.NeedsFullParticipation || entry.HidesClients || entry.NeedsSharedData)
            yield return "participation={ kind: full }";
        if (entry.Kind == AlgorithmKind.Gossip)
            yield return $"topology={{ kind: {(entry.NeedsPairs ? "pairs" : "ring")} }}";
        if (entry.NeedsModel is { } model)
        {
            var keys = Catalogue.BuiltIn.Models.Named(model).Options.Where(option => option.Example is not null);
            yield return $"model={{ kind: {model}{string.Concat(keys.Select(option => $", {option.Name}: {option.Example}"))} }}";
        }

        if (entry.NeedsLevels)
            yield return "bilevel={ upper: { kind: weights, ridge: 0.01 }, upper_rate: 10 }";
        if (entry.NeedsAdapters)
            yield return "model.parts={ adapters: { rank: 8 } }";
        if (entry.NeedsSharedData)
            yield return "data.partition={ kind: pool, samples: 1438 }";
        if (entry.Compression == CompressionUse.Own)
            yield return "compression.up={ kind: top_k, fraction: 0.1 }";
        if (!entry.NeedsSingleUploads)
            yield break;
        yield return "rounds=1000";
        yield return "participation={ kind: full }";
        yield return "devices={ kind: log-normal, per_sample: 1ms, sigma: 1 }";
        yield return "schedule={ kind: asynchronous }";
    }

    /// <summary>What an algorithm keeps, sends and needs, as Markdown.</summary>
    public static IEnumerable<(string Name, string Text)> Facts(AlgorithmEntry entry)
    {
        if (entry.Objective != GlobalObjective.Undeclared)
            yield return ("Objective", DescribeObjective(entry.Objective));
        yield return ("State", entry.State == "" ? Kept(entry) : entry.State);
        if (entry.Messages != "")
            yield return ("Messages", $"{entry.Messages}. {AlgorithmSymbols.OfMessages(entry)}");
        yield return ("Compression", CompressionText(entry));
        if (entry.TakesHierarchy)
            yield return ("Edge servers", "the `hierarchy` section runs it on edge servers, whose models the cloud averages");
        if (Needs(entry) is { Length: > 0 } needs)
            yield return ("Requires", needs);
    }

    private static string DescribeObjective(GlobalObjective objective) => objective switch
    {
        GlobalObjective.Clients => "every client counts equally",
        GlobalObjective.Samples => "every sample counts equally",
        _ => "every sample counts equally with `weighting: samples`, and otherwise every client",
    };

    /// <summary>The authors, venue and year, followed by the titles of the papers.</summary>
    public static string Citation(AlgorithmEntry entry) => entry.PaperTitles.Count == 0
        ? entry.Paper
        : $"{entry.Paper}: {string.Join(" and ", entry.PaperTitles.Select(title => $"\"{title}\""))}";

    /// <summary>The values that an option allows. For a mapping, null comes first so that it is not mistaken for a key.</summary>
    public static string Values(Algorithms.Catalogue.Option option) => option is { Nullable: true, Section: not null }
        ? $"null or {Allowed.Values(option with { Nullable = false })}"
        : Allowed.Values(option);

    private static string Index(Catalogue catalogue)
    {
        var text = new StringBuilder(Head.ReplaceLineEndings("\n"));
        foreach (var kind in Enum.GetValues<AlgorithmKind>())
        {
            text.Append($"## {Title(kind)}\n\n| name | algorithm | paper | messages | checked against |\n|---|---|---|---|---|\n");
            foreach (var entry in catalogue.Algorithms.Where(e => e.Kind == kind))
            {
                text.Append($"| [`{entry.Name}`](algorithms/{entry.Name}.md) | {entry.Title} | {entry.Paper} | {entry.Messages} ");
                text.Append($"| {EvidenceText.Summarise(entry)} |\n");
            }

            text.Append('\n');
        }

        return text.ToString().TrimEnd('\n') + "\n";
    }

    private static string Page(AlgorithmEntry entry)
    {
        // A user's program has its algorithms in a file that only the user knows.
        var isOurs = !AlgorithmFacts.IsPlugIn(entry);
        var source = isOurs ? entry.File : $"class {entry.Implementation.Name}";
        var text = new StringBuilder($"<!-- Written by `./starling algorithms --pages docs/reference`; change {source} instead. -->\n\n");
        text.Append($"# {entry.Title}\n\n");
        if (entry.Description != "")
            text.Append($"{entry.Description}\n\n");
        if (AlgorithmSymbols.Notation(entry) is { Length: > 0 } notation)
            text.Append($"{notation}\n\n");
        text.Append($"{Citation(entry)}. The implementation is in {(isOurs ? $"[{source}](../../../{source})" : source)}.\n\n");
        text.Append("```\n./starling run examples/quickstart.yaml");
        text.Append(string.Concat(Sets(entry).Select(set => $" \\\n  --set \"{set}\""))).Append("\n```\n\n");
        if (isOurs && CoreTemplate.Find(entry.Name) is { } template)
            text.Append($"{template.Introduction}\n\n");
        text.Append("## Options\n\n");
        Append(text, entry.Options);
        text.Append(entry.Options.Count > 0 ? "\n" : "None.\n\n").Append("## State and messages\n\n");
        foreach (var (name, fact) in Facts(entry))
            text.Append($"- {name}: {fact}\n");
        text.Append(entry.Details.Count > 0 ? "\n## Implementation details\n\n" : "");
        foreach (var (index, detail) in entry.Details.Index())
            text.Append($"{index + 1}. {detail}\n");
        text.Append(CoreStudies.RenderSection(entry.Name));
        text.Append("\n## Metrics\n\n");
        foreach (var line in Measured(entry))
            text.Append($"- {line}.\n");
        if (entry.Verified == "")
            return text.ToString();
        text.Append($"\n## Checked against\n\n{char.ToUpperInvariant(entry.Verified[0])}{entry.Verified[1..]}.\n\n");
        return text.Append(Verification).Append('\n').ToString();
    }

    private static IEnumerable<string> Measured(AlgorithmEntry entry)
    {
        yield return entry.Kind == AlgorithmKind.Gossip
            ? "`train_loss` and `test_accuracy` are measured on the average of the nodes' models. `mean_node_accuracy` is the mean "
                + "accuracy of the individual models, and `consensus_distance` measures how far apart they are"
            : $"`train_loss` is the loss of the server's model on each client's {(entry.NeedsLevels ? "upper-level " : "")}"
                + "samples, averaged over clients. "
                + (entry.NeedsModel is null ? "`test_accuracy` is its accuracy" : "`test_loss` is its loss") + " on the test samples";
        if (entry.RateColumn is { } rate)
            yield return $"`{rate}` is the server learning rate that the algorithm chose";
        if (entry.IsPushSum)
            yield return "`min_push_weight` is the smallest push-sum weight. The run warns you if it falls below 0.001";
        if (entry.HidesClients)
            yield return "`epsilon` is the privacy loss ε after the round";
        if (entry.HasPersonalModels)
            yield return "`personal_accuracy` is the accuracy of each client's own model on "
                + "its own test samples";
        if (entry.AdaptationOption is not null)
            yield return "`personal_accuracy` is the accuracy after one adaptation step on "
                + "each client's samples";
        if (entry.Implementation.GetInterfaces().Any(type => type.Name.StartsWith("IStateReport", StringComparison.Ordinal)))
            yield return "With `output.state`, [state.npz](../output-files.md#statenpz) records the algorithm's additional "
                + "state in each round";
    }

    /// <summary>The default as it would stand in the experiment file, or <c>required</c>.</summary>
    public static string Default(Algorithms.Catalogue.Option option) => option.DefaultText ?? option.Default switch
    {
        null when option.Required => "required",
        null => option.NullWord ?? (option.Nullable ? "null" : option.Section?.DefaultKind ?? ""),
        string word => word,
        var value => $"{value}".ToLowerInvariant(),
    };

    private static void Append(StringBuilder text, IReadOnlyList<Algorithms.Catalogue.Option> options)
    {
        if (options.Count > 0)
            text.Append("| option | default | allowed | description |\n|---|---|---|---|\n");
        foreach (var option in options)
            text.Append($"| `{option.Name}` | {Default(option)} | {Values(option)} | {option.Summary} |\n");
    }

    // States of the server and a client, or of a node, by the names that the algorithm's class has for them.
    private static string Kept(AlgorithmEntry entry)
    {
        var states = entry.Implementation.GetInterfaces()
            .Single(type => type.IsGenericType && IsContract(type.GetGenericTypeDefinition())).GetGenericArguments();
        string[] owners = entry.Kind == AlgorithmKind.Gossip ? ["each node"] : ["the server", "each client"];
        return string.Join("; ", owners.Zip(states, (owner, state) => $"{Names(state)} on {owner}"));

        static bool IsContract(Type type) => type == typeof(IFederatedAlgorithm<,,,,>) || type == typeof(IGossipAlgorithm<,>);

        static string Names(Type state) => state.GetConstructors().Single().GetParameters() is { Length: > 0 } values
            ? string.Join(", ", values.Select(value => value.Name))
            : "nothing";
    }

    private static string Title(AlgorithmKind kind) => kind switch
    {
        AlgorithmKind.Federated => "With a server and local steps",
        AlgorithmKind.OneStep => "With a server, one step per round",
        _ => "Decentralised",
    };

    private static string CompressionText(AlgorithmEntry entry) => entry.Compression switch
    {
        CompressionUse.Optional => "the `compression` section can compress updates in either direction, with optional error feedback",
        CompressionUse.Own => "`compression.up` selects the compressor that the algorithm applies",
        _ when entry.Name is "onebit_adam" or "signsgd" => "built in, so the `compression` section is rejected",
        _ => "the `compression` section is not supported",
    };

    private static string Needs(AlgorithmEntry entry)
    {
        var needs = new List<string>();
        if (entry.NeedsSingleStep || entry.Kind == AlgorithmKind.OneStep)
            needs.Add("`local.steps: 1`");
        if (entry.NeedsFullParticipation)
            needs.Add("every client in every round");
        if (entry.NeedsModel is { } model)
            needs.Add($"`model.kind: {model}`");
        if (entry.NeedsLevels)
            needs.Add("the `bilevel` section");
        if (entry.NeedsAdapters)
            needs.Add("`model.parts.adapters`");
        if (entry.NeedsSharedData)
            needs.Add("all samples on every client");
        if (entry.NeedsFixedTopology)
            needs.Add("the same graph in every round");
        return string.Join(", ", needs);
    }
}
