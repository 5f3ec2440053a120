namespace Starling.Runs.Studies;

/// <summary>The results of a comparison for a spreadsheet. Accuracies are fractions, and numbers have ten decimals.</summary>
internal sealed class StudyCsv(ArmComparison comparison)
{
    // Ten decimals leave too few digits of a smaller loss.
    private const double Tiny = 1e-6;

    /// <summary>table.csv, with a row for each arm.</summary>
    public string Arms()
    {
        var lines = comparison.Rows.Select(row => string.Join(',',
        [
            Text(row.Name), $"{row.Seeds}", $"{row.Diverged}", comparison.Measure.Column,
            Number(row.Mean), Number(row.Results is null ? null : row.Deviation),
            Number(row.Difference?.Mean), Number(row.Difference?.Low), Number(row.Difference?.High),
            Number(row.Difference?.HalfWidth is null ? null : 1 - row.Difference.Alpha), row.Verdict, Number(comparison.Target),
            $"{row.Reached}", Number(double.IsFinite(row.RoundsToTarget) ? row.RoundsToTarget : null),
            Number(row.Bytes), Number(row.Gradients),
        ]));
        return string.Join('\n',
        [
            "arm,seeds,diverged,measure,result,deviation,difference,low,high,level,verdict,target,reached,rounds_to_target,bytes,gradients",
            .. lines,
        ]) + "\n";
    }

    /// <summary>runs.csv, with a row for each run and its result by each of the three definitions.</summary>
    public string Runs()
    {
        var lines =
            from arm in comparison.Arms
            from run in comparison.RunsOf(arm)
            select string.Join(',',
            [
                Text(arm.Name), $"{run.Seed}", comparison.HasDiverged(run) ? "diverged" : run.Manifest.Status, comparison.Measure.Column,
                .. Enum.GetValues<RunResultKind>().Select(kind => Number(comparison.ResultOf(run, kind))),
            ]);
        return string.Join('\n', ["arm,seed,status,measure,last_quarter,last,best", .. lines]) + "\n";
    }

    private string Number(double? number)
    {
        var isTiny = number is not 0 and > -Tiny and < Tiny && !comparison.Measure.IsShare && !comparison.Options.AsFormat1;
        return number?.ToString(isTiny ? "0.#####e0" : "0.##########", CultureInfo.InvariantCulture) ?? "";
    }

    // A spreadsheet runs a cell that begins like a formula, even in quotes. An apostrophe marks it as text.
    private string Text(string name)
    {
        var text = name.TrimStart() is ['=' or '+' or '-' or '@', ..] && !comparison.Options.AsFormat1 ? $"'{name}" : name;
        return text.AsSpan().IndexOfAny(comparison.Options.AsFormat1 ? ",\"\n\r" : ",\"\n\r;\t") < 0
            ? text
            : $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
    }
}
