using Starling.Simulation.Tests.Experiments.Reading;

namespace Starling.Simulation.Tests.Generated;

[Long]
public sealed class CostAgreementTests
{
    private static readonly string[] _costSections =
        ["participation", "compression", "devices", "secure_aggregation", "hierarchy", "topology", "algorithm"];

    [Fact]
    public void AllReports_AgreeOnTheCosts_Of200Combinations()
    {
        // The excluded features need a file, a download or a GPU.
        var features = Features.Names.Select(Features.Sets)
            .Where(sets => !sets.Any(set => set.Contains("path:", StringComparison.Ordinal) || set == "device=cuda")).ToArray();
        var costly = features.Where(sets => _costSections.Contains(Features.KeyOf(sets[0]).Split('.')[0])).ToArray();
        var random = new Random(1);
        var findings = new List<string>();
        var accepted = 0;
        for (var draw = 0; draw < 9_000 && accepted < 200; draw++)
        {
            var algorithm = AlgorithmCatalogue.All[random.Next(AlgorithmCatalogue.All.Count)].Name;
            string[] sets = [.. random.GetItems(costly, 1)[0], .. random.GetItems(draw % 2 == 0 ? costly : features, 1)[0]];
            using var folder = new TempFolder();
            if (TryRun(folder, algorithm, sets) is not { } run)
                continue;
            accepted++;
            findings.AddRange(new CostAgreement(run).Check().Select(finding => $"{finding} in {algorithm} {string.Join(' ', sets)}"));
        }

        Assert.True(findings.Count == 0, string.Join('\n', findings));
        Assert.Equal(200, accepted);
    }

    private static Recorder? TryRun(TempFolder folder, string algorithm, string[] sets)
    {
        var run = new Recorder();
        try
        {
            run.Run(Digits.In(folder.Path, algorithm, ["evaluation.every=0", .. sets]));
            return run;
        }
        catch (StarlingException failure) when (failure is DivergedException or InputException)
        {
            return null;
        }
    }
}
