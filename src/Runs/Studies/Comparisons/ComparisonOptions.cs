namespace Starling.Runs.Studies.Comparisons;

/// <summary>How arms are compared.</summary>
internal sealed record ComparisonOptions
{
    /// <summary>Name of the arm that the others are compared with; null: the first one.</summary>
    public string? Baseline { get; init; }

    /// <summary>The metric that is compared; null: the first default metric that all runs have.</summary>
    public Measure? Measure { get; init; }

    /// <summary>The budget that is held equal. The default is rounds.</summary>
    public Budget At { get; init; }

    /// <summary>How a run is scored. The default is the mean of the last quarter.</summary>
    public RunResultKind Result { get; init; }

    /// <summary>The accuracy or loss to which rounds are counted; null: the result of the baseline.</summary>
    public double? Target { get; init; }

    /// <summary>
    /// Whether to compute what studies of format 1 stored, in order to verify them. They did not check <see cref="Comparability"/>, scored
    /// each run on its own evaluations, and averaged exploded losses.
    /// </summary>
    public bool AsFormat1 => Format == 1;

    /// <summary>
    /// The study format whose rules apply. Before format 4, an algorithm with personal models got a verdict on its global model.
    /// </summary>
    public int Format { get; init; } = StudyFile.NewestFormat;

    /// <summary>Whether <see cref="Measure"/> was filled in with the default, and not selected by the user.</summary>
    public bool IsDefaultMeasure { get; init; }

    public bool HasSelectedMeasure => Measure is not null && !IsDefaultMeasure;

    /// <summary>Other names for the arms, or null.</summary>
    public ArmLabels? Labels { get; init; }

    /// <summary>Returns the arms with their labels and their usable seeds, and the options that refer to these arms.</summary>
    public (IReadOnlyList<Arm> Arms, ComparisonOptions Options) PrepareArms(IReadOnlyList<Arm> arms)
    {
        var (renamed, baseline) = Labels?.Rename(arms, Baseline) ?? (arms, Baseline);

        // In an earlier study, a column of such a name is a plug-in's test metric.
        var isOfPlugIn = Format <= StudyFile.FormatWithoutRatios && Measure is { IsOfObjective: true };
        var measure = isOfPlugIn ? Measure! with { IsOfObjective = false } : Measure;
        return (UndefinedAuc.RemoveSeeds(renamed, measure), this with { Baseline = baseline, Labels = null, Measure = measure });
    }

    /// <exception cref="InputException">An option would have no effect with the selected measure.</exception>
    public void RejectUnusedOptions()
    {
        if (Measure is not { UsesBudget: false })
            return;
        (string Name, bool IsGiven)[] options = [("--at", At != default), ("--result", Result != default), ("--target", Target.HasValue)];
        foreach (var (name, isGiven) in options)
        {
            if (isGiven)
                throw new InputException($"{name}: this option does not apply to {Measure.Name}; remove it, or use another --measure.");
        }
    }
}
