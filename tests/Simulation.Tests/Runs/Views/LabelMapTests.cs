namespace Starling.Simulation.Tests.Runs.Views;

public sealed class LabelMapTests
{
    [Fact]
    public void ARowForSeveralClients_ShowsTheFirst_SoThatTheSkewStays()
    {
        var setup = ExperimentSetup.Load(
            Digits.Of("fedavg", "data.train_samples=null", "data.clients=401", "data.partition={ kind: pathological, classes_per_client: 1 }"));

        var map = ClientsView.MapLabels(setup, [.. Enumerable.Range(0, 401)])!;

        Assert.Equal((3, 1, 134 * 10), (map.RowsEach, map.Max, map.Cells.Length));
        foreach (var (row, cells) in map.Cells.Chunk(10).Index())
            Assert.Equal(setup.Data.ClassCounts(3 * row).Select(count => count > 0 ? 255 : 1), cells.Select(cell => (int)cell));
    }
}
