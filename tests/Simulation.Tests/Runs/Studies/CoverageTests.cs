namespace Starling.Simulation.Tests.Runs.Studies;

/// <summary>Simulated studies with five seeds and known effects have the error rates that the caption states.</summary>
public sealed class CoverageTests
{
    private const int Studies = 4000, Seeds = 5;

    // Three standard errors of a rate of 5 %.
    private const double Margin = 0.0104;

    [Theory]
    [InlineData(0.0)]
    [InlineData(0.0, 0.0, 0.0, 0.0, 0.0)]
    [InlineData(0.0, 0.0, 1.0, 3.0, 20.0)]
    public void EachInterval_AndAllVerdictsTogether_HoldAt95PerCent(params double[] effects)
    {
        var studies = Simulate(effects);

        foreach (var (arm, effect) in effects.Index())
            Assert.InRange(studies.Average(study => Covers(study[arm], effect) ? 1 : 0), 0.95 - Margin, 1);
        var wrong = studies.Average(study => study.Where((one, arm) => one.High < 0 || (one.Low > 0 && effects[arm] == 0)).Any() ? 1 : 0);
        Assert.InRange(wrong, 0.02, 0.05 + Margin);
    }

    [Fact]
    public void TheIntervals_DoNotHoldJointly_AndTheCaptionDoesNotSaySo()
    {
        double[] effects = [20, 60, 180, 540, 1620];

        var studies = Simulate(effects);

        Assert.InRange(studies.Average(study => study.Zip(effects, Covers).All(covers => covers) ? 1 : 0), 0.85, 0.95 - Margin);
        Assert.Equal(
            "The 5 verdicts hold jointly at 95 % (Holm). Each interval on its own has at least that confidence.",
            Captions.DescribeConfidence(5, StudyFile.FirstLevel));
    }

    private static bool Covers(PairedDifference difference, double effect) => difference.Low <= effect && effect <= difference.High;

    // The differences are correlated, because they share the baseline's runs.
    private static PairedDifference[][] Simulate(double[] effects)
    {
        var random = new Random(1);
        return [.. Enumerable.Range(0, Studies).Select(_ => Compare([.. Enumerable.Range(0, Seeds).Select(_ => DrawNormal())]))];

        PairedDifference[] Compare(double[] baseline) => PairedDifference.HolmTest(
            [.. effects.Select(effect => Array.ConvertAll(baseline, result => effect + DrawNormal() - result))],
            effects.Length, StudyFile.FirstLevel);

        double DrawNormal() => Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(2 * Math.PI * random.NextDouble());
    }
}
