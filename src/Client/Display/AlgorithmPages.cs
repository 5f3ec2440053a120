using System.Text;

namespace Starling.Client.Display;

/// <summary>docs/algorithms.md, a page for each algorithm and docs/experiment-file.md: everything that the catalogue knows.</summary>
internal static class AlgorithmPages
{
    private const string Head =
        """
        <!-- Written by `./starling algorithms --pages docs`; change the entry beside the class of the algorithm instead. -->

        # Algorithms

        Select an algorithm with `algorithm.name`, and set its options next to the name:
        `algorithm: { name: fedau, interval_cutoff: 50 }`. Each name in the tables links to a page with the algorithm's options, the
        details in which implementations differ, and how it was checked. Algorithms are grouped into those with a server and
        decentralised ones, which run without a server.

        Some methods are sections of [the experiment file](experiment-file.md) that you combine with an algorithm. FedBuff (buffered
        asynchronous aggregation) is `schedule: { kind: buffered }`; see [simulated time](simulated-time.md). Other sections configure
        [optimisers](experiment-file.md#localoptimizer), [learning-rate schedules](experiment-file.md#localschedule),
        [curricula](experiment-file.md#localcurriculum), [adversarial training](experiment-file.md#localadversarial),
        [differentially private gradients](experiment-file.md#localprivacy),
        [Byzantine-robust aggregation](experiment-file.md#aggregation) and [attacks](experiment-file.md#attack).

        ## How the algorithms were checked

        Not every algorithm was compared with its authors' code. The column "checked against" lists the evidence for each one:

        - **Authors' code**: a test compares the parameters with a trajectory recorded from the authors' implementation. If the code
          comes from the authors of another paper or from a library, the entry says so.
        - **Independent implementation**: the trajectory was recorded from a separate implementation, not from the authors' code.
        - **Identity**: with certain options, the algorithm must reduce to another one, for example FedProx to FedAvg at `mu: 0`.
        - **Algebra**: a test checks an invariant, or rounds that are written out step by step.

        Trajectories must match within a tolerance for rounding. They are stored with their sources in
        [tests/golden](../tests/golden/README.md). Identities and algebra alone are weaker evidence than a trajectory.

        ## Message sizes

        The column "messages" gives the encoded bytes per participant and round, or per edge for decentralised algorithms. d is the
        number of parameters, Q the number of gossip steps, and T_w the number of warm-up rounds. C is the size of d values after the
        compressor in `compression.up`: keeping k values takes 8k bytes with `top_k` and 4k bytes with `rand_k`. If an algorithm sends
        a single vector, the `compression` section can reduce 4d to C in either direction.

        By default, `rand_k` does not rescale the values that it keeps, so on average it sends k/d of the vector. That is correct with
        error feedback, and shortens the step without it. With `unbiased: true`, it multiplies the values by d/k, so that their
        expectation is the vector itself. This would diverge with error feedback (`error_feedback`, `ef`, `ef21`, `ef21_sgdm`,
        `econtrol`, `choco_sgd` and `down`), so that combination is rejected.


        """;

    private const string Verification =
        """
        Comparisons with authors' code or an independent implementation use trajectories recorded in
        [tests/golden](../../tests/golden/README.md), where their sources are listed. An identity means that the algorithm must reduce
        to another one with certain options. Algebra means that a test checks an invariant, or rounds that are written out step by step.
        """;

    /// <summary>The pages, by their paths in the folder docs.</summary>
    public static IEnumerable<(string Path, string Text)> Of(Catalogue catalogue)
    {
        yield return ("algorithms.md", Index(catalogue));
        yield return ("experiment-file.md", ExperimentPage.Of(catalogue));
        foreach (var entry in catalogue.Algorithms)
            yield return ($"algorithms/{entry.Name}.md", Page(entry));
    }

