namespace Starling.Experiments.Reading;

/// <summary>Collects the components of a parsed experiment file, and validates their combination.</summary>
internal sealed class Components
{
    private readonly Dictionary<string, KeyState> _settings = [];
    private readonly List<(Component Owner, IEnumerable<TraitClaim> Claims, Action<Validation>? Check)> _found = [];
    private bool _isComplete = true;

    /// <param name="file">The parsed file, for which errors may already have been reported.</param>
    public static void Validate(SectionValues file, ErrorList faults, bool isTestBed)
    {
        var components = new Components();
        components.AddKeys(file, "");
        var algorithm = (file.Keys["algorithm"].Value as SectionValues)?.Kind as AlgorithmEntry;
        var validation = new Validation(components._settings, Report) { Algorithm = algorithm, IsTestBed = isTestBed };
        validation.Run(components._found, components._isComplete);

        void Report(string key, string problem, bool isLater)
        {
            if (isLater)
                faults.AddLater(file.PlaceOf(key), key, problem);
            else
                faults.Add(file.PlaceOf(key), key, problem);
        }
    }

    // A resolved file gives every key, so being given is not enough.
    private static bool IsSet(Option key, KeyReading reading) => reading.Value switch
    {
        null => false,
        SectionValues section when key.Nullable || section.Spec.Selector is null => true,
        SectionValues section => section.Kind is { } kind && kind.Name != section.Spec.DefaultKind,
        long or double when key.Default is int or long or double => Convert.ToDouble(reading.Value) != Convert.ToDouble(key.Default),
        WordOrFile { Word: { } word } => !word.Equals(key.Default),
        var value => !value.Equals(key.Default),
    };

    private void AddKeys(SectionValues section, string path)
    {
        foreach (var (name, reading) in section.Keys)
        {
            var (key, option) = (SectionReader.Join(path, name), reading.Option);
            var isSet = IsSet(option, reading);
            _settings[key] = new(reading.Value, reading.Given, isSet);
            var (inner, owner) = (reading.Value as SectionValues, new Component(reading.Value is SectionValues ? key : path, key));
            var selected = inner?.Kind is { } kind ? new Component(key, $"{key}.{inner.Spec.Selector}", kind, inner.Spec.Kinds) : null;
            _isComplete &= inner?.Spec.Selector is null || selected is not null;
            // A section that is always present is known by its kind, and an optional one by its key.
            if (isSet)
                _found.Add((option.Nullable ? owner : selected ?? owner, option.Traits, option.Validate));
            if (selected is not null && !inner!.Spec.IgnoresTraits)
                _found.Add((selected, selected.Kind!.Claims, selected.Kind.Validate));
            if (inner is not null)
                AddKeys(inner, key);
        }
    }
}
