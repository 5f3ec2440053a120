using Starling.Algorithms.Federated;

namespace Starling.Experiments.Defaults;

/// <summary>
/// Fills in the defaults that depend on other keys, or on the clients. Until the clients are loaded, the latter are null, so a server
/// derives them in the same way. The resolved file records them all, and a value that is there is never replaced.
/// </summary>
internal static class DerivedDefaults
{
    public const string Order = "data.order";
    public const string KeepState = "local.optimizer.keep_state";
    public const string Total = "local.schedule.total";
    public const string ServerRate = "algorithm.server_learning_rate";
    public const string Lambda = "algorithm.lambda";
    public const string Weighting = "algorithm.weighting";
    public const string Unbiased = "compression.up.unbiased";
    public const string Staleness = "schedule.staleness";
    public const string Objective = "evaluation.objective";

    /// <summary>The default of <c>schedule.staleness</c> in synchronous rounds.</summary>
    public static KindSection FullWeight { get; } = new("none", OptionValues.None);

    /// <summary>Whether a robust rule needs equal weights that the file does not set. The file has not been validated yet.</summary>
    public static bool LacksEqualWeights(MapNode map, Catalogue catalogue)
    {
        var isRobust = map.Find("aggregation", "kind") is ScalarNode { IsNull: false, Text: not "mean" }
            || map.Find("aggregation", "bucketing") is ScalarNode { IsNull: false, Text: not "1" };
        var algorithm = catalogue.Algorithms.FirstOrDefault(entry => entry.Name == (map.Find("algorithm", "name") as ScalarNode)?.Text);
        var isSet = map.Find(Weighting.Split('.')) is ScalarNode { IsNull: false };
        return isRobust && !isSet && algorithm is not null && CanWeighEqually(algorithm);
    }

    /// <summary>Whether a file with least-squares data names no loss. The file has not been validated yet.</summary>
    public static bool LacksLeastSquaresLoss(MapNode map) =>
        map.Find("data", "synthetic", "kind") is ScalarNode { Text: "least-squares" } && map.Find("model", "loss") is null;

    /// <summary>Fills in what follows from the other keys of a valid file.</summary>
    public static Experiment FillFromKeys(Experiment experiment, SectionValues file)
    {
        if (experiment.Catalogue.Models.Named(experiment.Model.Kind).HasOwnStart && !file.Has("model.init"))
            experiment = experiment with { Model = experiment.Model with { Init = new(ModelSection.Stored, null) } };
        if (experiment.SecureAggregation is not null && !file.Has("federation.min_clients"))
            experiment = experiment with { Federation = experiment.Federation with { MinClients = SecureAggregationSection.LeastClients } };
        if (file.Has(ScaleDefaults.Features) && experiment.Data.Normalise is null)
            experiment = experiment.With(ScaleDefaults.Features, false);
        if (!file.Has(PersonalDefaults.Key) && PersonalDefaults.Applies(experiment))
            experiment = experiment.With(PersonalDefaults.Key, true);
        if (!file.Has(EvaluationDefaults.Every) && EvaluationDefaults.MaySkipRounds(experiment))
            experiment = experiment with { Evaluation = experiment.Evaluation with { HasDefaultEvery = true } };
        if (!file.Has(Objective))
            experiment = experiment.With(Objective, TrainedObjective.Find(experiment) ?? GlobalObjectives.Uniform);
        if (experiment.Local.Optimizer is not null && !file.Has(KeepState))
            experiment = experiment.With(KeepState, ChooseKeepState(experiment));
        if (NeedsStaleWeight(experiment) && !file.Has(Staleness) && !file.Has(ServerRate))
        {
            experiment = experiment.With(Staleness, CreateConstantWeight(factor: null));
            experiment = experiment with { MovesStaleWeight = CorrectsParticipation(experiment) };
        }

        var scalesRate = HasRateForStaleness(AlgorithmFacts.EntryOf(experiment)) || CorrectsParticipation(experiment);
        if (LacksStaleWeight(experiment) && scalesRate && !file.Has(ServerRate))
            experiment = experiment.With(ServerRate, null);
        if (HasStaleDuals(experiment) && !file.Has(Lambda))
            experiment = experiment.With(Lambda, FedSpeed.StaleLambda);
        return WithoutRedundantScale(experiment);
    }

    /// <summary>Fills in <c>data.order</c>, before the data is read.</summary>
    public static Experiment FillOrder(Experiment experiment) =>
        ClientOrder.FindDataOrder(experiment) is null && ClientOrder.ShufflesShardsByDefault(experiment)
            ? experiment.With(Order, DataOrder.Random)
            : experiment;

