using Starling.Simulation.Tests.Generated;

namespace Starling.Client.Tests.Routes;

/// <summary>
/// Runs generated experiments in every way that the command line offers. Each seed is a test of its own, so a long sweep reports every
/// failure, and each experiment has its own time limit.
/// </summary>
[Long]
public sealed class AllRoutesTests(RouteFixture fixture) : IClassFixture<RouteFixture>
{
    private const int UsualCount = 25;

    // The pass with the second Python repeats only two experiments with the plug-in, because each starts many workers.
    public static TheoryData<int> Seeds => TestPython.IsSecondPass
        ? [.. Workbench.ListSeeds(UsualCount).Where(RouteExperiments.UsesPlugIn).Take(2)]
        : [.. Workbench.ListSeeds(UsualCount)];

    [PyTorchTheory]
    [MemberData(nameof(Seeds))]
    public async Task AllRoutes_GiveTheSameHashesAndMetrics(int seed)
    {
        var experiment = await fixture.Experiments.DrawAsync(seed);
        using var routes = new RouteRunner(experiment, fixture.ServerOptions);

        var findings = await routes.CompareAsync();

        Assert.True(findings.Count == 0, $"Seed {seed}: {experiment}\n{string.Join('\n', findings)}");
    }
}
