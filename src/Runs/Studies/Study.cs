namespace Starling.Runs.Studies;

/// <summary>An experiment that is run with several seeds.</summary>
/// <param name="Name">Its name in the table.</param>
/// <param name="File">Name of its file.</param>
/// <param name="Candidates">The hyperparameter candidates, of which the best is chosen first. A single candidate means no tuning.</param>
internal sealed record PlannedArm(string Name, string File, IReadOnlyList<Candidate> Candidates)
{
    /// <summary>The experiment of the first candidate.</summary>
    public Experiment Experiment => Candidates[0].Experiment;

    /// <summary>The candidates that are different experiments.</summary>
    public IReadOnlyList<Candidate> Distinct { get; } = Search.Distinct(Candidates);

    /// <summary>The experiment as its file has it, without any tuned value; null if nothing is tuned, or if that is not valid.</summary>
    public Experiment? Untuned { get; init; }
}

/// <summary>Reports that a run of a study has ended.</summary>
/// <param name="Run">The run.</param>
/// <param name="Done">The number of runs that have ended.</param>
/// <param name="IsTrial">Whether it is a tuning run.</param>
internal sealed record StudyStep(PlannedRun Run, int Done, bool IsTrial);

/// <summary>
/// Runs several experiments (arms) with the same seeds and compares them. The study directory holds the runs, study.json, the table in four
/// formats and the figure in two.
/// </summary>
internal sealed class Study
{
    /// <summary>The subdirectory of the study that holds the tuning runs.</summary>
    public const string TrialFolder = "tuning";

    private readonly IReadOnlyList<PlannedArm> _arms;
    private readonly StudyFile _file;
    private readonly PlannedRun[] _trials;
    private readonly RunOne? _elsewhere;
    private StudyRunner _runner;
    private int _done;
    private (long Done, long Run) _before;

    /// <summary>Plans a new study, or the remaining runs of one that was interrupted or gains seeds or arms. Writes nothing.</summary>
    /// <param name="folder">Full path of the study directory.</param>
    /// <param name="arms">Its arms, the baseline first.</param>
    /// <param name="seeds">The number of consecutive seeds, starting at the seed of the first arm.</param>
    /// <param name="elsewhere">Executes a run on a server; null runs everything in this process.</param>
    /// <exception cref="InputException">Two arms are the same, or the directory holds a different study.</exception>
    public Study(string folder, IReadOnlyList<PlannedArm> arms, int seeds, RunOne? elsewhere = null)
    {
        (Folder, _arms, _elsewhere) = (folder, arms, elsewhere);
        var former = StudyFile.Read(folder);
        string[] faults = [.. StudyRules.ErrorsOf(arms), .. former is null ? [] : StudyRules.ErrorsOf(arms, former, folder)];
        if (faults.Length > 0)
            throw new InputException(faults);
        Warnings = [.. StudyRules.WarningsOf(arms).Distinct()];
        var first = arms[0].Experiment.Seed;
        _file = new()
        {
            Format = former?.Format ?? StudyFile.NewestFormat,
            Baseline = arms[0].Name,
            Seeds = [.. Enumerable.Range(0, seeds).Select(i => first + (ulong)i)],
            Looks = former?.Looks ?? [],
            Arms =
            [
                .. arms.Select(arm => new StudyArm(
                    arm.Name, arm.File, former?.Arms.FirstOrDefault(before => before.Name == arm.Name)?.Runs ?? [])
                {
                    Experiment = StudyRules.HashOf(arm),
                }),
            ],
        };
        _trials =
        [
            .. from arm in arms
               where arm.Distinct.Count > 1
               from one in arm.Distinct
               select new PlannedRun(arm.Name, Search.Trial(one.Experiment, first)),
        ];
        _runner = RunnerOf([.. arms.Select(arm => arm.Experiment)]);
        Rounds = _trials.Sum(run => (long)run.Experiment.Rounds) + _runner.Rounds;
    }

    /// <summary>Full path of the study directory.</summary>
    public string Folder { get; }

    /// <summary>What will limit the conclusions, as far as it is known before the first run; one sentence each.</summary>
    public IReadOnlyList<string> Warnings { get; }

    /// <summary>The number of runs, including tuning runs.</summary>
    public int Runs => _trials.Length + (_arms.Count * _file.Seeds.Count);

    /// <summary>The fraction of all rounds that are done, 0 to 1.</summary>
    public double Progress => Math.Min(1, (double)(_before.Done + _runner.RoundsDone) / Rounds);

