namespace Starling.Client.Tests.Display;

[Slow]
public sealed class CompatibilityPageTests
{
    // The table only validates files, but some combinations are rejected when the data and the model are loaded.
    [Fact]
    public void SupportedCombinations_CanBeLoaded() => Assert.All(Catalogue.BuiltIn.Algorithms, entry =>
    {
        var cells = CompatibilityPage.Features.Select(feature => CompatibilityPage.TryCombine(Catalogue.BuiltIn, entry, feature.Sets));

        Assert.NotNull(CompatibilityPage.TryCombine(Catalogue.BuiltIn, entry, []));
        Assert.All(cells.OfType<Experiment>(), experiment => Assert.Equal(8, ExperimentSetup.Load(experiment).Clients));
    });
}
