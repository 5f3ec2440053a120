namespace Starling.Runs.Studies.Tables;

/// <summary>A value of each arm as people read it: a column of a study's table, and a row of a sweep's.</summary>
/// <param name="Format">Returns null for an arm without the value.</param>
internal sealed record TableField(string Title, Func<ArmResult, string?> Format);

/// <summary>The values that both layouts of a table show besides the result and its difference.</summary>
internal sealed class TableFields(ArmComparison comparison)
{
    public StudyNumbers Numbers { get; } = new(comparison);

    /// <summary>The costs of whole runs. They would be mistaken for those until a target, so such a measure has none.</summary>
    public (string Title, Budget Budget)[] Costs => comparison.Measure.Goal is null ? CostCells.List(comparison.Options) : [];

    public IEnumerable<TableField> AtEqualCosts => Costs.Select(cost => new TableField(
        $"at equal {cost.Title}", result => CostCells.FormatAtEqualCost(comparison.FindPair(result), cost.Budget, Numbers)));

    public TableField OtherModels => new(
        StudyNumbers.NameOtherModels(comparison.Measure),
        result => result.Scores.ScoreOtherModels(result.Arm) is { } others ? Numbers.Summary(others) : null);

    public IEnumerable<TableField> DerivedKeys => DerivedColumns.ListKeys(comparison.Results)
        .Select(key => new TableField(DerivedColumns.GetTitle(key), result => DerivedColumns.FormatCell(result.Arm, key)));

    public IEnumerable<TableField> TunedKeys => DerivedColumns.ListTunedKeys(comparison.Results)
        .Select(key => new TableField(key, result => DerivedColumns.FormatChoice(result.Arm, key)));

    /// <summary>The median rounds to the target, and how many runs reached it unless all did.</summary>
    public static string FormatRoundsToTarget(ArmRow row) =>
        (double.IsFinite(row.RoundsToTarget) ? NumberFormat.Count(row.RoundsToTarget) : NumberFormat.Missing) + CountReached(row);

    /// <summary>Returns the results of one setting with the best mean, among those without an obstacle. A single arm has none.</summary>
    public static ArmResult[] SelectBest(IReadOnlyList<ArmResult> results)
    {
        ArmResult[] ranked = [.. results.Where(result => result.Row is { Mean: not null, Obstacle: null })];
        if (ranked.Length < 2)
            return [];
        var best = ranked[0].Row.Measure.Best(ranked.Select(result => result.Row.Mean!.Value));
        return Array.FindAll(ranked, result => result.Row.Mean == best);
    }

    public static string CountReached(ArmRow row) => row.Reached == row.Seeds ? "" : $" ({row.Reached}/{row.Seeds})";

    /// <summary>Returns the cost of whole runs as a multiple of the baseline's, or null if it is unknown.</summary>
    public double? FindRatio(ArmResult result, Budget budget) => CostCells.FindRatio(result, comparison.BaselineOf(result), budget);

    public TableField CompareCost((string Title, Budget Budget) cost) =>
        new(cost.Title, result => CostCells.FormatRatio(FindRatio(result, cost.Budget)));
}