    /// <summary>Fills in the remaining defaults.</summary>
    /// <exception cref="InputException">An asynchronous schedule would multiply the steps of a server that has no such default.</exception>
    public static Experiment FillFromClients(Experiment experiment, ClientStage stage)
    {
        var clients = stage.Population.Clients;
        var movesWeight = experiment.MovesStaleWeight && LacksStaleWeight(experiment) && LacksServerRate(experiment);
        if (LacksStaleWeight(experiment))
            experiment = FillStaleWeight(experiment, clients);
        if (LacksServerRate(experiment))
            experiment = experiment.With(ServerRate, ChooseServerRate(experiment, stage));
        if (movesWeight)
            experiment = MoveWeightToRate(experiment);
        if (LacksScale(experiment))
            experiment = experiment.With(Unbiased, true);
        if (LacksTotal(experiment))
            experiment = experiment.With(Total, CountNodeSteps(experiment, clients));
        return LacksKeepState(experiment) ? experiment.With(KeepState, false) : experiment;
    }

    public static bool CanWeighEqually(AlgorithmEntry algorithm) =>
        algorithm.Options.Any(option => option.Name == "weighting" && option.Words.Contains(GlobalObjectives.Uniform));

    /// <summary>Whether the default staleness weight also lowers the default server rate.</summary>
    public static bool HasRateForStaleness(AlgorithmEntry algorithm) =>
        algorithm.Implementation == typeof(FedOpt) || algorithm == FedAvgM.Entry;

    public static bool LacksStaleWeight(Experiment experiment) =>
        experiment.Schedule?.Staleness is { Kind: "constant" } staleness && staleness.Options["factor"] is null;

    /// <summary>Whether FedSpeed gets the default staleness weight, which does not damp its dual variables.</summary>
    public static bool HasStaleDuals(Experiment experiment) =>
        experiment.BuiltIn.Algorithm == FedSpeed.Entry.Name && LacksStaleWeight(experiment);

    /// <summary>Whether the server rate of a built-in algorithm is still to be recorded.</summary>
    public static bool LacksServerRate(Experiment experiment)
    {
        var (name, options) = (experiment.BuiltIn.Algorithm, experiment.Algorithm.Options);
        var hasMomentum = name == ServerOptimizer.Entry.Name && ServerOptimizer.HasSgdMomentum(options);
        return options["server_learning_rate"] is null
            && (CorrectsParticipation(experiment) || hasMomentum || HasRateForStaleness(AlgorithmFacts.EntryOf(experiment)));
    }

    /// <summary>Whether an unscaled <c>rand_k</c> would only multiply the learning rate by k/d.</summary>
    public static bool NeedsScale(Experiment experiment) =>
        experiment.BuiltIn.FindCompressor(experiment.Compression.Up) == RandK.Kind.Name && !BookkeepingSetup.TracksUploads(experiment);

    /// <summary>Whether the nodes' schedule has a length, and their steps are not the rounds.</summary>
    public static bool LacksTotal(Experiment experiment) =>
        AlgorithmFacts.EntryOf(experiment).IsAsynchronous && experiment.Algorithm.Options["events_per_round"] is not null
        && experiment.Local.Schedule?.Any(option => option is ("total", null)) == true;

    /// <summary>Whether the user has not said if the optimiser keeps its state, although a round may have only one step.</summary>
    public static bool LacksKeepState(Experiment experiment) => experiment.Local.Optimizer is { } section && section["keep_state"] is null;

    private static bool LacksScale(Experiment experiment) =>
        NeedsScale(experiment) && experiment.Compression.Up.Options["unbiased"] is null;

    private static bool? ChooseKeepState(Experiment experiment)
    {
        if (AlgorithmFacts.EntryOf(experiment).KeepsOptimizer)
            return true;
        return experiment.Local is { Steps: 1 } or { Epochs: 1 } ? null : false;
    }

    // Resolved files have always left out `unbiased: false`, so they have it only where it differs from the default.
    private static Experiment WithoutRedundantScale(Experiment experiment)
    {
        if (IsUnscaled(experiment.Compression.Up) && !NeedsScale(experiment))
            experiment = experiment.With(Unbiased, null);
        return IsUnscaled(experiment.Compression.Down) ? experiment.With("compression.down.unbiased", null) : experiment;

        bool IsUnscaled(CompressorSection section) =>
            experiment.BuiltIn.FindCompressor(section) == RandK.Kind.Name && section.Options["unbiased"] is false;
    }

    private static bool NeedsStaleWeight(Experiment experiment) => experiment.Schedule?.Kind is "asynchronous" or "buffered"
        && AlgorithmFacts.EntryOf(experiment) is { HasOwnRate: false } algorithm && algorithm != FedAsync.Entry;