    /// <summary>The fraction of all rounds computed by this invocation, 0 to 1. Reused rounds are not counted.</summary>
    public double Worked => (double)(_before.Run + _runner.RoundsRun) / Rounds;

    private long Rounds { get; }

    /// <summary>Describes the planned runs.</summary>
    public override string ToString()
    {
        var trials = _trials.Length == 0 ? "" : $"{Count(_trials.Length, "tuning run")}, then ";
        return $"{trials}{Count(_arms.Count, "arm")}, {Count(_file.Seeds.Count, "seed")}: "
            + $"{Count(_arms.Count * _file.Seeds.Count, "run")}, {_runner.Places} at a time";
    }

    /// <summary>Executes the missing runs, then writes the table and the figure.</summary>
    /// <param name="ended">Called after each run, by one thread at a time.</param>
    /// <param name="cancellation">Stops all runs. Running the same study again resumes them.</param>
    /// <returns>The table.</returns>
    public async Task<StudyTable> RunAsync(Action<StudyStep> ended, CancellationToken cancellation)
    {
        Directory.CreateDirectory(Folder);
        _file.Write(Folder);
        var found = await ChooseAsync(ended, cancellation);
        _runner = RunnerOf([.. found.Select(arm => arm.Best.Experiment)]);
        var folders = await _runner.RunAsync(run => ended(new(run, ++_done, IsTrial: false)), cancellation);
        var file = _file with
        {
            Format = StudyFile.NewestFormat,
            Arms =
            [
                .. _file.Arms.Select((arm, i) => arm with
                {
                    Search = found[i].Tuning,
                    Runs = [.. _file.Seeds.Select((seed, j) => StudiedRun.FromDirectory(seed, folders[(j * _arms.Count) + i], Folder))],
                }),
            ],
        };
        var table = file.Compare(Folder, new());
        Write(table, Folder);
        file = file with { Looks = [.. file.Looks.Append(file.Seeds.Count).Distinct()] };
        file.Write(Folder);
        StudyPackage.Write(Folder, file);
        return table;
    }

    /// <summary>Writes the table and the figure to a directory.</summary>
    public static void Write(StudyTable table, string folder)
    {
        var figure = StudyFigure.Draw(table.Comparison);
        AtomicFile.Write(Path.Combine(folder, "table.txt"), table.ToString());
        AtomicFile.Write(Path.Combine(folder, "table.md"), table.Markdown());
        AtomicFile.Write(Path.Combine(folder, "table.tex"), table.Latex());
        AtomicFile.Write(Path.Combine(folder, "table.csv"), new StudyCsv(table.Comparison).Arms());
        AtomicFile.Write(Path.Combine(folder, "runs.csv"), new StudyCsv(table.Comparison).Runs());
        AtomicFile.Write(Path.Combine(folder, "figure.svg"), SvgDrawing.ForPrint(figure));
        AtomicFile.Write(Path.Combine(folder, "figure.pdf"), PdfDrawing.Write(figure));
    }

    // Seed by seed, so that an early look compares all arms.
    private StudyRunner RunnerOf(IReadOnlyList<Experiment> experiments) => new(
        Folder,
        [
            .. from seed in _file.Seeds
               from arm in _arms.Zip(experiments)
               select new PlannedRun(arm.First.Name, arm.Second with { Seed = seed }),
        ],
        _elsewhere);

    private async Task<IReadOnlyList<(Candidate Best, TuningResult? Tuning)>> ChooseAsync(
        Action<StudyStep> ended, CancellationToken cancellation)
    {
        if (_trials.Length == 0)
            return [.. _arms.Select(arm => (arm.Candidates[0], (TuningResult?)null))];
        _runner = new(Path.Combine(Folder, TrialFolder), _trials, _elsewhere);
        var folders = await _runner.RunAsync(run => ended(new(run, ++_done, IsTrial: true)), cancellation);
        _before = (_runner.Rounds, _runner.RoundsRun);
        var runs = new Queue<StudyRun>(folders.Select(StudyRun.Read));
        return
        [
            .. _arms.Select(arm => arm.Distinct.Count == 1
                ? (arm.Candidates[0], (TuningResult?)null)
                : Search.Choose(arm, [.. arm.Distinct.Select(_ => runs.Dequeue())])),
        ];
    }

    private static string Count(int number, string what) => $"{number} {what}{(number == 1 ? "" : "s")}";
}
