using System.CommandLine;
using System.Runtime.CompilerServices;
using BenchmarkDotNet.Columns;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Diagnosers;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Loggers;
using BenchmarkDotNet.Running;
using BenchmarkDotNet.Toolchains.InProcess.Emit;

if (args is ["kernels", .. var options])
{
    // In this process: a generated project would not know where this machine's packages come from.
    BenchmarkSwitcher.FromAssembly(typeof(Checkout).Assembly).Run(options, ManualConfig.CreateEmpty()
        .AddJob(Job.Default.WithToolchain(InProcessEmitToolchain.Instance))
        .AddColumnProvider(DefaultColumnProviders.Instance)
        .AddDiagnoser(MemoryDiagnoser.Default)
        .AddLogger(ConsoleLogger.Default));
    return 0;
}

var updatesPages = true;
var benchmarks = new Dictionary<string, Func<int, CancellationToken, Task<string>>>();
foreach (var workload in Workload.All)
    benchmarks.Add(workload.Name, (count, token) => new WorkloadBenchmark(workload, updatesPages).RunAsync(count, token));
benchmarks.Add(ScaleBenchmark.Name, ScaleBenchmark.RunAsync);
benchmarks.Add(AlgorithmBenchmark.Name, AlgorithmBenchmark.RunAsync);
benchmarks.Add(ProductBenchmark.Name, ProductBenchmark.RunAsync);
benchmarks.Add(TorchBenchmark.Name, TorchBenchmark.RunAsync);
benchmarks.Add(TorchModuleBenchmark.Name, TorchModuleBenchmark.RunAsync);
benchmarks.Add(GptBenchmark.Name, GptBenchmark.RunAsync);
benchmarks.Add(ResNetBenchmark.Name, ResNetBenchmark.RunAsync);
benchmarks.Add(CoresBenchmark.Name, CoresBenchmark.RunAsync);
benchmarks.Add(SubModelBenchmark.Name, SubModelBenchmark.RunAsync);
benchmarks.Add(PythonBenchmark.Name, PythonBenchmark.RunAsync);
benchmarks.Add(TaskBenchmark.Name, TaskBenchmark.RunAsync);
benchmarks.Add(ReadAheadBenchmark.Name, ReadAheadBenchmark.RunAsync);
benchmarks.Add(PageBenchmark.Name, PageBenchmark.RunAsync);
benchmarks.Add(ServiceBenchmark.Name, ServiceBenchmark.RunAsync);
benchmarks.Add(LoadBenchmark.Name, LoadBenchmark.RunAsync);
benchmarks.Add(TimeBenchmark.Name, TimeBenchmark.RunAsync);

string[] known =
[
    .. benchmarks.Keys, ModuleBenchmark.Name, CoreBenchmark.Name, CommandBenchmark.Name, CommandBenchmark.TwoThreads, CommandBenchmark.Avx2,
    ClusterBenchmark.Name, ClusterBenchmark.ManyNodes,
];
var names = new Argument<string[]>("name") { Description = "Benchmarks.", DefaultValueFactory = _ => known };
names.AcceptOnlyFromAmong(known);
string[] experiments = [.. CoreBenchmark.Experiments.Union(CommandBenchmark.Experiments)];
var only = new Option<string[]>("--only")
{
    Description = "With commands, cluster or core: measure this experiment, and keep the results of the others. Can be repeated.",
    DefaultValueFactory = _ => experiments,
};
only.AcceptOnlyFromAmong(experiments);
var modules = new Option<string[]>("--module")
{
    Description = "With modules: measure only this module, and leave bench/README.md unchanged. Can be repeated.",
    DefaultValueFactory = _ => ModuleBenchmark.Modules,
};
modules.AcceptOnlyFromAmong(ModuleBenchmark.Modules);
var runs = new Option<int?>("--runs")
{
    Description = "Number of runs of each program, an integer >= 1. The programs run alternately. "
        + "The default is 7, or 9 for modules and 3 for commands and cluster. The core benchmark always runs once.",
    HelpName = "N",
};
var printOnly = new Option<bool>("--print-only") { Description = "Print the results, and update no page." };
var command = new RootCommand(
    "Times workloads against minimal baselines that do the same arithmetic, and updates bench/README.md.\n"
    + "bench/run commands times eleven whole commands against plain PyTorch scripts.\n"
    + "bench/run cluster times the six core commands on one silo and on two, and cluster-nodes does so for 1,000 nodes.\n"
    + "bench/run kernels [BenchmarkDotNet options] times individual kernels and objectives.") { names, runs, only, modules, printOnly };
