using Starling.Experiments.Yaml;

namespace Starling.Runs.Studies.Loading;

/// <summary>Turns <c>--vary algorithm.name</c> or <c>--vary algorithm</c> into one arm for each value.</summary>
internal static class VariedAlgorithms
{
    public const string Example = "--vary 'algorithm={name: fedavg},{name: fedprox, mu: 0.1}'";

    /// <summary>Returns the arms. They are the files themselves if the algorithm is not varied.</summary>
    /// <param name="varied">The varied keys that select the algorithm.</param>
    /// <param name="sets">The assignments of <c>--set</c>.</param>
    /// <exception cref="InputException">The values cannot name the arms, or another option also selects the algorithm.</exception>
    public static ArmSource[] Expand(ArmSource[] files, SearchedKey[] varied, string[] sets)
    {
        if (varied is not [var key, ..])
            return files;
        if (varied.Length > 1)
            throw new InputException($"--vary {key.Key}: the algorithm is varied twice; put all values into one --vary.");
        if (files.Length > 1 && files.All(one => one.IsEntry && one.Path == files[0].Path))
            throw new InputException($"--vary {key.Key}: the file already has arms; add each algorithm there, and remove this option.");
        if (files is not [var file])
            throw new InputException($"--vary {key.Key}: each value is an arm; give only one experiment file, or remove this option.");
        ArmSource[] arms = [.. key.Values.Zip(NameArms(key), (value, name) => CreateArm(file, $"{key.Key}={value}", name))];
        var tuned = file.Tuned.Select(one => one.Key).Where(SweepRules.SelectsAlgorithm);
        string[] errors =
        [
            .. SweepRules.ListConflicts(key.Key, tuned, sets),
            .. from same in arms.GroupBy(arm => arm.Name)
               where same.Count() > 1
               select $"--vary {key.Key}: two arms would be named {same.Key}; list it once.",
        ];
        return errors.Length == 0 ? arms : throw new InputException(errors);
    }

    // Arms of the same algorithm are named by the options in which they differ, as in "fedprox (mu 0.1)".
    private static IEnumerable<string> NameArms(SearchedKey key)
    {
        var labels = key.Values.Select(value => (Name: ReadName($"{key.Key}={value}"), SearchedKey.SplitLabel(value).Options)).ToArray();
        return from label in labels
               let namesakes = Array.FindAll(labels, other => other.Name == label.Name)
               let own = label.Options.Where(option => !namesakes.All(other => other.Options.Contains(option))).ToArray()
               select own.Length == 0 ? label.Name : $"{label.Name} ({string.Join(", ", own)})";
    }

    private static string ReadName(string assignment)
    {
        var root = Overrides.Apply(new(new("", 0), []), assignment, new());
        return root.Find("algorithm", "name") is ScalarNode { IsNull: false, Text: var name } ? name : throw new InputException(
            $"--vary {assignment}: expected names, as in --vary algorithm.name=fedavg,fedau, or sections, as in {Example}.");
    }

    private static ArmSource CreateArm(ArmSource file, string assignment, string name)
    {
        // Each arm gets its own directory of runs.
        var experimentName = $"name=\"{ExperimentFile.MakeName(name.TrimEnd(')'))}\"";
        var selects = file.Sets.ToLookup(FileArms.IsSelection);
        string[] own = [.. selects[true], experimentName, .. selects[false], assignment];
        return file with { Name = name, Sets = own, AlgorithmOverride = assignment, Entry = null, IsOnlyEntry = false };
    }
}
