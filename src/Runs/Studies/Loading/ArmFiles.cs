using Starling.Experiments.Yaml;

namespace Starling.Runs.Studies.Loading;

/// <summary>Lists the arms that the files of a study describe, each with its tuning grid.</summary>
internal sealed class ArmFiles(StudyRequest request, Catalogue catalogue, RecordedSettings recorded)
{
    /// <param name="search">The keys of <c>--tune</c>.</param>
    /// <exception cref="InputException">A file's <c>arms</c> is invalid, two arms have one name, or an override sets a grid.</exception>
    public ArmSource[] ListArms(SearchedKey[] search)
    {
        // Grids are read from the files without the overrides, so this one would have no effect.
        if (request.Sets.FirstOrDefault(set => Configuration.IsIn(set.Split('=')[0].Trim(), SearchedKey.Section)) is { } grid)
        {
            throw new InputException(
                $"--set {grid}: an override cannot change a study's tuning grid; use --tune KEY=A,B, or edit the file's tune section.");
        }

        ArmSource[] arms = [.. request.Paths.SelectMany(ListArms).Select(arm => AddTunedKeys(arm, search))];
        if (arms.GroupBy(arm => arm.Name).FirstOrDefault(same => same.Count() > 1 && same.Any(arm => arm.IsEntry)) is { } twice)
            throw new InputException($"{twice.Last().Path}: two arms would be named {twice.Key}; rename one.");
        return arms;
    }

    /// <summary>Returns the entries of a file's <c>arms</c>, or else the whole file under the given name.</summary>
    /// <exception cref="InputException">The key <c>arms</c> is invalid.</exception>
    public static ArmSource[] ListSources(string path, string name, string[] sets)
    {
        var entries = ExperimentFile.ListArms(path, sets);
        if (entries.Length == 0)
            return [new(path, name, sets)];
        var root = ExperimentFile.ReadUnchecked(path, []);
        return Array.ConvertAll(entries, entry => new ArmSource(path, entry, [FileArms.CreateOverride(entry), .. sets])
        {
            Entry = FileArms.ReadEntry(root, entry),
            IsOnlyEntry = entries.Length == 1,
        });
    }

    public SearchedKey[] Parse(string[] texts, string option) => [.. texts.Select(text => AsMeant(SearchedKey.Parse(text, option)))];

    public LauncherArm? FindLauncherArm(string path) => request.Launcher?.Files.GetValueOrDefault(path);

    public string NameOf(string path)
    {
        if (request.Launcher is not null)
            return FindLauncherArm(path)?.Name ?? Path.GetFileNameWithoutExtension(path);
        return StudyInvocation.NameArm(path, request.Paths);
    }

    private ArmSource[] ListArms(string path)
    {
        var arms = ListSources(path, NameOf(path), [.. FindLauncherArm(path)?.Sets ?? [], .. request.Sets]);
        return arms[0].IsEntry && FindLauncherArm(path) is { } arm
            ? throw new InputException($"{path}: this file has several arms, so it cannot be the arm {arm.Name}; pass it as `arms` itself.")
            : arms;
    }

    private ArmSource AddTunedKeys(ArmSource source, SearchedKey[] search)
    {
        try
        {
            var ofLauncher = Parse(FindLauncherArm(source.Path)?.Tune ?? [], "tune");
            var own = source.Entry is null ? [] : SearchedKey.Read(source.Entry);
            var shared = search.ExceptBy(own.Select(key => key.Key), key => key.Key);
            return source with { Tuned = [.. ReadGrid(source, own), .. ofLauncher, .. shared] };
        }
        catch (InputException e)
        {
            return source with { Failure = e };
        }
    }

    private IReadOnlyList<SearchedKey> ReadGrid(ArmSource source, IReadOnlyList<SearchedKey> own)
    {
        var merged = ExperimentFile.LoadSearch(source.Path, source.Sets);
        var hasGrid = source.Entry?.Find(SearchedKey.Section) is MapNode;
        if (!hasGrid || recorded.Find(source.Name)?.HasEarlierTuning != true)
            return merged;
        if (merged.Count > own.Count)
            recorded.ReportKept(source.Name, "the tuning grid");
        return own;
    }

    // KEY=[A,B] is one value if the key takes that list, and otherwise two.
    private SearchedKey AsMeant(SearchedKey key)
    {
        if (key.Unwrapped is not { } unwrapped)
            return key;
        return request.Paths.SelectMany(ListArms).Any(arm => AcceptsValue(arm, key)) ? key : unwrapped;
    }

    private bool AcceptsValue(ArmSource arm, SearchedKey key)
    {
        var assignment = $"{key.Key}={key.Values[0]}";
        try
        {
            _ = ExperimentFile.Load(arm.Path, [.. arm.Sets, SearchedKey.Ignored, assignment], catalogue);
            return true;
        }
        catch (InputException e)
        {
            return e.Details.All(fault => fault.Override != assignment);
        }
    }
}
