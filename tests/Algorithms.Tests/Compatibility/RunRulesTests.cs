using Starling.Algorithms.Compatibility;

namespace Starling.Algorithms.Tests.Compatibility;

public sealed class RunRulesTests
{
    [Fact]
    public void EachRule_IsRemovedAlone() => Assert.All(Enum.GetValues<Rule>(), removed =>
        Assert.Equal([removed], Enum.GetValues<Rule>().Where(rule => !RunRules.Current.Without(removed).Has(rule))));

    [Fact]
    public void Notes_BelongToOneExperiment_AndToTheSetsDerivedFromIt()
    {
        var stored = RunRules.Current.Without(Rule.LaterChecks);
        var other = RunRules.Current.Without(Rule.LaterChecks);

        stored.Without(Rule.CycleGap).Reject("a.");
        stored.Reject("b.");
        stored.Reject("a.");

        Assert.Throws<InputException>(() => stored.With(Rule.LaterChecks).Reject("c."));
        Assert.Equal(["A new run would be rejected: a.", "A new run would be rejected: b."], stored.Notes);
        Assert.Empty(other.Notes);
    }

    [Fact]
    public void ReadingKey_DependsOnTheRulesThatChangeSamples() => Assert.Equal(
        [
            Rule.ArchiveNames, Rule.ComposedNames, Rule.ExifOrientation, Rule.PandasColumns, Rule.ParquetTimes, Rule.ExactFeatures,
            Rule.PortableScalars, Rule.HeldOutFiles,
        ],
        Enum.GetValues<Rule>().Where(rule => RunRules.Current.Without(rule).ReadingKey != RunRules.Current.ReadingKey));
}
