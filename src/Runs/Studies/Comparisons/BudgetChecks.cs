namespace Starling.Runs.Studies.Comparisons;

/// <summary>Checks that all arms have recorded the budget of <c>--at</c>, and in the same way.</summary>
internal static class BudgetChecks
{
    public static bool HasRealTime(Arm arm) => arm.Runs.Any(run => run.Manifest.HasRealTime);

    /// <param name="lacking">The first arm that has not recorded the budget, or null.</param>
    /// <exception cref="InputException">There is such an arm, or only some arms have real times.</exception>
    public static void RequireComparable(Arm[] arms, Budget budget, Arm? lacking)
    {
        if (budget != Budget.Seconds)
        {
            if (lacking is null)
                return;
            var name = budget.ToString().ToLowerInvariant();
            throw new InputException($"--at {name}: the metrics.csv of {lacking.Name} does not record this quantity.");
        }

        if (lacking?.Runs.Any(run => run.Manifest is { SiteUpdates: not null } or { Sites: not null }) == true)
        {
            throw new InputException(
                $"--at seconds: {lacking.Name} has no real times, because it is decentralised or an earlier version ran it; "
                + "use another budget, or name the runs of the other arms, as in STUDY/ARM/*.");
        }

        if (Array.Find(arms, HasRealTime) is { } real && Array.Find(arms, arm => !HasRealTime(arm)) is { } other)
            throw new InputException($"--at seconds: {real.Name} has real times, but {other.Name} has not; run both on real clients.");
        if (lacking is not null)
            throw new InputException($"--at seconds: {lacking.Name} has no simulated time; add a devices section to every experiment.");
    }
}
