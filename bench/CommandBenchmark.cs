using System.Text.Json;

namespace Starling.Bench;

/// <summary>Whole commands, from the start of the process to its end, alternating with PyTorch scripts that do the same work.</summary>
internal static class CommandBenchmark
{
    /// <summary>The benchmark's name and its folder in <c>bench</c>.</summary>
    public const string Name = "commands";

    /// <summary>The name of the same benchmark with two threads.</summary>
    public const string TwoThreads = "commands-two-threads";

    /// <summary>The name of the same benchmark with both programs limited to AVX2.</summary>
    public const string Avx2 = "commands-avx2";

    /// <summary>Number of pairs without <c>--runs</c>.</summary>
    public const int DefaultRuns = 3;

    private static readonly string _output = Path.Combine(Checkout.Data, Name);

    private static readonly string[] _avx2Variables =
    [
        "DOTNET_EnableAVX512=0", "ATEN_CPU_CAPABILITY=avx2", "MKL_ENABLE_INSTRUCTIONS=AVX2", "ONEDNN_MAX_CPU_ISA=AVX2",
    ];

    private static readonly string[] _heading =
    [
        "command", "workload", "Starling", "PyTorch", "time ratio, Starling ÷ PyTorch", "ratio of each pair",
        "accuracy, Starling", "accuracy, PyTorch",
    ];

    private static readonly Command[] _commands =
    [
        new("fedavg", "FedAvg, LeNet-5, CIFAR-10", "cifar10", []),
        new("fedau", "FedAU, MLP with 200,000 parameters, MNIST", "mnist", []),
        new("fedspeed", "FedSpeed, MLP with 200,000 parameters, MNIST", "mnist", []),
        new("dfedsam", "DFedSAM, LeNet-5, CIFAR-10", "cifar10", []),
        new("onebit", "1-bit Adam, MLP with a million parameters, MNIST", "mnist", []),
        new("econtrol", "EControl with top-k, MLP with a million parameters, MNIST", "mnist", []),
        new("dpsgd", "FedAvg with DP-SGD, MLP with 200,000 parameters, MNIST", "mnist", []),
        new("asynchronous", "1,000 asynchronous updates, MLP with 200,000 parameters, MNIST", "mnist", []),
        new("tensors", "A task with a TensorDataset and its own loss, MLP, MNIST", "mnist", []),
        new("task", "A torchvision task, LeNet-5, CIFAR-10", "cifar10", []),
        new("sweep", "20 runs of a Python algorithm, digits", "digits", ["--seeds", "5", "--vary", "data.partition.alpha=0.1,0.3,1,10"])
        {
            HasBatchedScript = true,
        },
    ];

    /// <summary>The names of the experiment files, without their extension.</summary>
    public static string[] Experiments => Array.ConvertAll(_commands, command => command.Experiment);

    /// <summary>Those of the six core algorithms.</summary>
    public static string[] CoreExperiments => Experiments[..6];

    /// <summary>Times the selected commands and their scripts. The others keep the rows that the page has.</summary>
    /// <param name="name"><see cref="Name"/>, <see cref="TwoThreads"/> or <see cref="Avx2"/>.</param>
    /// <param name="selected">The experiments to measure.</param>
    /// <param name="runs">Number of pairs.</param>
    /// <param name="cancellation">Stops the benchmark.</param>
    /// <exception cref="StarlingException">A dependency is missing, a program fails, or a script's work is not Starling's.</exception>
    public static async Task<string> RunAsync(string name, string[] selected, int runs, CancellationToken cancellation)
    {
        if (!Cores.CanPin)
            throw new StarlingException($"bench/run {Name} needs taskset (Debian: util-linux).");
        var python = await BaselinePython.FindAsync(cancellation);
        List<string> rows = [];
        foreach (var command in _commands)
        {
            if (selected.Contains(command.Experiment))
                rows.AddRange(await MeasureRowsAsync(name, command, python, runs, cancellation));
            else
                rows.AddRange(MarkedPage.ReadRows(name, command.Experiment));
        }

        var table = $"{Cells.Table(_heading, [])}\n{string.Join('\n', rows)}";
        if (name == TwoThreads)
            return $"### Two threads\n\nThese are the same commands and scripts, each with two threads on two cores.\n\n{table}";
        if (name == Avx2)
        {
            return "### Other processors\n\nThese commands run on one core with AVX2. "
                + $"Neither Starling nor PyTorch {python.Version} uses AVX-512.\n\n{table}";
        }

        return $"""
            ## Whole commands

            The table shows the wall time of `starling run` from the start of the process to its end, which includes loading the data,
            evaluation and the report. Each baseline is a plain script for PyTorch {python.Version} (`bench/{Name}`). It trains the same
            model on the same number of samples, and evaluates as many samples as Starling does, in the same rounds.
            The two programs run alternately on one core, and times and ratios are medians over the pairs of runs.
            The final test accuracies differ because the runs are short, and each program draws its own random numbers.

            {table}
            """;
    }

