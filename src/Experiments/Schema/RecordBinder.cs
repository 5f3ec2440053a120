namespace Starling.Experiments.Schema;

/// <summary>Connects the table of keys with the records: a record's parameter has the key's name, in PascalCase.</summary>
internal static class RecordBinder
{
    /// <summary>Makes a record from what was read without a fault. Keys that came later may be properties beside its parameters.</summary>
    public static object Bind(Type type, SectionValues section)
    {
        var constructor = type.GetConstructors().Single();
        var parameters = constructor.GetParameters();
        var record = constructor.Invoke([.. parameters.Select(p => p.Name == nameof(KindSection.Options)
            ? Options(section, ListOptions(type, parameters, section))
            : ValueOf(section, p.Name!, p.ParameterType))]);
        var others = type.GetProperties().Where(property => property.CanWrite && !Array.Exists(parameters, p => p.Name == property.Name));
        foreach (var property in others.Where(property => section.Keys.ContainsKey(SnakeCase(property.Name))))
            property.SetValue(record, ValueOf(section, property.Name, property.PropertyType));
        return record;
    }

    /// <summary>The keys that a record's kind allows, in the order of a file, with their values.</summary>
    /// <exception cref="InputException">A program has changed the name of the kind, and not its options.</exception>
    public static IEnumerable<(Option Key, object? Value)> Walk(SectionSpec spec, object record)
    {
        var keys = spec.Keys;
        if (spec.SelectorKey is { } selector)
        {
            var word = (string)Get(record, selector.Name)!;
            var options = spec.Kinds.FirstOrDefault(kind => kind.Name == word)?.Options;
            if (options?.All(option => option.IsLater || Has(record, option.Name)) != true)
            {
                throw new InputException(
                    $"experiment: {selector.Name}: {word}: a kind and its options must be changed together; "
                    + $"override both when you load the experiment, as in \"algorithm={{ name: fedprox, mu: 0.1 }}\".");
            }

            keys = [selector, .. options, .. spec.Keys];
        }

        return keys.Select(key => (key, Get(record, key.Name)));
    }

    internal static string PascalCase(string key) =>
        string.Concat(key.Split('_').Select(word => word == "" ? "_" : char.ToUpperInvariant(word[0]) + word[1..]));

    internal static string SnakeCase(string property) => System.Text.Json.JsonNamingPolicy.SnakeCaseLower.ConvertName(property);

    // A key that all kinds share is among the options too if the record has no property for it.
    private static IEnumerable<Option> ListOptions(Type type, System.Reflection.ParameterInfo[] parameters, SectionValues section) =>
    [
        .. section.Kind!.Options.Where(option => parameters.All(other => SnakeCase(other.Name!) != option.Name)),
        .. section.Spec.Keys.Where(key => type.GetProperty(PascalCase(key.Name)) is null),
    ];

    private static bool Has(object record, string key)
    {
        var options = record as OptionValues ?? record.GetType().GetProperty("Options")?.GetValue(record) as OptionValues;
        return options?.Any(option => option.Name == key) == true
            || (options != record && record.GetType().GetProperty(PascalCase(key)) is not null);
    }

    // Of a property, else of an option.
    private static object? Get(object record, string key) => record is OptionValues values
        ? values[key]
        : record.GetType().GetProperty(PascalCase(key)) is { } property
            ? property.GetValue(record)
            : ((OptionValues)record.GetType().GetProperty("Options")!.GetValue(record)!)[key];

    private static object? ValueOf(SectionValues section, string property, Type type) =>
        Convert(section.Keys.GetValueOrDefault(SnakeCase(property))?.Value, type);

    private static OptionValues Options(SectionValues section, IEnumerable<Option> options) =>
        new(options.Select(option => (option.Name, section.Keys[option.Name].Value switch
        {
            long whole when option.Kind == OptionKind.Integer => (int)whole,
            SectionValues inner => OptionsOf(inner),
            ValueList<SectionValues> list => new ValueList<OptionValues>(list.Select(OptionsOf)),
            var value => value,
        })));

    // With the word that selects a kind, where there is one.
    private static OptionValues OptionsOf(SectionValues section) => section is { Spec.SelectorKey: { } selector, Kind: { } kind }
        ? Options(section, [selector, .. kind.Options, .. section.Spec.Keys])
        : Options(section, section.Spec.Keys);

    private static object? Convert(object? value, Type type) => value switch
    {
        null => null,
        SectionValues section when type == typeof(OptionValues) => OptionsOf(section),
        SectionValues section => Bind(type, section),
        ValueList<SectionValues> list => new ValueList<OptionValues>(list.Select(OptionsOf)),
        IConvertible => System.Convert.ChangeType(value, Nullable.GetUnderlyingType(type) ?? type, CultureInfo.InvariantCulture),
        _ => value,
    };
}
