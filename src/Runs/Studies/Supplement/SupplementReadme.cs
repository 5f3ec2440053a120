namespace Starling.Runs.Studies.Supplement;

/// <summary>The text that tells a reviewer what to install, what to add and what to run.</summary>
internal static class SupplementReadme
{
    public const string Name = "README.txt";

    private static readonly string[] _absolutePaths =
    [
        "The runs' experiment.yaml has an absolute path, or one that leaves code/, so",
        "this command needs that file in its original place. The next command does not.",
    ];

    /// <param name="experiments">Null if the study has external clients.</param>
    public static string Write(
        StudyFile study, SupplementIndex index, PortableExperiments? experiments, IReadOnlyList<Manifest> runs, ProgramSource? program)
    {
        string[] lines =
        [
            "This archive contains a study that was run with Starling. Its results are in",
            "table.txt and figure.pdf. Unzip it in an empty directory, and keep the archive",
            "there under the name study.zip.",
            "", "VERSIONS", "",
            .. ListVersions(runs, program).Distinct().Select(version => $"  {version}"),
            "", "FILES TO ADD", "",
            .. DescribeFiles(index.FilesToAdd),
            "", "A public dataset such as mnist is not included. `starling data fetch NAME`", "downloads it.",
            "", "COMMANDS", "",
            .. experiments is null ? DescribeComparison() : DescribeCommands(study, index.PlugIn, experiments),
        ];
        return string.Concat(lines.Select(line => $"{line}\n"));
    }

    // For a POSIX shell.
    private static string QuoteWord(string word) => word.All(letter => char.IsLetterOrDigit(letter) || "/._-+:=,".Contains(letter))
        ? word
        : $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    private static IEnumerable<string> ListVersions(IReadOnlyList<Manifest> runs, ProgramSource? program) =>
    [
        .. runs.Select(run => $"Starling {run.Version}, commit {run.Commit ?? BuildIdentity.UnknownCommit}"),
        .. runs.Select(run => run.KernelSignature.ToString()),
        .. runs.Select(run => run.Inputs?.Python).Append(program?.PythonSignature).OfType<string>(),
        .. program?.Libraries ?? [],
    ];

    private static IEnumerable<string> DescribeFiles(IReadOnlyList<NeededFile> files)
    {
        yield return files.Count == 0 ? "None." : "The archive leaves out these files. Ask the author for them:\n";
        foreach (var file in files)
        {
            yield return $"  {StudySupplement.CodeFolder}/{Escapes.OneLine(file.Path)}{(file.IsDirectory ? "/" : "")}";
            if (file.Sha256 is not null)
                yield return $"    SHA-256 {file.Sha256}";
            if (file.HasFixedPath)
                yield return "    The code opens it by an absolute path, which you have to change.";
        }

        if (files.Count > 0)
            yield return "\nFor a directory or a file above 1 GiB, the hash may differ from that of sha256sum.";
    }

    private static string[] DescribeComparison() =>
    [
        "External clients trained on their own data, so the runs cannot be repeated.",
        "Recompute the table from the recorded rounds:",
        "", "  starling compare .",
    ];

    private static string[] DescribeCommands(StudyFile study, string? plugIn, PortableExperiments experiments)
    {
        const string Repeated = StudySupplement.RepeatedFolder;
        string[] code = plugIn is null ? [] : [GuardPath(plugIn)];
        string[] measure = study.Measure is null ? [] : ["--measure", study.Measure];
        string[] tuning = study.TuningSeeds is { } seeds ? ["--tune-seeds", $"{seeds}"] : [];
        string[] arguments = [.. experiments.Files.Keys.Select(GuardPath), "--seeds", $"{study.Seeds.Count}", .. experiments.Options];
        return
        [
            plugIn is null && experiments.Modules.Count == 0
                ? "Run the commands in this directory:"
                : "The commands execute the code in this directory, so review it first:",
            "", $"  cd {StudySupplement.CodeFolder}", "",
            "Repeat the reported runs, and compare every round and the tables with the",
            "archive. Add --runs 3 to repeat only three runs.",
            .. experiments.HasAbsoluteOptions ? _absolutePaths : [],
            "", FormatCommand(["verify", .. code, .. experiments.Modules.Select(GuardPath), "../study.zip"]), "",
            $"Run the whole study again, including any tuning. {Repeated}/table.csv should then",
            $"equal table.csv. {Repeated}/study.json has only the study's rules, such as its",
            "significance level, and no results.",
            "", FormatCommand(["run", .. code, .. arguments, .. measure, .. tuning, "--out", $"../{Repeated}"]),
        ];
    }

    private static string GuardPath(string path) => path is ['-' or '@', ..] ? $"./{path}" : path;

    private static string FormatCommand(string[] words) => $"  starling {string.Join(' ', words.Select(QuoteWord))}";
}
