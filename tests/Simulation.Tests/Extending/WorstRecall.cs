namespace Starling.Simulation.Tests.Extending;

/// <summary>The lowest per-class recall.</summary>
public static class WorstRecall
{
    /// <summary>The catalogue entry: name, description and columns.</summary>
    public static Metric Metric { get; } = new(
        "worst_recall",
        "The lowest per-class recall.",
        OfClasses: true,
        new MetricColumn<TestResults>("worst_recall", "Lowest recall of a class on the test samples", t => t.Confusion.Recall.Min()));
}
