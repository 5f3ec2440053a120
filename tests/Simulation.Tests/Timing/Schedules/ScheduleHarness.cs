namespace Starling.Simulation.Tests.Timing.Schedules;

/// <summary>Schedules without training: the events of small experiments as text.</summary>
internal static class ScheduleHarness
{
    /// <summary>An experiment of softmax regression with 64 features and 10 classes: messages of 2,600 bytes, one step on all samples.</summary>
    /// <param name="data">A federated NPZ file of tests/golden/data.</param>
    /// <param name="sets">Assignments as on the command line.</param>
    public static RunSetup Load(string data, params IReadOnlyList<string> sets)
    {
        var text = $$"""
            seed: 1
            rounds: 20
            device: cpu
            parallelism: 1
            data: { source: federated-npz, path: {{Path.Combine(GoldenCase.Root, "data", data)}} }
            model: { kind: linear }
            local: { steps: 1, batch_size: full, learning_rate: 0.5 }
            algorithm: { name: fedavg, weighting: uniform }
            """;
        return ExperimentSetup.Load(ExperimentFile.Parse(text, "schedule.yaml", sets));
    }

    /// <summary>The first aggregations: instants in ms, and each update's client with its staleness.</summary>
    public static string Events(RunSetup setup, int count)
    {
        var schedule = new DrySchedule(setup, DryRun.Measure(setup));
        return string.Join("; ", Enumerable.Range(0, count).Select(_ => Text(schedule.Next())));
    }

    /// <summary>An aggregation such as <c>102.4 A0 B2</c>.</summary>
    public static string Text(Aggregation aggregation) => string.Join(' ', [
        $"{aggregation.Time!.Value / 1_000_000m}",
        .. aggregation.Updates.Select(update => $"{(char)('A' + update.Client)}{aggregation.Version - update.Version}"),
    ]);
}
