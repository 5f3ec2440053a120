using System.Globalization;

namespace Starling.Bench;

/// <summary>A program whose runs are timed.</summary>
/// <param name="Name">What it is called in the table.</param>
/// <param name="Measure">Runs it once; gets the number of the run, 1-based.</param>
internal sealed record Contender(string Name, Func<int, CancellationToken, Task<Measurement>> Measure);

/// <summary>The runs of one contender.</summary>
/// <param name="Name">What it is called in the table.</param>
/// <param name="Runs">In the order in which they were made.</param>
internal sealed record Score(string Name, IReadOnlyList<Measurement> Runs)
{
    /// <summary>Median of the seconds per round.</summary>
    public double SecondsPerRound => Median(Runs.Select(run => run.SecondsPerRound));

    /// <summary>Median of the seconds from start to end.</summary>
    public double TotalSeconds => Median(Runs.Select(run => run.TotalSeconds));

    /// <summary>Most resident memory of any run.</summary>
    public long PeakBytes => Runs.Max(run => run.PeakBytes);

    /// <summary>Median test accuracy, or null.</summary>
    public double? Accuracy => Runs.Any(run => run.Accuracy is null) ? null : Median(Runs.Select(run => run.Accuracy!.Value));

    /// <summary>The middle value; of an even number, the mean of the two in the middle.</summary>
    public static double Median(IEnumerable<double> values)
    {
        var sorted = values.Order().ToArray();
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    /// <summary>Divides the total time of each run by that of the run with which it alternated.</summary>
    public double[] ListTimeRatios(Score other) => [.. Runs.Zip(other.Runs, (own, paired) => own.TotalSeconds / paired.TotalSeconds)];
}

/// <summary>Contenders run in turn, so that what else the machine does slows down all of them alike.</summary>
internal static class Contest
{
    /// <summary>Runs every contender once, then again.</summary>
    /// <param name="contenders">The programs, in this order.</param>
    /// <param name="runs">How often, at least 1.</param>
    /// <param name="cancellation">Stops between and within runs.</param>
    /// <param name="before">Awaited before each turn, or null.</param>
    public static async Task<IReadOnlyList<Score>> RunAsync(
        IReadOnlyList<Contender> contenders, int runs, CancellationToken cancellation, Func<Task>? before = null)
    {
        var measured = contenders.Select(_ => new List<Measurement>()).ToArray();
        for (var run = 1; run <= runs; run++)
        {
            await (before?.Invoke() ?? Task.CompletedTask);
            for (var i = 0; i < contenders.Count; i++)
            {
                var measurement = await contenders[i].Measure(run, cancellation);
                measured[i].Add(measurement);
                Console.Error.WriteLine($"run {run} of {runs}, {contenders[i].Name}: {Cells.Seconds(measurement.SecondsPerRound)} per round");
            }
        }

        return [.. contenders.Select((contender, i) => new Score(contender.Name, measured[i]))];
    }
}

/// <summary>Numbers and tables as the page shows them.</summary>
internal static class Cells
{
    /// <summary>A time without a unit. It has three significant digits, because further ones are noise.</summary>
    public static string Time(double time)
    {
        var rounded = double.Parse(time.ToString("G3", CultureInfo.InvariantCulture), CultureInfo.InvariantCulture);
        return NumberFormat.Number(rounded);
    }

    /// <summary>A time in seconds.</summary>
    public static string Seconds(double seconds) => $"{Time(seconds)} s";

    /// <summary>A time in milliseconds.</summary>
    public static string Milliseconds(double seconds) => $"{Time(1000 * seconds)} ms";

    /// <summary>A ratio with two decimals, or two significant digits below 0.1.</summary>
    public static string Ratio(double ratio) =>
        ratio < 0.1 ? NumberFormat.Number(ratio, 2) : ratio.ToString("0.00", CultureInfo.InvariantCulture);

    /// <summary>Memory in megabytes of 10⁶ bytes, at least two significant digits.</summary>
    public static string Megabytes(long bytes) => bytes == 0 ? "-" : $"{NumberFormat.Number(bytes / 1e6, 2)} MB";

    /// <summary>A share in per cent.</summary>
    public static string Percent(double? share) => share is { } value ? NumberFormat.Percent(value, 1) : "-";

    /// <summary>Rows of a Markdown table, the first one its heading.</summary>
    public static string Table(IReadOnlyList<string> heading, IEnumerable<IReadOnlyList<string>> rows) =>
        string.Join('\n', rows.Prepend([.. heading.Select(_ => "---")]).Prepend(heading).Select(cells => $"| {string.Join(" | ", cells)} |"));
}
