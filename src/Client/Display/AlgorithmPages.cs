using System.Text;

namespace Starling.Client.Display;

/// <summary>docs/algorithms.md, a page for each algorithm and docs/experiment-file.md: everything that the catalogue knows.</summary>
internal static class AlgorithmPages
{
    private const string Head =
        """
        <!-- Written by `./starling algorithms --pages docs`; change the entry beside the class of the algorithm instead. -->

        # Algorithms

        What can be named in `algorithm.name`; its options stand beside the name, as in `algorithm: { name: fedau, interval_cutoff: 50 }`.
        Behind a name are its options, the points on which implementations differ, and what it was verified against.

        Message sizes are those of encoded bytes per participant and round, or per edge without a server: d is the number of parameters, C
        what the compressor of `compression.up` makes of d numbers (k kept numbers take 8k bytes with `top_k` and 4k with `rand_k`), Q the
        gossip steps, T_w the warm-up rounds. Where an algorithm sends one vector, section `compression` may shorten 4d to C in either
        direction. `rand_k` sends what it keeps as it is, k/d of the vector in the mean: right where errors are fed back, a shorter step
        where they are not. With `unbiased: true` it multiplies by d/k, and the mean over draws is the vector itself; with feedback of
        errors (`error_feedback`, `ef`, `ef21`, `ef21_sgdm`, `econtrol`, `choco_sgd`, and `down`) that would diverge, and is refused.

        What goes with many of them is described with [the experiment file](experiment-file.md):
        [optimisers](experiment-file.md#localoptimizer), [learning-rate schedules](experiment-file.md#localschedule),
        [curricula](experiment-file.md#localcurriculum), [adversarial training](experiment-file.md#localadversarial),
        [private gradients](experiment-file.md#localprivacy), [robust aggregation](experiment-file.md#aggregation) and
        [attacks](experiment-file.md#attack).


        """;

    private const string Verification =
        """
        Authors' code and independent implementations are recorded trajectories in [tests/golden](../../tests/golden/README.md), each with
        its source and commit. Identities are other algorithms that it must become at certain options; algebra is what must hold by
        calculation.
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
        yield return ("Keeps", Kept(entry));
        if (entry.Messages != "")
            yield return ("Messages", entry.Messages);
        yield return ("Section `compression`", Text(entry.Compression));
        if (Needs(entry) is { Length: > 0 } needs)
            yield return ("Needs", needs);
    }

    private static string Index(Catalogue catalogue)
    {
        var text = new StringBuilder(Head.ReplaceLineEndings("\n"));
        foreach (var kind in Enum.GetValues<AlgorithmKind>())
        {
            text.Append($"## {Title(kind)}\n\n| name | algorithm | paper | messages |\n|---|---|---|---|\n");
            foreach (var entry in catalogue.Algorithms.Where(e => e.Kind == kind))
                text.Append($"| [`{entry.Name}`](algorithms/{entry.Name}.md) | {entry.Title} | {entry.Paper} | {entry.Messages} |\n");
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
        text.Append($"# {entry.Title}\n\n{entry.Paper}. The whole algorithm is {(isOurs ? $"[{source}](../../{source})" : source)}.\n\n");
        text.Append("```\n./starling run examples/quickstart.yaml");
        text.Append(string.Concat(Sets(entry).Select(set => $" \\\n  --set \"{set}\""))).Append("\n```\n\n## Options\n\n");
        Append(text, entry.Options);
        text.Append(entry.Options.Count > 0 ? "\n" : "None.\n\n");
        foreach (var (name, fact) in Facts(entry))
            text.Append($"- {name}: {fact}\n");
        text.Append(entry.Details.Count > 0 ? "\n## What decides the digits\n\n" : "");
        foreach (var (index, detail) in entry.Details.Index())
            text.Append($"{index + 1}. {detail}\n");
        text.Append("\n## What is measured\n\n");
        foreach (var line in Measured(entry))
            text.Append($"- {line}\n");
        if (entry.Verified == "")
            return text.ToString();
        text.Append($"\n## Verified against\n\n{char.ToUpperInvariant(entry.Verified[0])}{entry.Verified[1..]}.\n\n");
        return text.Append(Verification.ReplaceLineEndings("\n")).Append('\n').ToString();
    }

    private static IEnumerable<string> Measured(AlgorithmEntry entry)
    {
        yield return entry.Kind == AlgorithmKind.Gossip
            ? "`train_loss` and `test_accuracy` are those of the mean of the nodes' models, `mean_node_accuracy` that of their own models, "
                + "`consensus_distance` how far these are apart"
            : $"`train_loss` is the mean over clients of the loss of the server's model on their {(entry.NeedsLevels ? "upper " : "")}"
                + "samples, "
                + (entry.NeedsModel is null ? "`test_accuracy` its accuracy" : "`test_loss` that on the test samples");
        if (entry.RateColumn is { } rate)
            yield return $"`{rate}` is the server learning rate that it has found";
        if (entry.HidesClients)
            yield return "`epsilon` is ε of the guarantee after the round";
        if (entry.HasPersonalModels)
            yield return "with `evaluation.personalised`, `personal_accuracy` is that of the clients' own models on their own test samples";
        if (entry.AdaptationOption is not null)
            yield return "with `evaluation.personalised`, `personal_accuracy` is that of the model after a step on each client's samples";
        if (entry.Implementation.GetInterfaces().Any(type => type.Name.StartsWith("IStateReport", StringComparison.Ordinal)))
            yield return "with `output.state`, [state.npz](../data-formats.md#statenpz) has what it keeps beside the model, round by round";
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
            text.Append("| option | default | allowed | |\n|---|---|---|---|\n");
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
        CompressionUse.Optional => "compresses updates in either direction, with error feedback where asked",
        CompressionUse.Own => "`up` names the compressor that the algorithm applies",
        _ => "refused",
    };

    private static string Needs(AlgorithmEntry entry)
    {
        var needs = new List<string>();
        if (entry.NeedsSingleStep || entry.Kind == AlgorithmKind.OneStep)
            needs.Add("`local.steps: 1`");
        if (entry.NeedsFullParticipation)
            needs.Add("everybody in every round");
        if (entry.NeedsModel is { } model)
            needs.Add($"`model.kind: {model}`");
        if (entry.NeedsLevels)
            needs.Add("section `bilevel`");
        if (entry.NeedsAdapters)
            needs.Add("`model.parts.adapters`");
        if (entry.NeedsSharedData)
            needs.Add("every client to hold all samples");
        if (entry.NeedsFixedTopology)
            needs.Add("the same graph in every round");
        return string.Join(", ", needs);
    }
}
