namespace Starling.Runs.Drawings;

/// <summary>What an axis measures.</summary>
/// <param name="Label">Its name; empty if the title names it.</param>
/// <param name="Unit">Its unit.</param>
/// <param name="MayBeLog">Whether the axis becomes logarithmic if the values span more than two decades.</param>
internal sealed record Quantity(string Label, Unit Unit, bool MayBeLog = false)
{
    public static Quantity Rounds { get; } = new("round", Unit.Count);

    public static Quantity Loss { get; } = new("", Unit.Number, MayBeLog: true);

    public static Quantity Accuracy { get; } = new("", Unit.Share);

    /// <summary>Returns what the column <c>simulated_seconds</c> holds.</summary>
    public static string NameTime(bool isReal) => isReal ? "real time" : "simulated time";
}

/// <summary>A labelled value on an axis.</summary>
internal sealed record Tick(double Value, string Text);

/// <summary>A range of values with ticks. Use <see cref="Fit"/> for numbers, and the constructor for categories.</summary>
/// <param name="Start">The value at the left or lower end, in base units such as bytes. It may exceed <paramref name="End"/>.</param>
/// <param name="End">The value at the right or upper end.</param>
/// <param name="Ticks">The ticks within the range.</param>
/// <param name="Caption">The name and unit of the axis.</param>
/// <param name="IsLog">Whether the scale is logarithmic.</param>
internal sealed record Axis(double Start, double End, IReadOnlyList<Tick> Ticks, string Caption = "", bool IsLog = false)
{
    private const int Intervals = 5, MaxDecades = 6;
    private const double Tolerance = 1e-9;

    /// <summary>Chooses the range, unit and ticks for finite values. Counts, bytes and times start at zero.</summary>
    /// <param name="tight">Whether the axis ends at the extreme values instead of the ticks that enclose them.</param>
    public static Axis Fit(Quantity quantity, IEnumerable<double> values, bool tight = false)
    {
        double[] all = [.. values.DefaultIfEmpty()];
        var (size, unit) = NumberFormat.ScaleFor(quantity.Unit, all.Max());
        var (min, max) = (quantity.Unit is Unit.Count or Unit.Bytes or Unit.Seconds ? 0 : all.Min() / size, all.Max() / size);
        var isLog = quantity.MayBeLog && min > 0 && max > 100 * min;
        var ticks = isLog ? LogTicks(min, max) : LinearTicks(min, max, integers: quantity.Unit == Unit.Count);
        (min, max) = tight && max > min ? (min, max) : (ticks[0], ticks[^1]);
        var shown = ticks.Where(tick => tick >= min - (Tolerance * Math.Abs(min)) && tick <= max + (Tolerance * Math.Abs(max)));
        var caption = string.Join(", ", new[] { quantity.Label, unit, isLog ? "log scale" : "" }.Where(part => part != ""));
        return new(min * size, max * size, [.. shown.Select(tick => new Tick(tick * size, NumberFormat.Tick(tick)))], caption, isLog);
    }

    /// <summary>Chooses a logarithmic axis for positive values, however narrow their range is.</summary>
    public static Axis FitLog(Quantity quantity, IEnumerable<double> values)
    {
        double[] all = [.. values.DefaultIfEmpty(1)];
        var (size, unit) = NumberFormat.ScaleFor(quantity.Unit, all.Min());
        var (min, max) = (all.Min() / size, all.Max() / size);
        var ticks = (max / min) switch
        {
            < 3 => LinearTicks(min, max, integers: false),
            < 300 => SubdivideDecades(min, max),
            _ => LogTicks(min, max),
        };
        var caption = string.Join(", ", new[] { quantity.Label, unit, "log scale" }.Where(part => part != ""));
        Tick[] labelled = [.. ticks.Select(tick => new Tick(tick * size, NumberFormat.Tick(tick)))];
        return new(labelled[0].Value, labelled[^1].Value, labelled, caption, IsLog: true);
    }

    /// <summary>Rounds a distance between ticks up to 1, 2 or 5 times a power of ten.</summary>
    public static double RoundStep(double distance)
    {
        var power = PortableMath.Pow(10, Math.Floor(PortableMath.Log10(distance)));
        return power * ((distance / power) switch { <= 1 => 1, <= 2 => 2, <= 5 => 5, _ => 10 });
    }

    /// <summary>The position of a value, from 0 at the start to 1 at the end.</summary>
    public double Position(double value) =>
        IsLog ? PortableMath.Log(value / Start) / PortableMath.Log(End / Start) : (value - Start) / (End - Start);

    private static double[] LinearTicks(double min, double max, bool integers)
    {
        if (max - min <= Tolerance * Math.Abs(max))
        {
            var half = min == 0 ? 1 : Math.Abs(min) / 10;
            (min, max) = (min - half, max + half);
        }

        var step = Math.Max(integers ? 1 : 0, RoundStep((max - min) / Intervals));
        var (first, last) = ((long)Math.Floor((min / step) + Tolerance), (long)Math.Ceiling((max / step) - Tolerance));
        return [.. Enumerable.Range(0, (int)(last - first) + 1).Select(i => (first + i) * step)];
    }

    private static double[] SubdivideDecades(double min, double max)
    {
        double[] ticks = [.. LogTicks(min / 2, max).SelectMany(power => new[] { power, 2 * power, 5 * power })];
        var first = Array.FindLastIndex(ticks, tick => tick <= min * (1 + Tolerance));
        var last = Array.FindIndex(ticks, tick => tick >= max * (1 - Tolerance));
        return ticks[first..(last + 1)];
    }

    private static double[] LogTicks(double min, double max)
    {
        var (first, last) = ((int)Math.Floor(PortableMath.Log10(min) + Tolerance), (int)Math.Ceiling(PortableMath.Log10(max) - Tolerance));
        var step = Math.Max(1, (last - first + MaxDecades - 1) / MaxDecades);
        var count = (last - first + step - 1) / step;
        return [.. Enumerable.Range(0, count + 1).Select(i => PortableMath.Pow(10, first + (i * step)))];
    }
}
