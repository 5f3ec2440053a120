namespace Starling.Client.Commands;

/// <summary>The options of <c>starling run</c> that describe a study.</summary>
/// <param name="Paths">The experiment files, the baseline first.</param>
/// <param name="Sets">The assignments of <c>--set</c>, the same for all files.</param>
/// <param name="Tune">The values of <c>--tune</c>, each <c>KEY=A,B,…</c>.</param>
/// <param name="Vary">The values of <c>--vary</c>, in the same form.</param>
/// <param name="Seeds">The number of seeds.</param>
/// <param name="Measure">The metric; null selects the default.</param>
internal sealed record StudyRequest(string[] Paths, string[] Sets, string[] Tune, string[] Vary, int Seeds, Measure? Measure);

/// <summary>What <c>starling run</c> does with <c>--seeds</c>: every file with every seed, then a table and a figure.</summary>
internal sealed class StudyCommand(Terminal terminal, Displays displays, Catalogue catalogue)
{
    /// <summary>Runs the study, or what is missing of it.</summary>
    /// <param name="request">The study.</param>
    /// <param name="folder">Its folder.</param>
    /// <param name="server">Runs it; null: this process does.</param>
    public async Task ExecuteAsync(
        ParseResult parsed, StudyRequest request, string folder, ServerConnection? server, CancellationToken cancellation)
    {
        var validator = new RunValidator(request.Seeds, cancellation) { IsRemote = server is not null };
        var loader = new ArmLoader(request, catalogue, StudyFile.Read(folder), validator);
        var study = await Task.Run(() => Plan(loader.Load(cancellation)), cancellation);
        foreach (var warning in validator.Warnings.Concat(study.Warnings))
            Warn(warning);
        var isSilent = displays.IsQuiet(parsed) || displays.IsJson(parsed);
        IStudyTable table;
        using (var display = new StudyDisplay(terminal, study))
        {
            if (!isSilent)
                display.Started();
            try
            {
                table = await study.RunAsync(Ended, cancellation);
            }
            catch (OperationCanceledException)
            {
                terminal.Error.WriteLine("Run the same command again to resume the study. Completed work is kept.");
                throw;
            }

            void Ended(StudyStep step)
            {
                var run = step.Run;
                if (displays.IsJson(parsed))
                    JsonLines.Write(terminal, With(run.Setting, new { Event = "finished", run.Arm, run.Experiment.Seed, step.IsTrial }));
                else if (!isSilent)
                    display.Ended(step);
            }
        }

        if (displays.IsQuiet(parsed))
            terminal.Out.WriteLine(folder);
        else if (displays.IsJson(parsed))
            JsonLines.Write(terminal, Json(table));
        else
            terminal.Out.WriteLine($"\n{table}\ntable and figure: {folder}");
        foreach (var warning in study.TableWarnings)
            Warn(warning);

        Study Plan(PlannedArm[] arms)
        {
            var outputs = StudyPackage.Results.Append(StudyFile.Name).Append(StudyPackage.Name).Select(name => Path.Combine(folder, name));
            foreach (var (i, arm) in arms.Index())
                InputGuard.For(request.Paths[i % request.Paths.Length], arm.Experiment).Check("--out", outputs);
            return new(folder, arms, request.Seeds, ServedBy(terminal, server), request.Measure) { Warn = Warn };
        }
    }

    /// <summary>Runs experiments on a server; null without one: this process does.</summary>
    public static RunOne? ServedBy(Terminal terminal, ServerConnection? server) =>
        server is null ? null : new RemoteRuns(terminal, server).Run;

    /// <summary>The lines of <c>--json</c>, one for each arm and setting.</summary>
    public static IEnumerable<object> Json(IStudyTable table) =>
        from setting in table.Results.GroupBy(result => result.Comparison)
        let differences = ArmDifferences.Find(setting.Key.Arms)
        from result in setting.Index()
        let differsIn = differences.Where(key => key.Values[result.Index] != key.Values[0]).Select(key => key.Name)
        select With(result.Item.Arm.Setting, Json(result.Item.Arm, result.Item.Row, setting.Key, [.. differsIn]));

    private void Warn(string warning) => terminal.Error.WriteLine($"warning: {warning}");

    // The line of a sweep also has the values of the varied keys.
    private static JsonObject With(Setting setting, object content)
    {
        var line = JsonLines.Serialize(content);
        if (setting != Setting.None)
        {
            line["setting"] = new JsonObject(setting.Values.Keys.Zip(setting.Labels, (key, label) =>
                KeyValuePair.Create(key, Setting.NumberOf(label) is { } number ? (JsonNode?)number : label)));
        }

        return line;
    }

    private static object Json(Arm arm, ArmRow row, ArmComparison comparison, string[] differsIn) => new
    {
        Event = "compared",
        Arm = row.Name,
        row.Seeds,
        row.Diverged,
        Measure = comparison.Measure.Column,
        Result = row.Mean,
        Deviation = row.Results is null ? (double?)null : row.Deviation,
        Difference = row.Difference?.Mean,
        row.Difference?.Low,
        row.Difference?.High,
        row.Verdict,
        comparison.Target,
        RoundsToTarget = double.IsFinite(row.RoundsToTarget) ? row.RoundsToTarget : (double?)null,
        row.Bytes,
        row.Gradients,
        Reason = row.Obstacle?.Explanation,
        DiffersIn = differsIn,
        arm.LabelDistance,
        arm.SpectralGap,
    };
}
