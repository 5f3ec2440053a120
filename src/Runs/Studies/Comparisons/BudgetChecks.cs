namespace Starling.Runs.Studies.Comparisons;

/// <summary>Checks that all arms have recorded the budget of <c>--at</c>, and in the same way.</summary>
internal static class BudgetChecks
{
    public static bool HasRealTime(Arm arm) => arm.Runs.Any(run => run.Manifest.HasRealTime);

    /// <exception cref="InputException">The measure is a cost that an arm has not recorded, or not in the same way.</exception>
    public static void RequireCost(IEnumerable<Arm> arms, Measure measure)
    {
        if (measure.Goal is not { } goal)
            return;
        Arm[] finished = [.. arms.Where(arm => arm.Runs.Any(run => !run.IsDiverged))];
        var lacking = Array.Find(finished, arm => arm.Runs.Any(run => !run.IsDiverged && run.Total(goal.Cost) is null));
        RequireComparable(finished, goal.Cost, lacking, $"--measure {goal.Name}");
    }

    /// <param name="lacking">The first arm that has not recorded the budget, or null.</param>
    /// <exception cref="InputException">There is such an arm, or only some arms have real times.</exception>
    public static void RequireComparable(Arm[] arms, Budget budget, Arm? lacking, string? option = null)
    {
        option ??= $"--at {budget.ToString().ToLowerInvariant()}";
        if (budget != Budget.Seconds)
        {
            if (lacking is null)
                return;
            throw new InputException($"{option}: the metrics.csv of {lacking.Name} does not record this quantity.");
        }

        if (lacking?.Runs.Any(run => run.Manifest is { SiteUpdates: not null } or { Sites: not null }) == true)
        {
            throw new InputException(
                $"{option}: {lacking.Name} has no real times, because it is decentralised or an earlier version ran it; "
                + "use another budget, or name the runs of the other arms, as in STUDY/ARM/*.");
        }

        if (Array.Find(arms, HasRealTime) is { } real && Array.Find(arms, arm => !HasRealTime(arm)) is { } other)
            throw new InputException($"{option}: {real.Name} has real times, but {other.Name} has not; run both on real clients.");
        if (lacking is not null)
            throw new InputException($"{option}: {lacking.Name} has no simulated time; add a devices section to every experiment.");
    }
}
