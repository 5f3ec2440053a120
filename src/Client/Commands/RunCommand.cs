namespace Starling.Client.Commands;

/// <summary><c>starling run</c>: experiments in this process, or on a server that sends the run directories back.</summary>
internal sealed class RunCommand(Terminal terminal, Catalogue catalogue)
{
    private readonly Argument<string[]> _files = SharedOptions.Files();
    private readonly Option<string?> _out = new("--out")
    {
        Description = "Parent directory of the run directories. Overrides output.directory.",
        HelpName = "DIR",
    };
    private readonly Option<string[]> _sets = SharedOptions.Sets();
    private readonly Option<string?> _seeds = new("--seeds")
    {
        Description = "Run a study: run every file with N seeds, compare each with the first file, and write a table and a figure.",
        HelpName = "N",
    };
    private readonly Option<string[]> _tune = new("--tune")
    {
        Description = "With --seeds: first tune this hyperparameter over the listed values, for each file. Can be repeated. With --tune -, "
            + "each line of standard input is one trial, such as {\"local.learning_rate\": 0.07}, and its result is printed.",
        HelpName = "KEY=A,B,...",
        Arity = ArgumentArity.OneOrMore,
    };
    private readonly Option<string?> _tuneSeeds = new("--tune-seeds")
    {
        Description = "With --seeds: average each tuning candidate over N seeds. Default: 1.",
        HelpName = "N",
    };
    private readonly Option<string[]> _vary = new("--vary")
    {
        Description = "With --seeds: run a parameter sweep, which repeats the study for each value of this key and plots the results "
            + "against it. With algorithm.name, each value is an arm. Up to two keys besides the algorithm.",
        HelpName = "KEY=A,B,...",
        Arity = ArgumentArity.OneOrMore,
    };
    private readonly MeasureOption _measure = new("With --seeds or --tune -: the column of metrics.csv to tune and compare by");
    private readonly Option<bool> _keepCheckpoints = new("--keep-checkpoints")
    {
        Description = "With --seeds: keep the final checkpoint of each run, so that the same command with more rounds extends the runs.",
    };
    private readonly Option<string?> _gpus = new("--gpus")
    {
        Description = "With --seeds and device: cuda: train one run at a time for each GPU index in this list. Repeat an index to share "
            + "that GPU among several runs, as in 0,0,0,1,1,1.",
        HelpName = "LIST",
    };
    private readonly Option<string?> _launcher = new("--launcher") { Hidden = true };
    private readonly ServerOption _server = new(isAsked: false);
    private readonly Option<bool> _page = new("--page")
    {
        Description = "Serve a live dashboard of the runs, and print its address. In a terminal, it stays until Ctrl-C.",
    };
    private readonly Displays _displays = new();

    public Command Create() => new ExampleCommand(
        "run",
        "Run experiments in sequence, in this process or on a server. All files are validated before the first one runs.",
        "starling run examples/quickstart.yaml",
        "starling run examples/quickstart.yaml --set local.learning_rate=0.05 --set seed=7",
        "starling run a.yaml b.yaml --out results --quiet",
        "starling run mine.py mine.yaml",
        "starling run mine.cs fedavg.yaml mine.yaml --seeds 5",
        "starling run fedavg.yaml fedprox.yaml scaffold.yaml --seeds 5 --out study",
        "starling run fedavg.yaml fedprox.yaml --seeds 5 --tune local.learning_rate=0.02,0.05,0.1",
        "starling run fedavg.yaml scaffold.yaml --seeds 5 --vary data.partition.alpha=0.1,1,10",
        "starling run examples/quickstart.yaml --page",
        "starling run examples/quickstart.yaml --server http://127.0.0.1:5080")
    {
        _files, _sets, _out, _seeds, _tune, _tuneSeeds, _vary, _measure, _keepCheckpoints, _gpus, _launcher, _page, _server.All,
        _displays.All,
    }.Does(ExecuteAsync);

