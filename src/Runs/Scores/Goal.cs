namespace Starling.Runs.Scores;

/// <summary>A target and the cost that is counted until a run reaches it, as in <c>seconds_to:train_loss=0.1</c>.</summary>
/// <param name="Target">In the unit of metrics.csv, so an accuracy is a fraction.</param>
internal sealed record Goal(Budget Cost, Measure Metric, double Target)
{
    private const string Separator = "_to:";

    /// <summary>Whether the user has named the metric. Otherwise it is the accuracy of the models that are used.</summary>
    public bool NamesColumn { get; init; } = !Metric.IsPlainAccuracy;

    /// <summary>The text that <see cref="Parse"/> reads.</summary>
    public string Name
    {
        get
        {
            var column = NamesColumn ? $"{Metric.Name}=" : "";
            return string.Create(CultureInfo.InvariantCulture, $"{NameCost(Cost)}{Separator}{column}{Target:g}");
        }
    }

    /// <summary>The target in words, such as "accuracy 90 %".</summary>
    public string TargetTitle => $"{Metric.Title} {Metric.FormatTarget(Target)}";

    /// <summary>Returns a goal for the accuracy of the models that are used.</summary>
    public static Goal ForAccuracy(Budget cost, double target) => new(cost, Measure.Accuracy, target);

    /// <summary>Reads the value of <c>--measure</c>, or returns null if it names no target.</summary>
    /// <exception cref="InputException">The cost, the column or the target is invalid.</exception>
    public static Goal? Parse(string text)
    {
        if (text.Split(Separator) is not [var name, var rest] || rest is "max" or "min")
            return null;
        var costs = Enum.GetValues<Budget>().ToDictionary(NameCost);
        if (!costs.TryGetValue(name, out var cost))
            throw new InputException($"--measure {text}: '{name}' is not a cost; allowed: {string.Join(", ", costs.Keys)}.");
        var parts = rest.Split('=', 2);
        var metric = parts.Length == 2 ? Measure.Parse(parts[0]) : Measure.Accuracy;
        if (metric.IsFinalOnly)
            throw new InputException($"--measure {text}: {metric.Column} is known only after the last round; use --measure {metric.Name}.");
        if (Configuration.ParseNumber(parts[^1]) is not { } target)
            throw new InputException($"--measure {text}: the target must be a number, as in {name}_to:0.9 or {name}_to:train_loss=0.05.");
        if (metric.TargetError(target) is { } error)
            throw new InputException($"--measure {text}: {error}");
        return new(cost, metric, target) { NamesColumn = parts.Length == 2 };
    }

    public Measure ToMeasure()
    {
        var cost = Cost == Budget.Seconds ? "time" : NameCost(Cost).Replace('_', ' ');
        var target = Metric == Measure.Accuracy ? Metric.FormatTarget(Target) : TargetTitle;
        return new(Metric.Column, $"{cost} to {target}", IsShare: false) { Goal = this, IsGeometric = true };
    }

    /// <summary>Whether an experiment's <c>stop_at_accuracy</c> cannot end a run before the target.</summary>
    public bool AllowsStop(Experiment experiment) => Metric.IsPlainAccuracy && experiment.Evaluation.StopAtAccuracy >= Target;

    /// <summary>Returns why an experiment that records the metric cannot be scored, or null.</summary>
    public string? FindError(string file, RunSetup setup)
    {
        if (Cost == Budget.Seconds && setup is { Time: null, NewExchanges: null, HasRealTime: false })
            return $"--measure {Name}: {file} has no simulated time; add a devices section to every experiment.";
        if (Metric.IsPlainAccuracy && setup.Experiment.Evaluation.StopAtAccuracy < Target)
            return $"--measure {Name}: {file} stops at a lower accuracy; add --set evaluation.stop_at_accuracy=null.";
        return null;
    }

    private static string NameCost(Budget cost) => cost == Budget.BytesUp ? "bytes_up" : cost.ToString().ToLowerInvariant();
}
