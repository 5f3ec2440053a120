namespace Starling.Client.Commands;

/// <summary>Finds the varied keys that do not apply to an arm of a sweep, such as FedProx's mu for FedAvg.</summary>
/// <param name="settings">The settings of the sweep, with at most two keys.</param>
/// <param name="read">Reads an experiment file with the values of a setting. Returns null if that is invalid.</param>
internal sealed class UnusedKeys(Setting[] settings, Func<string, Setting, Experiment?> read)
{
    /// <summary>Returns the keys of each file. A key that applies to no file is left out, so that loading reports its error.</summary>
    public Dictionary<string, string[]> Find(IEnumerable<string> paths)
    {
        var unused = paths.Distinct().ToDictionary(path => path, FindInFile);
        return unused.ToDictionary(
            file => file.Key, file => Array.FindAll(file.Value, key => unused.Values.Any(others => !others.Contains(key))));
    }

    // The file is invalid with every value of such a key, and has neither a value nor a default for it.
    private string[] FindInFile(string path)
    {
        string[] keys = [.. settings[0].Values.Keys];
        string[][] candidates = keys.Length == 0 ? [] : [[], .. keys.Chunk(1), keys];
        foreach (var omitted in candidates)
        {
            var reduced = settings.Select(setting => setting.Without(omitted)).Distinct();
            if (reduced.Select(setting => read(path, setting)).FirstOrDefault(valid => valid is not null) is not { } experiment)
                continue;
            var own = Configuration.Of(new ResolvedFile(experiment).Text).Where(key => key.Value != Configuration.Unset);
            if (!own.Any(key => omitted.Any(section => Configuration.IsIn(key.Name, section))))
                return omitted;
        }

        return [];
    }
}
