using static Starling.Runs.Formatting.NumberFormat;

namespace Starling.Runs.Observations;

/// <summary>What time and bytes went into.</summary>
internal static class CostObservations
{
    // More than half: no other cause can take as much.
    private const double Most = 0.5;

    // Four fifths: then the compressed direction can save little more, whatever is done to it.
    private const double Dominant = 0.8;

    /// <summary>An algorithm declares more passes than Starling has counted.</summary>
    public static Observation SurplusPasses { get; } = new("surplus_passes", run =>
    {
        var counted = run.Records.Sum(record => record.Gradients);
        if (run.IsRunning || run.Records.Any(record => record.Gradients is null) || !(counted < run.DeclaredGradients))
            return null;
        return $"Simulated time covers the {run.DeclaredGradients} per-sample gradients that {run.Algorithm.Name} declares, but {counted} "
            + "were counted. Lower its `passes`, unless the surplus is other work, such as a teacher's forward pass.";
    });

    /// <summary>Clients wait for the slowest for most of the simulated time.</summary>
    public static Observation Waiting { get; } = new("waiting", run =>
    {
        int[] last = [.. run.Records.Select(r => (int?)r.ExtraOf("critical_client")).OfType<int>()];
        var idle = IdleShare(run.Records);
        if (last.Length == 0 || idle < Most || run.Experiment.UsesCollectives || run.Mixing is not null
            || run.Experiment is { Schedule.Kind: not "rounds" } or { HasExternalClients: true })
            return null;
        if (run.Records.Count(r => r.ExtraOf(NetworkColumns.Silent.Name) > 0) is > 0 and var silent)
        {
            return $"Participating clients are idle for {Percent(idle)} of the simulated time: rounds wait for stragglers, and {silent} of "
                + $"{run.Records.Count} waited for clients that dropped out. Lower secure_aggregation.phase_seconds to time out sooner.";
        }

        if (run.Experiment.Hierarchy is not null)
        {
            return $"Participating clients are idle for {Percent(idle)} of the simulated time, waiting for stragglers or for the cloud. "
                + "Increase hierarchy.cloud_every to wait for the cloud less often.";
        }

        var mustWait = run.Algorithm.NeedsFullParticipation || AlgorithmFacts.NeedsEverybody(run.Experiment) is not null;
        if (mustWait || run.Experiment.Schedule?.Options["wait_for"] is not null || SelectsByLoss(run))
            return null;
        var (slowest, count) = last.CountBy(client => client).MaxBy(pair => pair.Value);
        return $"Participating clients are idle for {Percent(idle)} of the simulated time because rounds wait for stragglers, most often "
            + $"for client {slowest} ({count} of {run.Records.Count} rounds). Set schedule.wait_for to end a round before the slowest "
            + "clients reply.";
    });

    /// <summary>The workers of the GPUs wait for more than a third of a run. That says nothing about the load of the GPUs.</summary>
    public static Observation GpusWait { get; } = new("gpus_wait", run =>
    {
        if (run.GpuIdleShare is not (> 1.0 / 3 and var idle))
            return null;
        return run.HasVectorsOnGpu
            ? $"The Python worker waited for the engine or for samples for {Percent(idle)} of the time. Make samples cheaper to read, "
                + "evaluate less often, or use larger batches."
            : $"For {Percent(idle)} of the time, the Python workers waited for each other or for the engine, which keeps the vectors on "
                + "the host. With one GPU, they stay on it for a built-in algorithm, and for a Python one with device_tensors = True.";
    });

    /// <summary>Messages take longer than the clients' work.</summary>
    public static Observation Transfers { get; } = new("transfers", run =>
    {
        var (work, messages) = (run.Times?.Sum(time => (double)time.Work) ?? 0, run.Times?.Sum(time => (double)time.Down + time.Up) ?? 0);
        return messages == 0 || messages < Most * (work + messages) ? null
            : $"Clients spend {Percent(messages / (work + messages))} of their simulated time on communication and the rest on "
                + $"computation. {Shorter(run)}";
    });

    /// <summary>Messages are compressed in one direction, and nearly all bytes go in the other.</summary>
    public static Observation OneDirectionCompressed { get; } = new("one_direction_compressed", run =>
    {
        var (isUp, isDown) = (IsCompressed(run.Experiment.Compression.Up), IsCompressed(run.Experiment.Compression.Down));
        var (up, down) = (run.Records.Sum(r => r.Cost.Up.Total), run.Records.Sum(r => r.Cost.Down.Total));
        if (run.Mixing is not null || isUp == isDown || (isUp ? down : up) < Dominant * (up + down))
            return null;
        if (isUp ? !CanCompressDown(run) : run.Experiment.SecureAggregation is { Bits: not 32 })
            return null;
        if (isUp)
        {
            return $"Only uploads are compressed, and downloads from the server account for {Percent(down / (up + down))} of all bytes. "
                + "Set compression.down to reduce them.";
        }

        var isSecure = run.Experiment.SecureAggregation is not null;
        return $"Only downloads are compressed, and uploads to the server account for {Percent(up / (up + down))} of all bytes. "
            + (isSecure ? "Set secure_aggregation.bits: 16 to halve them." : "Set compression.up to reduce them.");
    });

    // Over the whole time, so that a long round counts more than a short one.
    private static double IdleShare(IReadOnlyList<RoundRecord> records)
    {
        var (idle, start) = (0.0, 0.0);
        foreach (var record in records)
        {
            var end = (double?)record.SimulatedSeconds ?? start;
            idle += (record.ExtraOf("idle_share") ?? 0) * (end - start);
            start = end;
        }

        return start > 0 ? idle / start : 0;
    }

    private static string Shorter(ObservedRun run) => run.Algorithm switch
    {
        _ when run.Experiment.SecureAggregation is { Bits: 32 } => "Set secure_aggregation.bits: 16 to halve the size of updates.",
        { Compression: not CompressionUse.None }
            when run.Experiment.SecureAggregation is null && !IsCompressed(run.Experiment.Compression.Up) =>
            "Set compression to reduce the message size.",
        { Kind: AlgorithmKind.Federated, ExchangeOf: null } =>
            "More local steps per round (local.steps) reduce the number of messages needed.",
        _ => "Use `starling time FILE` to see the effect of faster links.",
    };

    private static bool CanCompressDown(ObservedRun run) =>
        run.Algorithm.Compression == CompressionUse.Optional && run.Experiment.Schedule is null or { Kind: "rounds" }
        && !SelectsByLoss(run) && run.Experiment.Hierarchy is null && !PlugInChecks.UsesInPython(run.Experiment, "message", "sends")
        && !run.Experiment.UsesCollectives && run.Algorithm.CycleOf?.Invoke(run.Experiment.Algorithm.Options) is null;

    private static bool SelectsByLoss(ObservedRun run) =>
        run.Experiment.Catalogue.Participation.Named(run.Experiment.Participation.Kind).Traits.Contains(Trait.LossReports.Needed);

    private static bool IsCompressed(CompressorSection section) => section.Kind != "none";
}