    /// <summary>Assignments with which examples/quickstart.yaml runs an algorithm.</summary>
    public static IEnumerable<string> Sets(AlgorithmEntry entry)
    {
        yield return $"algorithm={entry.Example}";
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
        yield return ("State", Kept(entry));
        if (entry.Messages != "")
            yield return ("Messages", entry.Messages);
        yield return ("Compression", Text(entry.Compression));
        if (Needs(entry) is { Length: > 0 } needs)
            yield return ("Requires", needs);
    }

    private static string Index(Catalogue catalogue)
    {
        var text = new StringBuilder(Head.ReplaceLineEndings("\n"));
        foreach (var kind in Enum.GetValues<AlgorithmKind>())
        {
            text.Append($"## {Title(kind)}\n\n| name | algorithm | paper | messages | checked against |\n|---|---|---|---|---|\n");
            foreach (var entry in catalogue.Algorithms.Where(e => e.Kind == kind))
            {
                text.Append($"| [`{entry.Name}`](algorithms/{entry.Name}.md) | {entry.Title} | {entry.Paper} | {entry.Messages} ");
                text.Append($"| {(entry.Verified == "" ? "not stated" : entry.Verified)} |\n");
            }

            text.Append('\n');
        }

        return text.ToString().TrimEnd('\n') + "\n";
    }

    private static string Page(AlgorithmEntry entry)
    {
        // A user's program has its algorithms in a file that only the user knows.
        var isOurs = entry.Implementation.Assembly == typeof(AlgorithmEntry).Assembly;
        var source = isOurs ? entry.File : $"class {entry.Implementation.Name}";
        var text = new StringBuilder($"<!-- Written by `./starling algorithms --pages docs`; change {source} instead. -->\n\n");
        text.Append($"# {entry.Title}\n\n{entry.Paper}. The implementation is in {(isOurs ? $"[{source}](../../{source})" : source)}.\n\n");
        text.Append("```\n./starling run examples/quickstart.yaml");
        text.Append(string.Concat(Sets(entry).Select(set => $" \\\n  --set \"{set}\""))).Append("\n```\n\n## Options\n\n");
        Append(text, entry.Options);
        text.Append(entry.Options.Count > 0 ? "\n" : "None.\n\n");
        foreach (var (name, fact) in Facts(entry))
            text.Append($"- {name}: {fact}\n");
        text.Append(entry.Details.Count > 0 ? "\n## Implementation details\n\n" : "");
        foreach (var (index, detail) in entry.Details.Index())
            text.Append($"{index + 1}. {detail}\n");
        text.Append("\n## Metrics\n\n");
        foreach (var line in Measured(entry))
            text.Append($"- {line}.\n");
        if (entry.Verified == "")
            return text.ToString();
        text.Append($"\n## Checked against\n\n{char.ToUpperInvariant(entry.Verified[0])}{entry.Verified[1..]}.\n\n");
        return text.Append(Verification.ReplaceLineEndings("\n")).Append('\n').ToString();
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
        if (entry.HidesClients)
            yield return "`epsilon` is the privacy loss ε after the round";
        if (entry.HasPersonalModels)
            yield return "With `evaluation.personalised`, `personal_accuracy` is the accuracy of each client's own model on "
                + "its own test samples";
        if (entry.AdaptationOption is not null)
            yield return "With `evaluation.personalised`, `personal_accuracy` is the accuracy after one adaptation step on "
                + "each client's samples";
        if (entry.Implementation.GetInterfaces().Any(type => type.Name.StartsWith("IStateReport", StringComparison.Ordinal)))
            yield return "With `output.state`, [state.npz](../data-formats.md#statenpz) records the algorithm's additional "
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
            text.Append($"| `{option.Name}` | {Default(option)} | {Allowed.Values(option)} | {option.Summary} |\n");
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
        _ => "Without a server",
    };

    private static string Text(CompressionUse use) => use switch
    {
        CompressionUse.Optional => "can compress updates in either direction, with optional error feedback",
        CompressionUse.Own => "`up` selects the compressor that the algorithm applies",
        _ => "not supported",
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
