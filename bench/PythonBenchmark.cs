namespace Starling.Bench;

/// <summary>A local step of a module in Python, under FedAvg in several forms, in turn with the same module in a bare loop of PyTorch.</summary>
internal static class PythonBenchmark
{
    /// <summary>The benchmark's name.</summary>
    public const string Name = "python";

    private const string Script = "steps.py";
    private const int Steps = 200;
    private const int Batch = 16;

    // Two processes of PyTorch differ by several per cent for as long as they live.
    private const int RunsOfProcess = 4;

    private static readonly Mlp[] _models =
    [
        new("19,210 parameters", ["256"], Dropout: "0"),
        new("1.1 million parameters", ["1000", "1000"], Dropout: "0"),
        new("1.1 million, with dropout", ["1000", "1000"], Dropout: "0.1"),
    ];

    private static readonly (string What, string Algorithm)[] _ways =
    [
        ("built-in algorithm (one Python call per step)", "fedavg"),
        ("Python algorithm (one call per client and round)", "Vectors"),
        ("Python algorithm as a training loop on `f.model`", "Loop"),
    ];

    /// <summary>Times rounds of one client on one core, then of two on two, and describes the result.</summary>
    /// <exception cref="StarlingException">There is no Python with the current PyTorch.</exception>
    public static async Task<string> RunAsync(int runs, CancellationToken cancellation)
    {
        var python = await BaselinePython.FindAsync(cancellation);
        List<string[]> columns =
        [
            [
                "baseline: minimal PyTorch loop", "baseline, reusing one batch", .. _ways.Select(way => way.What),
                "speed-up from a second worker, with `f.model`",
            ],
        ];
        foreach (var model in _models)
        {
            var times = Cores.OnOne(() =>
                Enumerable.Range(0, runs).Chunk(RunsOfProcess).SelectMany(some => Alone(python, model, some.Length, cancellation)).ToArray());
            var two = SideBySide(python, model, runs, cancellation);
            var ways = Enumerable.Range(0, times[0].Length).ToArray();
            columns.Add([
                .. ways.Select(way => Cells.Milliseconds(Median(times, time => time[way]))), Cells.Ratio(Median(two, time => 2 * time[2] / time[3]))]);
            columns.Add([
                "", .. ways[1..].Select(way => Cells.Ratio(Median(times, time => time[way] / time[0]))),
                Cells.Ratio(Median(two, time => time[2] / time[3] / (time[0] / time[1])))]);
        }

        string[] heading = ["", .. _models.SelectMany(model => (string[])[model.Heading, "ratio to baseline"])];
        return $"""
            ## Python models

            The table shows the time of one local step of a
            [Python model](../docs/guides/python.md) under FedAvg, with batch size {Batch}, averaged over
            a client's {Steps} steps in a round. The baseline is a minimal PyTorch loop that takes each batch from memory with
            `index_select`. The variants run alternately. Times are medians over {runs} rounds each, with new processes after every {RunsOfProcess}
            rounds. Starling and Python share one core. All variants use PyTorch {python.Version}.

            The last row is different: it uses two cores and shows speed-ups instead of times. Its first number for each model is
            the throughput of two Python workers relative to one. Its ratio divides that by the same speed-up for two baseline loops.

            {Cells.Table(heading, Enumerable.Range(0, columns[0].Length).Select(row => columns.ConvertAll(column => column[row])))}
            """;
    }

    // The bare loop in both forms, then each way with a worker of its own, as in a run.
    private static double[][] Alone(BaselinePython python, Mlp model, int runs, CancellationToken cancellation)
    {
        using var bare = python.Start(Script, model.Arguments);
        var programs = Array.ConvertAll(_ways, _ => python.Load(Script));
        try
        {
            var clients = _ways.Zip(programs, (way, program) => ClientOf(program.AddTo(Catalogue.BuiltIn), way.Algorithm, model, cancellation));
            return StepTimes.Alternate(runs, Steps, [RoundOf(bare), RoundOf(bare, takesBatches: false), .. clients]);
        }
        finally
        {
            Array.ForEach(programs, program => program.Dispose());
        }
    }

    // One bare loop, two, one worker, two.
    private static double[][] SideBySide(BaselinePython python, Mlp model, int runs, CancellationToken cancellation)
    {
        using var program = python.Load(Script);
        using PythonLoop first = python.Start(Script, model.Arguments), second = python.Start(Script, model.Arguments);
        var catalogue = program.AddTo(Catalogue.BuiltIn);
        Action[] clients = [.. Enumerable.Range(0, 2).Select(_ => ClientOf(catalogue, "Loop", model, cancellation))];
        return StepTimes.Alternate(
            runs, Steps, [RoundOf(first), () => Both(RoundOf(first), RoundOf(second)), clients[0], () => Both(clients[0], clients[1])]);

        static void Both(Action one, Action other)
        {
            var beside = Task.Factory.StartNew(other, TaskCreationOptions.LongRunning);
            one();
            beside.GetAwaiter().GetResult();
        }
    }

    private static double Median(double[][] times, Func<double[], double> of) => Score.Median(times.Select(of));

    private static Action ClientOf(Catalogue catalogue, string algorithm, Mlp model, CancellationToken cancellation)
    {
        var text = $$"""
            rounds: 1
            data: { source: digits, clients: 1 }
            model: { kind: Mlp, hidden: [{{string.Join(", ", model.Hidden)}}], dropout: {{model.Dropout}}, cpu_backend: python }
            local: { steps: {{Steps}}, batch_size: {{Batch}}, learning_rate: 0.01 }
            algorithm: { name: {{algorithm}} }
            """;
        return StepTimes.RoundOfClient(StepTimes.Load(text, catalogue), cancellation);
    }

    private static Action RoundOf(PythonLoop loop, bool takesBatches = true) => () => loop.Ask($"{Steps} {Batch} {(takesBatches ? 1 : 0)}");

    private sealed record Mlp(string Heading, string[] Hidden, string Dropout)
    {
        public string[] Arguments => [Dropout, .. Hidden];
    }
}
