namespace Starling.Experiments.Setup;

/// <summary>
/// Restores the keys that the set-up decided when an experiment was submitted: those marked <see cref="Option.IsRecorded"/>. A silo cannot
/// simply run the resolved file, because that has the threads and the device of the machine that accepted the experiment.
/// </summary>
internal static class RecordedKeys
{
    /// <summary>Returns a submitted experiment with the values of its resolved file. A marked key that the file lacks is unset.</summary>
    /// <param name="experiment">The experiment, parsed from the submitted text.</param>
    /// <param name="resolved">The resolved file. It is empty for the earliest submissions, which are returned unchanged.</param>
    /// <exception cref="InputException">The resolved file or a recorded value is invalid.</exception>
    public static Experiment Restore(Experiment experiment, string resolved)
    {
        if (resolved.Length == 0)
            return experiment;
        var file = ReadFile(resolved);
        var schema = ExperimentSchema.Root(experiment.Catalogue);
        var copy = experiment with { Data = experiment.Data with { }, Model = experiment.Model with { } };
        RestoreSection(copy, schema, file);
        foreach (var (key, section) in RecordBinder.Walk(schema, copy).Where(entry => entry.Key.Name is "data" or "model"))
            RestoreSection(section!, key.Section!, file.Find(key.Name) as MapNode);
        return copy;
    }

    private static MapNode ReadFile(string resolved)
    {
        // Recorded values are ASCII, and the reader could take a no-break space in a fitted category for a typing error.
        var text = Encoding.ASCII.GetString(Encoding.ASCII.GetBytes(resolved));
        var faults = new ErrorList();
        return YamlReader.Read(text, line => new("resolved experiment", (int)line), faults) as MapNode
            ?? throw new InputException(["The resolved file of the submission is damaged; submit it again.", .. faults.Messages]);
    }

    private static void RestoreSection(object section, SectionSpec spec, MapNode? recorded)
    {
        foreach (var (key, _) in RecordBinder.Walk(spec, section).Where(entry => entry.Key.IsRecorded))
            SetValue(section, key.Name, ReadValue(key, recorded?.Find(key.Name)));
    }

    private static object? ReadValue(Option key, Node? node)
    {
        if (node is null or ScalarNode { IsNull: true })
            return null;
        var faults = new ErrorList();
        var value = new ValueReader(folder: "", faults).Read(key, node, key.Name);
        if (!faults.IsEmpty)
            throw faults.ToException();
        return value is long integer ? (int)integer : value;
    }

    // As in RecordBinder, a key is a property of its section, or else one of its options.
    private static void SetValue(object section, string key, object? value)
    {
        if (section.GetType().GetProperty(RecordBinder.PascalCase(key)) is { } property)
        {
            property.SetValue(section, value);
            return;
        }

        var options = section.GetType().GetProperty(nameof(ModelSection.Options))!;
        options.SetValue(section, ((OptionValues)options.GetValue(section)!).With(key, value));
    }
}