    private async Task<int> ReportLeftRunsAsync(Task<int> study, ParseResult parsed, ServerConnection? server)
    {
        if (server is null)
            return await study;
        int code;
        try
        {
            code = await study;
        }
        catch (Exception e) when (e is OperationCanceledException or ServerException)
        {
            code = Failures.Report(e, terminal.Error);
        }

        if (code != ExitCode.Done)
            new StudyCancellation(server, StudyFolder(parsed)).SuggestCommand(terminal.Error);
        return code;
    }

    private async Task<int> ExecuteAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var (names, sets) = (parsed.GetValue(_files)!, parsed.GetValue(_sets)!);
        using var server = _server.IsGiven(parsed) ? _server.Connect(parsed) : null;
        Check(parsed, isRemote: server is not null);

        if (parsed.GetValue(_tune) is ["-"])
        {
            var remote = server is null ? null : new RemoteRuns(new StudyCommand(terminal, catalogue), server, places: null);
            var search = new SearchCommand(terminal, catalogue, remote, _measure.Read(parsed));
            var trials = Path.Combine(StudyFolder(parsed), Study.TrialFolder);
            return await ReportLeftRunsAsync(search.ExecuteAsync(names[0], sets, trials, cancellation), parsed, server);
        }

        if (parsed.GetValue(_seeds) is { } seeds)
            return await ReportLeftRunsAsync(StudyAsync(parsed, StudyRequest.ParseSeeds(seeds), server, cancellation), parsed, server);

        // Load the data of several files before the first one runs, so that no fault of the last one appears hours later.
        var areSeveral = names.Length > 1 || ExperimentFile.ListArms(names[0], sets).Length > 1;
        var recent = areSeveral && server is null ? new RecentSource() : null;
        var files = await Task.Run(() => CheckedFile.LoadArms("run", names, sets, catalogue, recent), cancellation);
        if (server is not null)
            await CheckAsync(files, server, cancellation);
        if (parsed.GetValue(_page) && files.Select(file => OutputOf(file).Directory).Distinct().Count() > 1)
            throw new InputException(
                "--page: these experiments have different values of output.directory; set a common directory with --out.");
        await using var page = parsed.GetValue(_page) ? await OpenPageAsync(OutputOf(files[0]).Directory, cancellation) : null;
        var first = ExitCode.Done;
        foreach (var file in files)
        {
            var output = OutputOf(file);
            var display = _displays.Create(parsed, terminal);
            var code = server is null
                ? await new RunWatch(terminal, display).FollowAsync(watch => file.Naming(
                    () => new Simulator(TimeProvider.System).RunRead(file.Experiment with { Output = output }, watch, cancellation)))
                : await SubmitAsync(file, server, new(display, server, hasAnswered: true), output.Directory, cancellation);
            first = first == ExitCode.Done ? code : first;
            if (code is ExitCode.Interrupted or ExitCode.Unreachable)
                return code;
        }

        if (page is not null)
            await StayAsync(cancellation);
        return first;

