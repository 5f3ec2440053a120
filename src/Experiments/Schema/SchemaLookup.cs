namespace Starling.Experiments.Schema;

/// <summary>Finds the built-in option behind a dotted key.</summary>
internal static class SchemaLookup
{
    private static readonly SectionSpec _root = ExperimentSchema.Root(Catalogue.BuiltIn);

    /// <summary>Returns the option, or null if it is unknown, like those of a plug-in.</summary>
    /// <param name="key">A dotted key, such as <c>algorithm.rho</c>.</param>
    /// <param name="values">The experiment's values by their dotted keys, which select the kinds of its sections.</param>
    /// <param name="catalogue">Adds the kinds of a plug-in, or null.</param>
    public static Option? FindOption(string key, IReadOnlyDictionary<string, string> values, Catalogue? catalogue = null)
    {
        var section = catalogue is null ? _root : ExperimentSchema.Root(catalogue);
        var prefix = "";
        Option? option = null;
        foreach (var name in key.Split('.'))
        {
            option = section is null ? null : FindInSection(section, name, prefix, values);
            section = option?.Section;
            prefix += $"{name}.";
        }

        return option;
    }

    private static Option? FindInSection(SectionSpec section, string name, string prefix, IReadOnlyDictionary<string, string> values)
    {
        var selector = section.SelectorKey;
        var kind = selector is null ? null : values.GetValueOrDefault(prefix + selector.Name, section.DefaultKind ?? "");
        var options = section.Kinds.FirstOrDefault(known => known.Name == kind)?.Options ?? [];
        return name == selector?.Name ? selector : options.Concat(section.Keys).FirstOrDefault(option => option.Name == name);
    }
}
