namespace Starling.Algorithms.Tests.Topology;

public sealed class MixingMatrixTests
{
    [Fact]
    public void RowWithout_GivesTheLostWeightToTheNode()
    {
        var w = Graphs.Build("complete", new(4, default)).First;

        Assert.Equal([new Edge(1, 0.25f), new Edge(2, 0.75f)], w.RowWithout(2, from => from is 0 or 3));
        Assert.Equal(w.Row(2), w.RowWithout(2, _ => false));
        Assert.Equal([new Edge(2, 1)], w.RowWithout(2, _ => true));
    }

    [Fact]
    public void Degrees_OfAStar_CountTheOthers()
    {
        var w = Graphs.Build("star", new(5, default)).First;

        Assert.Equal((4, 4, 1, 1), (w.InDegree(0), Receivers.Count(w, 0), w.InDegree(3), Receivers.Count(w, 3)));
        Assert.Equal(8, w.Messages);
    }

    [Fact]
    public void Report_CountsTheMessagesOfAllEdges()
    {
        var report = TopologyReport.Of(Graphs.Build("ring", new(16, default)));

        Assert.Equal(16 * 2, report.Messages);
        Assert.True(report.Symmetric && report.Fixed);
        Assert.Null(report.Note);
    }

    [Fact]
    public void Degrees_OfAStarWhoseHubOnlySends_Differ()
    {
        var w = new MixingMatrix([[new(0, 1)], [new(0, 0.5f), new(1, 0.5f)], [new(0, 0.5f), new(2, 0.5f)]]);

        Assert.Equal((0, 2, 1, 0), (w.InDegree(0), Receivers.Count(w, 0), w.InDegree(1), Receivers.Count(w, 1)));
    }
}