command.SetAction(async (parsed, cancellation) =>
{
    updatesPages = !parsed.GetValue(printOnly);
    benchmarks.Add(CoreBenchmark.Name, (_, token) => CoreBenchmark.RunAsync(parsed.GetValue(only)!, token));
    benchmarks.Add(ModuleBenchmark.Name, (count, token) => ModuleBenchmark.RunAsync(parsed.GetValue(modules)!, count, token));
    foreach (var name in new[] { CommandBenchmark.Name, CommandBenchmark.TwoThreads, CommandBenchmark.Avx2 })
        benchmarks.Add(name, (count, token) => CommandBenchmark.RunAsync(name, parsed.GetValue(only)!, count, token));
    benchmarks.Add(ClusterBenchmark.Name, (count, token) => ClusterBenchmark.RunAsync(parsed.GetValue(only)!, count, token));
    benchmarks.Add(ClusterBenchmark.ManyNodes, ClusterBenchmark.RunManyNodesAsync);
    foreach (var name in parsed.GetValue(names)!)
    {
        var defaultRuns = name switch
        {
            ModuleBenchmark.Name => ModuleBenchmark.DefaultRuns,
            CommandBenchmark.Name or CommandBenchmark.TwoThreads or CommandBenchmark.Avx2 => CommandBenchmark.DefaultRuns,
            ClusterBenchmark.Name or ClusterBenchmark.ManyNodes => CommandBenchmark.DefaultRuns,
            _ => 7,
        };
        var count = Math.Max(1, parsed.GetValue(runs) ?? defaultRuns);
        var kernels = KernelSignature.Here(usesTorch: false, ComputeTarget.Host);
        var arguments = name == CoreBenchmark.Name ? name : $"{name} --runs {count}";
        var section = $"""
            {await benchmarks[name](count, cancellation)}

            Measured with `bench/run {arguments}` on {Cores.Machine()}. Kernel signature: `{kernels}`.
            """;
        Console.WriteLine(section + "\n");
        if (name == ModuleBenchmark.Name && ModuleBenchmark.Modules.Except(parsed.GetValue(modules)!).Any())
            continue;
        // A workload has already written its rows of the shared tables.
        if (!updatesPages || Workload.All.Any(other => other.Name == name))
            continue;
        var path = Checkout.Page;
        var page = await File.ReadAllTextAsync(path, cancellation);
        await File.WriteAllTextAsync(path, MarkedPage.With(page, name, section), cancellation);
    }
});
try
{
    return await command.Parse(args).InvokeAsync(new() { EnableDefaultExceptionHandler = false });
}
catch (Exception e) when (e is StarlingException or OperationCanceledException)
{
    Console.Error.WriteLine($"bench/run: {e.Message}");
    return 1;
}

/// <summary>The places in this checkout that benchmarks use.</summary>
internal static class Checkout
{
    /// <summary>Full path of the checkout.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>What is written while benchmarks run: the loops' data and programs, and runs. Git ignores it.</summary>
    public static string Data { get; } = Path.Combine(Root, "bench-data");

    /// <summary>The command <c>./starling</c>.</summary>
    public static string Tool { get; } = Path.Combine(Root, "starling");

    /// <summary>The page with the results.</summary>
    public static string Page { get; } = Source("README.md");

    /// <summary>A file of the folder <c>bench</c>.</summary>
    /// <param name="name">Its path in there.</param>
    public static string Source(string name) => Path.Combine(Root, "bench", name);

    private static string FindRoot([CallerFilePath] string here = "") => Path.GetDirectoryName(Path.GetDirectoryName(here))!;
}

/// <summary>A Markdown page of which some sections stand between comments and are replaced one at a time.</summary>
internal static class MarkedPage
{
    /// <summary>Reads the table rows of one experiment from a benchmark's section.</summary>
    /// <param name="name">Name of the benchmark.</param>
    /// <param name="experiment">The first cell of the rows.</param>
    public static IEnumerable<string> ReadRows(string name, string experiment) => File.ReadLines(Checkout.Page)
        .SkipWhile(line => line != $"<!-- begin {name} -->")
        .TakeWhile(line => line != $"<!-- end {name} -->")
        .Where(line => line.StartsWith($"| {experiment} |", StringComparison.Ordinal));

    /// <summary>The page with one section replaced, or put at its end; everything else stays as it is.</summary>
    /// <param name="page">The page's text.</param>
    /// <param name="name">Name of the section.</param>
    /// <param name="section">Its text.</param>
    public static string With(string page, string name, string section)
    {
        var (begin, end) = ($"<!-- begin {name} -->", $"<!-- end {name} -->");
        var text = $"{begin}\n{section.Trim()}\n{end}";
        var (from, to) = (page.IndexOf(begin, StringComparison.Ordinal), page.IndexOf(end, StringComparison.Ordinal));
        return from >= 0 && to > from ? page[..from] + text + page[(to + end.Length)..] : $"{page.TrimEnd()}\n\n{text}\n";
    }
}