    private static bool CorrectsParticipation(Experiment experiment) => experiment.BuiltIn.Algorithm == FedAu.Entry.Name
        || (experiment.Algorithm.Options["weighting"] is "inverse_probability" && FindUsualRate(experiment) is not null);

    private static double? FindUsualRate(Experiment experiment) =>
        AlgorithmFacts.EntryOf(experiment).Options.FirstOrDefault(option => option.Name == "server_learning_rate")?.Default as double?;

    // A fresh update keeps its full weight, and fast clients send most of those. The server's rate scales all updates alike.
    private static Experiment MoveWeightToRate(Experiment experiment)
    {
        var isAdaptive = AlgorithmFacts.EntryOf(experiment).Implementation == typeof(FedOpt);
        var weight = isAdaptive ? 1 : experiment.Schedule!.Staleness.Options.NumberOrNull("factor") ?? 1;
        var rate = experiment.Algorithm.Options.Number("server_learning_rate") * weight;
        return experiment.With(Staleness, FullWeight).With(ServerRate, Math.Round(rate, digits: 12)) with { MovesStaleWeight = false };
    }

    private static KindSection CreateConstantWeight(double? factor) => new("constant", new(("factor", factor)));

    // With this weight, one update from each running client moves the model as far as a synchronous round does.
    private static Experiment FillStaleWeight(Experiment experiment, int clients)
    {
        var options = experiment.Schedule!.Options;
        var weight = (double)(options.IntegerOrNull("size") ?? 1) / (options.IntegerOrNull("concurrency") ?? clients);
        if (weight >= 1)
            return experiment.With(Staleness, FullWeight);
        if (AdviseOwnServer(experiment, weight) is { } remedy)
        {
            throw new InputException(
                $"schedule: with stale updates at full weight, {experiment.Algorithm.Name} would move the model {1 / weight:0.#} times as "
                + $"far as in synchronous rounds; set {remedy}, or {Staleness}: {{ kind: none }} if you intend that.");
        }

        return experiment.With(Staleness, CreateConstantWeight(weight));
    }

    // Such a server may undo the weight, or keep a sum of the uploads, so only the user can choose.
    private static string? AdviseOwnServer(Experiment experiment, double weight)
    {
        var (algorithm, options) = (AlgorithmFacts.EntryOf(experiment), experiment.Algorithm.Options);
        if (options.Section("optimizer") is { } optimizer && algorithm == ServerOptimizer.Entry)
            return $"{ServerRate}: {ServerOptimizer.ChooseDefaultRate(options) * ScaleRate(optimizer.Text("kind"), optimizer, weight):G3}";
        if (algorithm == DiLoCo.Entry)
            return $"{ServerRate}: {options.Number("server_learning_rate") * ScaleRate("nesterov", options, weight):G3}";
        if (!AlgorithmFacts.HasOwnServer(algorithm))
            return null;
        var constant = $"{Staleness}: {{ kind: constant, factor: {weight:G3} }}";
        var hasRate = algorithm.Options.Any(option => option.Name == "server_learning_rate");
        return hasRate ? $"{ServerRate} to {weight:G3} times its usual value, or {constant}" : constant;
    }

    private static double ChooseServerRate(Experiment experiment, ClientStage stage)
    {
        var (algorithm, options) = (AlgorithmFacts.EntryOf(experiment), experiment.Algorithm.Options);
        if (algorithm == FedAu.Entry)
            return FedAu.ChooseRate(options, stage.ParticipationRate);
        if (algorithm == ServerOptimizer.Entry)
            return ServerOptimizer.ChooseDefaultRate(options);

        var usual = FindUsualRate(experiment)!.Value;
        if (!HasRateForStaleness(algorithm) || experiment.Schedule?.Staleness.Options.NumberOrNull("factor") is not { } weight)
            return usual;

        // Momentum keeps the weight of the updates, and an adaptive server undoes it.
        var factor = algorithm == FedAvgM.Entry ? 1 - options.Number("beta1") : ScaleRate(algorithm.Name, options, weight);
        return Math.Round(usual * factor, digits: 12);
    }

    // With this factor, the 1/weight steps that replace a synchronous round move the model about as far. Adagrad's steps shrink with the
    // root of their number. Momentum builds up within those steps, and overshoots with stale updates unless its gain is taken back.
    private static double ScaleRate(string rule, OptionValues options, double weight) => rule switch
    {
        OptimizerRules.ServerOnly => 1,
        "adagrad" or "fedadagrad" => Math.Sqrt(weight),
        "momentum" or "nesterov" => weight * (1 - options.Number("momentum")),
        _ => weight,
    };

    private static int CountNodeSteps(Experiment experiment, int nodes) =>
        (int)Math.Clamp((long)experiment.Rounds * experiment.Algorithm.Options.Integer("events_per_round") / nodes, 1, int.MaxValue);
}
