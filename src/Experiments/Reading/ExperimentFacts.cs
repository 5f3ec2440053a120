using System.Runtime.CompilerServices;

namespace Starling.Experiments.Reading;

/// <summary>Combines the facts that an experiment's kinds and options declare.</summary>
internal sealed class ExperimentFacts
{
    private static readonly ConditionalWeakTable<Experiment, ExperimentFacts> _known = [];

    private ExperimentFacts(Experiment experiment)
    {
        // The earlier default of this key is the number of rounds.
        if (experiment.KeepsDefault(DerivedDefaults.Total))
            KeyDependingOnRounds = DerivedDefaults.Total;
        AddSection(ExperimentSchema.Root(experiment.Catalogue), experiment, "");
    }

    public int GradientFactor { get; private set; } = 1;

    /// <summary>The first key whose effect depends on <c>rounds</c>, or null if the run can be extended.</summary>
    public string? KeyDependingOnRounds { get; private set; }

    public static ExperimentFacts Collect(Experiment experiment) => _known.GetValue(experiment, _ => new(experiment));

    /// <summary>Whether a dotted key defines the problem and not the method, so that tuning it selects the easiest problem.</summary>
    public static bool DefinesProblem(string key)
    {
        var section = ExperimentSchema.Root(Catalogue.BuiltIn);
        var definesProblem = false;
        foreach (var name in key.Split('.'))
        {
            var owner = section?.Kinds.Where(kind => kind.Options.Any(each => each.Name == name)).MinBy(kind => kind.IsMethod);
            var option = (owner?.Options ?? section?.Keys)?.FirstOrDefault(each => each.Name == name);
            definesProblem = option?.DefinesProblem ?? (definesProblem && owner?.IsMethod != true);
            section = option?.Section;
        }

        return definesProblem;
    }

    private void AddSection(SectionSpec section, object record, string path)
    {
        foreach (var (option, value) in RecordBinder.Walk(section, record))
        {
            var key = SectionReader.Join(path, option.Name);
            if (option.DependsOnRounds?.Invoke(value) == true)
                KeyDependingOnRounds ??= key;
            var kind = option.Name == section.Selector ? section.Kinds.Named((string)value!) : null;
            if (kind is null && (value is null || value.Equals(option.Default)))
                continue;
            GradientFactor *= kind?.GradientFactor ?? option.GradientFactor;
            if (option.Kind == OptionKind.Section)
                AddSection(option.Section!, value!, key);
        }
    }
}