    private static async Task<string[]> MeasureRowsAsync(
        string benchmark, Command command, BaselinePython python, int runs, CancellationToken cancellation)
    {
        var threads = benchmark == TwoThreads ? 2 : 1;
        var limits = benchmark == Avx2 ? _avx2Variables : [];
        var dataset = await FetchDatasetAsync(command.Dataset, cancellation);
        string[] environment = ["env", .. limits, $"BENCH_DATASET={dataset}", $"STARLING_PYTHON={python.Interpreter}"];
        var script = $"{Name}/{command.Experiment}_baseline.py";
        Work[]? expected = null;
        List<Contender> contenders =
        [
            CreateContender("Starling", BuildCommandLine(command, threads), _ => ReadStarlingResults()),
            CreateContender("PyTorch", python.Command(script, [_output], threads), ParseScriptResults),
        ];
        var batched = python.Command($"{Name}/{command.Experiment}_batched_baseline.py", [_output], threads);
        if (command.HasBatchedScript)
            contenders.Add(CreateContender("batched PyTorch", batched, ParseScriptResults));
        var scores = await Contest.RunAsync(contenders, runs, cancellation);
        var againstBatched = command with { Description = "The same, against a script that batches the clients" };
        return [FormatRow(command, scores[0], scores[1]), .. scores.Skip(2).Select(score => FormatRow(againstBatched, scores[0], score))];

        Contender CreateContender(string name, string[] commandLine, Func<Ended, Result[]> readResults) =>
            new($"{command.Experiment}, {name}", async (run, token) =>
            {
                if (Directory.Exists(_output))
                    Directory.Delete(_output, recursive: true);
                var pinning = threads == 1 ? Cores.Pin(run) : Cores.PinTwo();
                var ended = await Programs.RequireAsync([.. pinning, .. environment, .. commandLine], token);
                var results = readResults(ended);
                var work = Array.ConvertAll(results, result => result.Work);
                expected ??= work;
                if (!work.SequenceEqual(expected))
                    throw new StarlingException($"{command.Experiment}: {name} has {DescribeWork(work)}, but Starling has {DescribeWork(expected)}.");
                var rounds = results.Sum(result => result.Work.Rounds);
                return new(ended.Seconds / rounds, ended.Seconds, ended.PeakBytes, results.Average(result => result.Accuracy));
            });
    }

    // Returns the dataset's directory, or null if the dataset ships with Starling.
    private static async Task<string?> FetchDatasetAsync(string dataset, CancellationToken cancellation)
    {
        var ended = await Programs.RequireAsync([Checkout.Tool, "data", "fetch", dataset, "--json"], cancellation);
        using var description = JsonDocument.Parse(ended.Output);
        return description.RootElement.TryGetProperty("folder", out var folder) ? folder.GetString() : null;
    }

    private static string[] BuildCommandLine(Command command, int threads)
    {
        var experiment = Checkout.Source($"{Name}/{command.Experiment}.yaml");
        var plugIn = Checkout.Source($"{Name}/{command.Experiment}_plug_in.py");
        string[] files = File.Exists(plugIn) ? [plugIn, experiment] : [experiment];
        return [Checkout.Tool, "run", .. files, .. command.Options, "--set", $"parallelism={threads}", "--out", _output];
    }

    private static Result[] ReadStarlingResults() =>
        Array.ConvertAll(Directory.GetFiles(_output, "metrics.csv", SearchOption.AllDirectories), ReadMetrics);

    private static Result ReadMetrics(string path)
    {
        var rounds = MetricsCsv.Read(path);
        var gradients = rounds.Sum(round => round.Gradients ?? 0);
        var evaluations = rounds.Count(round => round.TestAccuracy is not null);
        return new(new(rounds.Count, gradients, evaluations), rounds[^1].TestAccuracy);
    }

    private static Result[] ParseScriptResults(Ended ended)
    {
        var lines = ended.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return Array.ConvertAll(lines, line => JsonSerializer.Deserialize<Result>(line, JsonSerializerOptions.Web)!);
    }

    private static string DescribeWork(Work[] runs) => $"{runs.Length} × {string.Join(" or ", runs.Distinct())}";

    private static string FormatRow(Command command, Score starling, Score script)
    {
        var ratios = starling.ListTimeRatios(script);
        string[] cells =
        [
            command.Experiment, command.Description, Cells.Seconds(starling.TotalSeconds), Cells.Seconds(script.TotalSeconds),
            Cells.Ratio(Score.Median(ratios)), string.Join(", ", ratios.Select(Cells.Ratio)),
            Cells.Percent(starling.Accuracy), Cells.Percent(script.Accuracy),
        ];
        return $"| {string.Join(" | ", cells)} |";
    }

    private sealed record Command(string Experiment, string Description, string Dataset, string[] Options)
    {
        public bool HasBatchedScript { get; init; }
    }

    /// <summary>The counts of one training run that must be equal in both programs. Gradients are counted per sample.</summary>
    private sealed record Work(int Rounds, long Gradients, int Evaluations);

    private sealed record Result(Work Work, double? Accuracy);
}