        OutputSection OutputOf(CheckedFile file) => parsed.GetValue(_out) is { } folder
            ? file.Experiment.Output with { Directory = Path.GetFullPath(folder) }
            : file.Experiment.Output;
    }

    private async Task<int> StudyAsync(ParseResult parsed, int seeds, ServerConnection? server, CancellationToken cancellation)
    {
        var folder = StudyFolder(parsed);
        var request = new StudyRequest(
            parsed.GetValue(_files)!, parsed.GetValue(_sets)!, parsed.GetValue(_tune)!, parsed.GetValue(_vary)!, seeds,
            _measure.Read(parsed))
        {
            Launcher = LauncherRequest.Parse(parsed.GetValue(_launcher)),
            TuningSeeds = StudyRequest.ParseSeeds(parsed.GetValue(_tuneSeeds) ?? "1", _tuneSeeds.Name),
        };
        using var gpus = parsed.GetValue(_gpus) is { } list ? new GpuPlaces(GpuPlaces.ParseList(list), catalogue) : null;
        await using var page = parsed.GetValue(_page) ? await OpenPageAsync(folder, cancellation) : null;
        var command = new StudyCommand(terminal, catalogue)
        {
            IsQuiet = _displays.IsQuiet(parsed),
            IsJson = _displays.IsJson(parsed),
            KeepsCheckpoints = parsed.GetValue(_keepCheckpoints),
            Gpus = gpus,
        };
        var code = await command.ExecuteAsync(request, folder, server, cancellation);
        if (page is not null)
            await StayAsync(cancellation);
        return code;
    }

    private string StudyFolder(ParseResult parsed) => Path.GetFullPath(parsed.GetValue(_out) ?? Path.Combine("runs", "study"));

    // The page of runs that are over can still be looked at.
    private async Task StayAsync(CancellationToken cancellation)
    {
        if (terminal.IsInteractive)
            await Task.Delay(Timeout.Infinite, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void Check(ParseResult parsed, bool isRemote)
    {
        if (parsed.GetValue(_vary) is { Length: > 0 } && parsed.GetValue(_seeds) is null)
            throw new InputException("--vary: a sweep is a study with several seeds; add --seeds 5. To run one value, use --set.");
        if (parsed.GetValue(_measure) is not null && parsed.GetValue(_seeds) is null && parsed.GetValue(_tune) is not ["-"])
            throw new InputException("--measure: this option selects the metric of a study; add --seeds 5.");
        if (parsed.GetValue(_tune) is ["-"])
        {
            if (parsed.GetValue(_files)!.Length > 1 || parsed.GetValue(_seeds) is not null || parsed.GetValue(_page))
            {
                throw new InputException(
                    "--tune -: this mode tunes one file with a separate seed; remove the other files, --seeds and --page.");
            }
        }
        else if (parsed.GetValue(_tune) is { Length: > 0 } && parsed.GetValue(_seeds) is null)
            throw new InputException("--tune: tuning requires a study with several seeds; add --seeds 5.");
        if (parsed.GetValue(_tuneSeeds) is not null && parsed.GetValue(_seeds) is null)
            throw new InputException("--tune-seeds: this option is for a study's grid search; use it with --seeds 5 and --tune KEY=A,B.");
        if (parsed.GetValue(_keepCheckpoints) && parsed.GetValue(_seeds) is null)
            throw new InputException("--keep-checkpoints: this option is for a study; add --seeds 5. A single run keeps its checkpoint.");
        if (parsed.GetValue(_gpus) is not null && parsed.GetValue(_seeds) is null)
            throw new InputException("--gpus: this option is for a study; add --seeds 5. For a single run, use --set device=cuda:N.");
        if (isRemote && parsed.GetValue(_gpus) is not null)
            throw new InputException("--gpus: a server uses the GPUs of `serve --device`; remove the option, or run the study locally.");
        if (isRemote && parsed.GetValue(_keepCheckpoints))
            throw new InputException("--keep-checkpoints: a server sends no checkpoints; remove the option, or run the study locally.");
        if (isRemote && parsed.GetValue(_page))
            throw new InputException("--page: a server has its own dashboard at the root of its HTTP address; remove the option.");
    }

    private async Task<IAsyncDisposable> OpenPageAsync(string directory, CancellationToken cancellation)
    {
        var page = await PageServer.StartAsync(Directory.CreateDirectory(directory).FullName, port: 0, cancellation);
        var command = $"starling page {terminal.Error.QuotePath(directory)}";
        var address = new DashboardAddress(page.Url, page.Owner, terminal.IsErrorInteractive);
        var end = terminal.IsInteractive ? "Ctrl-C" : "the last run ends";
        terminal.Error.WriteVerbatim($"page: {address.Text} (until {end}; reopen it with `{command}`)");
        address.WriteTokenFile(terminal.Error);
        return page;
    }

    // These are apart from the others, so that a run in this process does not load what speaks to servers.
    private static async Task CheckAsync(IReadOnlyList<CheckedFile> files, ServerConnection server, CancellationToken cancellation)
    {
        await FileSubmission.CompareBuildsAsync(files, server, cancellation);
        if (files.Count > 1)
            await FileSubmission.CheckAsync(files, server, cancellation);
    }

    private async Task<int> SubmitAsync(
        CheckedFile file, ServerConnection server, RemoteWatch watch, string directory, CancellationToken cancellation) =>
        await watch.FollowAsync((await file.SubmitAsync(server, cancellation)).Id, directory, terminal.Error, cancellation);
}
