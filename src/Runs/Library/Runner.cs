namespace Starling;

/// <summary>Runs experiments in this process. It writes the same files as <c>starling run</c>, with bit-identical results.</summary>
/// <example>
/// <code>
/// using Starling;
///
/// var run = Runner.Load("experiment.yaml").Run();
/// Console.WriteLine(Runner.Compare([run]));
/// </code>
/// </example>
public static class Runner
{
    /// <summary>
    /// Loads an experiment file. The result is a record, so <c>with { Rounds = 50 }</c> creates a modified copy, which is validated when
    /// you run it.
    /// </summary>
    /// <param name="file">The experiment file. Paths in it are relative to its directory.</param>
    /// <param name="set">Overrides, as with <c>--set</c>: <c>["seed=2", "algorithm.name=scaffold"]</c>.</param>
    /// <param name="catalogue">A catalogue with your own algorithms, models or data sources; null uses the built-in one.</param>
    /// <exception cref="InputException">The file is missing or invalid. All errors are reported together, with line numbers.</exception>
    public static Experiment Load(string file, IReadOnlyList<string>? set = null, Catalogue? catalogue = null) =>
        ExperimentFile.Load(file, set, catalogue);

    /// <summary>Like <see cref="Load"/>, but reads the experiment from a string.</summary>
    /// <param name="yaml">The experiment as YAML. Paths in it are relative to the working directory.</param>
    /// <param name="set">Overrides, as with <c>--set</c>.</param>
    /// <param name="catalogue">A catalogue with your own types; null uses the built-in one.</param>
    /// <exception cref="InputException">The YAML is invalid. All errors are reported together, with line numbers.</exception>
    public static Experiment Parse(string yaml, IReadOnlyList<string>? set = null, Catalogue? catalogue = null) =>
        ExperimentFile.Parse(yaml, "experiment.yaml", set, catalogue);

    /// <summary>Runs an experiment to completion, by default on all cores.</summary>
    /// <param name="experiment">The experiment.</param>
    /// <param name="each">Called after every round, on the thread that runs it.</param>
    /// <param name="cancellation">Stops the run between two steps. It can be resumed later.</param>
    /// <returns>The completed run. Its directory is under <c>output.directory</c>, by default <c>runs</c>.</returns>
    /// <exception cref="InputException">The experiment cannot be run; nothing was written.</exception>
    /// <exception cref="DivergedException">A loss or parameter became infinite or NaN.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellation"/> was cancelled.</exception>
    public static Run Run(this Experiment experiment, Action<RoundRecord>? each = null, CancellationToken cancellation = default)
    {
        var observer = new Observer(each);
        var result = new Simulator(TimeProvider.System).Run(experiment, observer, cancellation);
        return new(result.Directory) { Notes = observer.Notes };
    }

    /// <summary>Like <see cref="Run"/>, but runs on a background thread.</summary>
    /// <param name="experiment">The experiment.</param>
    /// <param name="each">Called after every round, on the thread that runs it.</param>
    /// <param name="cancellation">Stops the run between two steps. It can be resumed later.</param>
    public static Task<Run> RunAsync(
        this Experiment experiment, Action<RoundRecord>? each = null, CancellationToken cancellation = default) =>
        Task.Run(() => experiment.Run(each, cancellation), cancellation);

    /// <summary>Runs an experiment in this process, on a background thread.</summary>
    /// <remarks>This overload keeps <c>RunAsync(null)</c> from being confused with the one that takes a server.</remarks>
    /// <param name="experiment">The experiment.</param>
    /// <param name="each">Called after every round, on the thread that runs it.</param>
    /// <example><code>var run = await experiment.RunAsync(round => Console.WriteLine(round.TestLoss));</code></example>
    public static Task<Run> RunAsync(this Experiment experiment, Action<RoundRecord>? each) =>
        experiment.RunAsync(each, CancellationToken.None);

    /// <summary>Compares runs, as <c>starling compare</c> does. Call <c>ToString()</c> on the result to get the table.</summary>
    /// <param name="runs">The runs, at least one.</param>
    /// <param name="target">
    /// The value of the measure until which rounds and bytes are counted: an accuracy above 0 and at most 1, or a loss above 0. Null uses
    /// the rounded result of the first experiment.
    /// </param>
    public static RunComparison Compare(IEnumerable<Run> runs, double? target = null) =>
        RunComparison.Load([.. runs.Select(run => run.Folder)], target);

    private sealed class Observer(Action<RoundRecord>? each) : IRunObserver
    {
        public IReadOnlyList<string> Notes { get; private set; } = [];

        public void Started(RunSetup setup, string directory, int roundsDone) => Notes = setup.Notes;

        public void RoundFinished(RoundRecord record) => each?.Invoke(record);
    }
}
