namespace Starling.Client.Display;

/// <summary>A run as <see cref="JsonLines"/>: an event each.</summary>
internal sealed class JsonDisplay(Terminal terminal) : IRunDisplay
{
    public void Started(PlanView plan)
    {
        var notes = plan.Notes.Count > 0 ? plan.Notes : null;
        var content = new
        {
            plan.Name,
            plan.Algorithm,
            plan.Clients,
            plan.Parameters,
            plan.Rounds,
            plan.DoneRounds,
            Measure = plan.Measure?.Column,
            Notes = notes,
        };
        Write("started", content, "notes");
    }

    public void Finished(RoundRecord round, RunProgress progress)
    {
        Write("round", round);
        if (progress.Warning is { } warning)
            terminal.Error.WriteLine($"warning: {warning}");
    }

    public void Waits(string why) => Write("waiting", new { Message = why });

    public void Ended(RunEnd end, RunProgress progress)
    {
        var standing = progress.Standing;
        var measure = standing.Measure is null ? null : standing.FindColumn(standing.Measure);
        string?[] columns = [Measure.PersonalAccuracy.Column, Measure.NodeAccuracy.Column, measure];
        var content = new
        {
            Rounds = progress.Round,
            Measure = measure,
            TestAccuracy = standing.FindLast(Measure.Accuracy.Column),
            BestTestAccuracy = standing.FindBest(Measure.Accuracy, Measure.Accuracy.Column),
            end.Directory,
            end.FinalHash,
            end.WallSeconds,
            Observations = RunFinding.ListTexts(end.Findings),
            end.Findings,
            end.Privacy,
            end.Best,
            Note = end.Remark,
            Extra = columns.OfType<string>().Distinct().Where(column => standing.FindLast(column) is not null)
                .ToDictionary(column => column, standing.FindLast),
        };
        Write("finished", content, "privacy", "best", "note");
    }

    /// <summary>Serialises an object with the entries of its <c>Extra</c> at the top level.</summary>
    public static JsonObject Flatten(object content)
    {
        var line = JsonLines.Serialize(content);
        if (line["extra"] is JsonObject extra)
        {
            line.Remove("extra");
            foreach (var (name, value) in extra)
                line[name] = value!.DeepClone();
        }

        return line;
    }

    private void Write(string what, object content, params string[] omittedIfNull)
    {
        var line = Flatten(content);
        line.Insert(0, "event", what);
        foreach (var name in omittedIfNull.Where(name => line[name] is null))
            line.Remove(name);
        terminal.Out.WriteVerbatim(line.ToJsonString());
    }
}
