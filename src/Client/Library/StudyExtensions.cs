using System.Collections;
using System.Text.Json;

namespace Starling;

/// <summary>Runs studies, as <c>starling run --seeds</c> does. Nothing is printed.</summary>
public static class StudyExtensions
{
    /// <summary>Runs each file with several seeds, and compares it with the first one.</summary>
    /// <remarks>
    /// The directory gets the runs, the tables and the figure. A later call keeps the finished runs, and resumes the others. Values in
    /// <paramref name="vary"/> and <paramref name="tune"/> are numbers, Booleans, arrays, or strings with YAML such as
    /// <c>"{ kind: ring }"</c>.
    /// </remarks>
    /// <param name="catalogue">The components that the files can name.</param>
    /// <param name="files">The experiment files, the baseline first.</param>
    /// <param name="seeds">The number of seeds, from 1 to 1,000.</param>
    /// <param name="vary">Up to two dotted keys with their values. With <c>algorithm.name</c> besides, each name is an arm.</param>
    /// <param name="folder">The study's directory.</param>
    /// <param name="set">Overrides for all files, such as <c>["rounds=50"]</c>.</param>
    /// <param name="tune">The hyperparameters to tune for each arm, with their candidates.</param>
    /// <param name="measure">As <c>--measure</c>, such as <c>rounds_to:0.9</c>. The default is the test accuracy, or else a loss.</param>
    /// <param name="server">The gRPC address of a server that trains the runs. The default, null, trains in this process.</param>
    /// <param name="token">The server's authentication token. The default, null, uses <c>STARLING_TOKEN</c> if it is set.</param>
    /// <param name="tuneSeeds">The number of seeds over which each candidate is averaged.</param>
    /// <param name="allowOtherCode">Whether to train even if the server has another build of your code.</param>
    /// <param name="report">Receives each note and warning that the command would print, from one thread at a time.</param>
    /// <param name="gpus">
    /// As <c>--gpus</c>: the index of a GPU for each run at a time, such as <c>[0, 0, 1]</c>. The default, null, trains one run at a time
    /// on the GPU that the key <c>device</c> names.
    /// </param>
    /// <param name="cancellation">Stops the study. Runs that are already on a server continue there, for the next call.</param>
    /// <returns>The rows of <c>table.csv</c>, in its order.</returns>
    /// <exception cref="InputException">A file or an argument is invalid. The errors name the options of the command.</exception>
    /// <exception cref="StarlingException">
    /// A run failed, or the server has other code or cannot be reached. The inner exception has the server's reasons for failed runs.
    /// </exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellation"/> was cancelled.</exception>
    /// <example>
    /// <code>
    /// var rows = await Catalogue.BuiltIn.StudyAsync(["experiment.yaml"], seeds: 5,
    ///     vary: new() { ["algorithm.name"] = ["fedavg", "fedspeed"], ["data.partition.alpha"] = [0.1, 1] });
    /// </code>
    /// </example>
    public static Task<IReadOnlyList<StudyRow>> StudyAsync(
        this Catalogue catalogue, string[] files, int seeds, Dictionary<string, object[]>? vary = null, string folder = "study",
        IReadOnlyList<string>? set = null, Dictionary<string, object[]>? tune = null, string? measure = null, Uri? server = null,
        string? token = null, int tuneSeeds = 1, bool allowOtherCode = false, Action<string>? report = null,
        IReadOnlyList<int>? gpus = null, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(catalogue);
        ArgumentNullException.ThrowIfNull(files);
        ArgumentException.ThrowIfNullOrWhiteSpace(folder);
        if (files.Length == 0)
            throw new ArgumentException("A study needs at least one experiment file.", nameof(files));
        return Task.Run(RunStudyAsync, cancellation);

        async Task<IReadOnlyList<StudyRow>> RunStudyAsync()
        {
            var request = new StudyRequest(
                files, [.. set ?? []], FormatKeys(tune), FormatKeys(vary), RunCommand.SeedsOf($"{seeds}", nameof(seeds)),
                measure is null ? null : Measure.Parse(measure))
            {
                TuningSeeds = RunCommand.SeedsOf($"{tuneSeeds}", nameof(tuneSeeds)),
            };
            if (server is not null && gpus is not null)
                throw GpuPlaces.RejectServer();
            using var graphWorkers = Python.PlugInWorkers.CreateForGraphs();
            var withWorkers = catalogue with { GraphWorkers = graphWorkers };
            using var places = gpus is null ? null : new GpuPlaces(gpus, withWorkers);
            using var connection = server is null ? null : ServerOption.Connect(server, token);
            using var messages = new CallbackWriter(report);
            var command = new StudyCommand(new(TextWriter.Null, messages, IsInteractive: false), withWorkers)
            {
                Gpus = places,
                IsQuiet = true,
                Builds = connection is null || allowOtherCode ? null : BuildCheck.CreateStrict(connection),
            };
            var (study, forecast) = await command.PrepareAsync(request, Path.GetFullPath(folder), connection, cancellation);
            var table = await command.RunAsync(study, forecast, cancellation);
            foreach (var note in StudyNote.SelectLeading(table.RankedNotes))
                report?.Invoke($"note: {note}");
            return [.. table.Results.Select(result => CreateRow(result.Arm, result.Row))];
        }
    }

    /// <summary>Runs a study without a list of GPUs. Programs that were compiled before that parameter existed call this.</summary>
    public static Task<IReadOnlyList<StudyRow>> StudyAsync(
        this Catalogue catalogue, string[] files, int seeds, Dictionary<string, object[]>? vary, string folder, IReadOnlyList<string>? set,
        Dictionary<string, object[]>? tune, string? measure, Uri? server, string? token, int tuneSeeds, bool allowOtherCode,
        Action<string>? report, CancellationToken cancellation) =>
        catalogue.StudyAsync(
            files, seeds, vary, folder, set, tune, measure, server, token, tuneSeeds, allowOtherCode, report, gpus: null, cancellation);

    private static StudyRow CreateRow(Arm arm, ArmRow row)
    {
        var setting = arm.Setting.Values.Keys.Zip(arm.Setting.Labels).ToDictionary();
        return new(arm.Name, setting, row.Mean ?? double.NaN, row.LinearDifference?.Low, row.LinearDifference?.High, row.Verdict)
        {
            Difference = row.LinearDifference?.Mean,
            Ratio = row.Ratio?.Mean,
            RatioLow = row.Ratio?.Low,
            RatioHigh = row.Ratio?.High,
        };
    }

    private static string[] FormatKeys(Dictionary<string, object[]>? keys) =>
        [.. (keys ?? []).Select(key => $"{key.Key}={string.Join(',', key.Value.Select(FormatValue))}")];

    private static string FormatValue(object? value) => value switch
    {
        null => "null",
        bool flag => flag ? "true" : "false",
        string text when text.Contains(',') && text is not ['{' or '[' or '"', ..] => JsonSerializer.Serialize(text),
        string text => text,
        IEnumerable items => $"[{string.Join(", ", items.Cast<object?>().Select(FormatValue))}]",
        _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "",
    };
}
