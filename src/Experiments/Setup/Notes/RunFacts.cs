namespace Starling.Experiments.Setup.Notes;

/// <summary>What a loaded run will do, as far as it decides whether a key can have an effect. Costly facts are computed once.</summary>
internal sealed class RunFacts(RunSetup setup)
{
    private const double Rounding = 1e-5;

    private readonly Lazy<int?> _mostSteps = new(() => CountMostSteps(setup));
    private readonly Lazy<RoundSizes> _sizes = new(() => RoundSizes.Predict(setup));

    public RunSetup Setup => setup;

    public Experiment Experiment => setup.Experiment;

    public AlgorithmEntry Algorithm => AlgorithmFacts.EntryOf(Experiment);

    /// <summary>The most steps that the local solver of any client takes in a round, or null if that is not known.</summary>
    public int? MostSteps => _mostSteps.Value;

    public RoundSizes Sizes => _sizes.Value;

    public bool CompressesUploads => Experiment.Compression.Up.Kind != "none";

    /// <summary>Whether every aggregation or gossip step has all clients. An external client may always miss one.</summary>
    public bool HasAllClients => !setup.HasExternalClients && RoundSizes.FindCauseOfAbsence(setup) is null
        && (setup.IsGossip || Sizes.Least >= setup.Clients);

    /// <summary>Whether a round's first gossip step leaves nothing to mix, as on the complete graph.</summary>
    public bool SettlesInOneStep => setup.Mixing is { } mixing && (mixing.IsFixed || Experiment.BuiltIn.Topology == Pairs.Kind.Name)
        && Experiment.Aggregation is null && IsProjection(mixing.First) && HasAllClients;

    /// <summary>The number of rounds or steps for which <c>local.schedule</c> is asked.</summary>
    public long ScheduleLength => (long)Experiment.Rounds * (setup.Local.CountsSteps ? setup.Local.Steps ?? 1 : 1);

    /// <summary>Whether <c>local.schedule</c> changes the learning rate or the momentum before the run ends.</summary>
    public bool FollowsSchedule => setup.Local.Rates is { } rates
        && (rates.Momentum is not null || Enumerable.Range(0, (int)ScheduleLength).Any(t => rates.Rate(t) != setup.Local.LearningRate));

    /// <summary>Whether a round can end before all its clients have replied.</summary>
    public bool EndsRoundsEarly => Experiment.Schedule?.Options is { } options
        && ((options["wait_for"] ?? options["deadline"] ?? options["tolerate"]) is not null || options.NumberOrNull("over_selection") > 1);

    public bool CanBeStale => ExplainFreshUpdates() is null;

    public bool WeighsStaleUpdates => BookkeepingSetup.WeighsStaleUpdates(Experiment) && CanBeStale;

    public string DescribeScheduleEnd() => $"the run ends after {ScheduleLength} {(setup.Local.CountsSteps ? "steps" : "rounds")}";

    /// <summary>Returns why no update can be stale, with a remedy. Returns null if one can.</summary>
    public string? ExplainFreshUpdates()
    {
        if (!BookkeepingSetup.CanBeStale(Experiment))
            return "no update is stale unless schedule.late is set to use";
        var options = Experiment.Schedule!.Options;
        var kind = Experiment.Schedule.Kind;
        if (kind == "rounds" && !EndsRoundsEarly && !setup.HasExternalClients)
            return "no update is stale while rounds wait for all their clients; set wait_for or deadline";
        if (kind is not ("asynchronous" or "buffered"))
            return null;
        var concurrency = Math.Min(options.IntegerOrNull("concurrency") ?? int.MaxValue, setup.Clients);
        var size = options.IntegerOrNull("size") ?? 1;
        if (size >= setup.Clients)
            return "no update is stale if the buffer holds all clients; lower schedule.size";
        if (concurrency == 1)
            return "no update is stale if only one client trains at a time; raise schedule.concurrency";
        if (options["refill"] is "aggregation" && concurrency == size)
            return "no update is stale if all running clients start after an aggregation and fill the next one; raise schedule.concurrency";
        return null;
    }

    // Steps on a personal model, and the code of a plug-in, may use the solver more often or keep a state of their own.
    private static int? CountMostSteps(RunSetup setup)
    {
        var experiment = setup.Experiment;
        var entry = AlgorithmFacts.EntryOf(experiment);
        var usesSolver = AlgorithmFacts.IsPlugIn(entry) ? entry.TakesOptimizer : entry.MoreStepsOption is null;
        if (!usesSolver || PlugInChecks.UsesInPython(experiment, "f.momentum") || setup.Architecture.HasOwnTraining)
            return null;
        if (setup.Local.Steps is null && setup.ClientsWithData < setup.Clients && setup.Local.BatchSize is not null)
            return null;
        var sizes = Enumerable.Range(0, setup.Local.Steps is null ? setup.ClientsWithData : 0).Select(setup.Data.Partition.Count);
        return setup.Local.StepsFor(sizes.DefaultIfEmpty(1).Max()) + AlgorithmFacts.PersonalSteps(experiment);
    }

    // Tests W² = W with one irregular vector, which takes as long as one gossip step.
    private static bool IsProjection(MixingMatrix w)
    {
        if (w.FirstUnbalancedRow() is not null)
            return false;
        double[] x = [.. Enumerable.Range(1, w.Nodes).Select(node => Math.Sqrt(node) * node % 1)];
        var (once, twice) = (new double[w.Nodes], new double[w.Nodes]);
        w.Apply(x, once);
        w.Apply(once, twice);
        return once.Zip(twice).All(pair => Math.Abs(pair.First - pair.Second) < Rounding);
    }
}
