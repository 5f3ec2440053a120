using Starling.Runs.Drawings;
using Starling.Runs.Page;
using Starling.Runs.Studies.Records;
using Starling.Runs.Studies.Tables;
using FromQueryAttribute = Microsoft.AspNetCore.Mvc.FromQueryAttribute;

namespace Starling.Server.Page;

/// <summary>Answers the dashboard's requests about several runs: mean curves, comparisons and their figures.</summary>
internal static class PageComparisons
{
    public static async Task<Dictionary<string, SeedCurves>> Means(
        Dictionary<string, MeanBody> groups, IRunSource runs, CancellationToken cancellation)
    {
        var means = new Dictionary<string, SeedCurves>();
        foreach (var (key, group) in groups)
            means[key] = SeedCurves.From(await Read(group.Runs), group.Minus is null ? null : await Read(group.Minus), groups.Count);
        return means;

        async Task<Dictionary<string, RunCurves>> Read(Dictionary<string, string> ids)
        {
            var found = new Dictionary<string, RunCurves>();
            foreach (var (seed, id) in ids)
            {
                cancellation.ThrowIfCancellationRequested();
                if (await runs.Curves(id, 1) is { } curves)
                    found[seed] = curves;
            }

            return found;
        }
    }

    /// <summary>Returns the row of each group of runs, for a list that shows or compares only some seeds of an experiment.</summary>
    public static async Task<Dictionary<string, ListedRow>> Rows(Dictionary<string, string[]> groups, IRunSource runs)
    {
        var listed = (await runs.List(0, groups.Values.SelectMany(ids => ids ?? []).ToHashSet())).Runs.ToDictionary(run => run.Id);
        var known = from named in groups
                    let members = (named.Value ?? []).OfType<string>().Where(listed.ContainsKey).Select(id => listed[id]).ToArray()
                    where members.Length > 0
                    select (named.Key, ListedRow.Summarise(members[0].Name, members));
        return known.ToDictionary();
    }

    public static async Task<ComparedArms> Comparison(ComparisonBody body, IRunSource runs, CancellationToken cancellation)
    {
        var (studied, view) = await ReadRuns(body, runs, cancellation);
        if (body.Study is not { } study)
            return ComparedArms.From(studied, view);
        var table = runs.CompareStudy(study, view.ToStudyOptions());
        var compared = ComparedArms.FromStudy(table);
        var warnings = InputWarnings.Collect([.. table.Results.Select(result => result.Arm)]);
        return compared with { Notes = [.. warnings, .. compared.Notes] };
    }

    public static Task<ComparedArms> ComparisonOfQuery(
        [FromQuery] string[] run, string? against, string? measure, string? baseline, string? study, IRunSource runs,
        CancellationToken cancellation) => Comparison(new(run, null, against, measure, baseline, study), runs, cancellation);

    public static Task<IResult> FigureOfQuery(
        string format, [FromQuery] string[] run, string? against, string? measure, string? baseline, string? study, IRunSource runs,
        CancellationToken cancellation) => Figure(format, new(run, null, against, measure, baseline, study), runs, cancellation);

    public static async Task<IResult> Figure(string format, ComparisonBody body, IRunSource runs, CancellationToken cancellation)
    {
        var (studied, view) = await ReadRuns(body, runs, cancellation);
        var table = body.Study is { } study ? runs.CompareStudy(study, view.ToStudyOptions()) : CompareRuns(studied, view);
        var figure = table.Figure();
        return format switch
        {
            "svg" => Results.File(Encoding.UTF8.GetBytes(SvgDrawing.ForPrint(figure)), "image/svg+xml", "figure.svg"),
            "pdf" => Results.File(PdfDrawing.Write(figure), "application/pdf", "figure.pdf"),
            _ => throw new InputException($"figure.{format}: this format is unknown; use figure.svg or figure.pdf."),
        };
    }

    private static StudyTable CompareRuns(List<ScoredRun> runs, ComparisonView view) =>
        Arm.GroupRuns(runs, out var notes) is { Count: > 0 } arms
            ? view.Compare(arms, notes)
            : throw new InputException("run: none of these runs has ended; give the ids of complete runs, as in run=ID&run=ID.");

    private static async Task<(List<ScoredRun> Runs, ComparisonView View)> ReadRuns(
        ComparisonBody body, IRunSource runs, CancellationToken cancellation)
    {
        var (found, names) = (new List<ScoredRun>(), new Dictionary<string, string>());
        foreach (var id in body.Study is null ? body.Runs?.Distinct() ?? [] : [])
        {
            cancellation.ThrowIfCancellationRequested();
            if (await runs.Studied(id) is not { } studied)
                continue;
            found.Add(studied);
            if (body.Names?.GetValueOrDefault(id) is { } name)
                names[studied.Folder] = name;
        }

        return (found, new(body.Against, body.Measure, body.Baseline) { Names = names });
    }
}

/// <summary>The runs of a mean curve.</summary>
/// <param name="Runs">Their ids, by seed.</param>
/// <param name="Minus">The runs that are subtracted from those of the same seed, or null.</param>
internal sealed record MeanBody([property: JsonRequired] Dictionary<string, string> Runs, Dictionary<string, string>? Minus = null);

/// <summary>What to compare, and how.</summary>
/// <param name="Runs">The ids of runs, those of the baseline first.</param>
/// <param name="Names">The names of their arms, by id.</param>
/// <param name="Study">The id of a study, which takes the place of the runs.</param>
internal sealed record ComparisonBody(
    string[]? Runs = null, Dictionary<string, string>? Names = null, string? Against = null, string? Measure = null,
    string? Baseline = null, string? Study = null);
