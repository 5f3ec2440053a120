namespace Starling.Simulation.Tests.Harness;

/// <summary>Compares an undisturbed run with one that has two threads, is interrupted and resumes.</summary>
internal static class Interruption
{
    /// <param name="after">The round after which the second run is interrupted.</param>
    public static void AssertSameRounds(Experiment experiment, int after)
    {
        var whole = new Recorder();
        whole.Run(experiment);
        using var stop = new CancellationTokenSource();
        var first = new Recorder
        {
            Then = record =>
            {
                if (record.Round == after)
                    stop.Cancel();
            },
        };
        Assert.ThrowsAny<OperationCanceledException>(() =>
            new Simulator(TimeProvider.System).Run(experiment with { Parallelism = 2 }, first, stop.Token));
        var rest = new Recorder();
        Simulator.Resume(first.Directory, rest, CancellationToken.None);

        Assert.Equal(whole.Records.Select(Row), first.Records.Concat(rest.Records).Select(Row));
        string[] ofNodes = experiment.Evaluation.PerNode ? ["evaluation.npz", "graph.npz"] : [];
        Assert.All((string[])["participation.npz", "clients.csv", "views.json", .. ofNodes], name => Assert.Equal(
            File.ReadAllBytes(Path.Combine(whole.Directory, name)), File.ReadAllBytes(Path.Combine(first.Directory, name))));
    }

    private static string Row(RoundRecord record) =>
        MetricsCsv.Line(record with { WallSeconds = 0, EvaluationSeconds = 0 }, [.. record.Extra?.Keys.Order(StringComparer.Ordinal).ToArray() ?? []]);
}
