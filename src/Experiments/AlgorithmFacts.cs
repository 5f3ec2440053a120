namespace Starling.Experiments;

/// <summary>What an experiment's algorithm declares, which is known before anything is loaded.</summary>
internal static class AlgorithmFacts
{
    public static AlgorithmEntry EntryOf(Experiment experiment) => experiment.Catalogue.Algorithms.Named(experiment.Algorithm.Name);

    public static bool IsPlugIn(AlgorithmEntry entry) => entry.Implementation.Assembly != typeof(AlgorithmEntry).Assembly;

    /// <summary>Whether a plug-in aggregates with its own code. Only a Python class can inherit that of FedAvg.</summary>
    public static bool HasOwnServer(AlgorithmEntry entry) => IsPlugIn(entry) && !entry.PythonFeatures.Contains("inherited server");

    /// <summary>The rounds after which messages have other lengths for all participants; null where there is no such round.</summary>
    public static int? WarmUp(Experiment experiment) => EntryOf(experiment).WarmUpOption is { } option
        ? experiment.Algorithm.Options.Integer(option)
        : null;

    /// <summary>Whether workers hold each other's samples, so that the gradient is complete without the stragglers.</summary>
    public static bool UsesCoding(Experiment experiment) => experiment.BuiltIn.Algorithm is "gradient_coding" or "sequential_coding";

    /// <summary>Last local steps of a round that its updates do not see.</summary>
    public static int LateSteps(Experiment experiment) =>
        EntryOf(experiment).LateStepsOption is { } option ? experiment.Algorithm.Options.Integer(option) : 0;

    /// <summary>The number of models whose loss a participant computes in order to choose one, or 0 if it has no choice to make.</summary>
    public static int ModelCount(Experiment experiment) =>
        EntryOf(experiment).ModelCountOption is { } option ? experiment.Algorithm.Options.Integer(option) : 0;

    /// <summary>The option that makes every client take part in every round; null: none does.</summary>
    public static Option? NeedsEverybody(Experiment experiment) =>
        EntryOf(experiment).NeedsEverybody(name => experiment.Algorithm.Options[name]);

    /// <summary>Steps of the personal part alone in a round.</summary>
    public static int PersonalSteps(Experiment experiment) => experiment.Model.Parts?.IntegerOrNull("personal_steps") ?? 0;

    /// <summary>Whether different widths are assigned in turn, and neither by a budget nor by one entry per client.</summary>
    public static bool RepeatsWidths(Experiment experiment, int clients) =>
        WidthsOf(experiment) is { } widths && widths.Count < clients && widths.Distinct().Count() > 1
        && experiment.Algorithm.Options.NanosecondsOrNull("budget") is null;

    /// <summary>The widths of the sub-models, or null if the algorithm trains none.</summary>
    public static IReadOnlyList<double>? WidthsOf(Experiment experiment) =>
        EntryOf(experiment).TrainsSubModels ? experiment.Algorithm.Options.List<double>("widths") : null;
}
