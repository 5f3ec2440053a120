using Starling.Experiments.Compatibility.Corrections;
using Starling.Experiments.Compatibility.Submissions;
using Starling.Simulation.Tests.Generated;

namespace Starling.Simulation.Tests.Experiments.Compatibility.Submissions;

public sealed class SubmissionVersionsTests : IDisposable
{
    private const string External = "data={ source: external, external_clients: 2, features: 2, classes: 2 }";

    private readonly Workbench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Theory]
    [InlineData(null, "data.label=label")]
    [InlineData(null, "algorithm={ name: feddyn, alpha: 0.5 }")]
    [InlineData(null, External)]
    [InlineData(2, "secure_aggregation={ range: 1 }", "algorithm.weighting=uniform")]
    [InlineData(3, "output.trajectory=true")]
    [InlineData(3, "output.state=true")]
    [InlineData(5, "participation={ kind: oort, count: 3 }")]
    [InlineData(6, "hierarchy={ edge_servers: 2, cloud_every: 2 }")]
    [InlineData(6, "algorithm={ name: dfedavg }", "topology={ kind: sequence, path: sequence.csv }")]
    [InlineData(7, "algorithm={ name: fedvarp, alpha: 0.5 }")]
    [InlineData(10, "local.shuffle=false")]
    [InlineData(10, "compression.down={ kind: top_k, fraction: 0.5, error_feedback: true }")]
    [InlineData(13, "precision=float32")]
    [InlineData(14, External, "federation.share_model=true")]
    [InlineData(14, External, "data.columns=[a, b]")]
    [InlineData(14, External, "data.class_names=[a, b]")]
    [InlineData(17, External, "data.label=outcome")]
    [InlineData(17, External, "data.header=false")]
    [InlineData(17, External, "data.ignore_columns=[id]")]
    [InlineData(17, External, "data.missing=drop")]
    [InlineData(17, External, "data.relabel={ 2: 1 }")]
    [InlineData(17, External, "data.features=null", "data.columns=[a]", "data.categories={ a: [u, v] }")]
    [InlineData(17, External, "federation.sites=[north, south]")]
    [InlineData(17, "model.class_weights=balanced")]
    [InlineData(20, "evaluation.node_samples=50")]
    [InlineData(22, External, "data.missing_values=[-200]")]
    public void Feature_NeedsTheVersionThatIntroducedIt(int? version, params string[] sets) =>
        Assert.Equal(version, new SubmissionVersions(Load(sets)).Choose());

    [Theory]
    [InlineData(null, "a,a,b", "", "a,a,b")]
    [InlineData(22, "a,a,b", "columns: [a.1]", "a.1")]
    [InlineData(22, "b,a,a", "", "a,a,b")]
    public void RepeatedAndReorderedColumns_NeedALaterVersionOnlyIfTheyWereRejected(int? version, string second, string keys, string sent)
    {
        using var folder = new TempFolder();
        folder.Write("0.csv", "a,a,b,label\n1,2,3,0\n");
        folder.Write("1.csv", $"{second},label\n1,2,3,1\n");

        var setup = Load($"data={{ source: csv, path: '{folder.Path}', test_fraction: 0, {keys} }}", "model={ kind: linear }");

        Assert.Equal(version, new SubmissionVersions(setup).Choose());
        Assert.Equal(sent.Split(','), ExternalConfiguration.DescribeInputs(setup).Columns);
    }

    [Fact]
    public void ATestDirectory_NeedsItsVersion()
    {
        using var folder = new TempFolder();
        var table = folder.Write("0.csv", "a,label\n1,0\n2,1\n");

        var setup = Load($"data={{ source: csv, path: '{table}', test_path: '{folder.Path}', clients: 2 }}", "model={ kind: linear }");

        Assert.Equal(22, new SubmissionVersions(setup).Choose());
    }

    [Fact]
    public void SubmittedCodeAndGpuWorkers_NeedTheirVersions()
    {
        Assert.Equal(9, new SubmissionVersions(Load(), hasCode: true).Choose());
        Assert.Equal(12, new SubmissionVersions(Load(), hasCode: true, hasGpuWorkers: true).Choose());
    }

    // A new correction needs a new version, because no earlier silo knows its name.
    [Fact]
    public void EachCorrection_HasAScope_AndTheVersionThatIntroducedIt()
    {
        var setup = Load();

        var versions =
            from name in RunOrigins.CorrectionNames.Values
            let listing = setup with { Experiment = setup.Experiment with { Corrections = new([name]) } }
            select $"{name} {new SubmissionVersions(listing).Choose()}\n";

        Assert.Equal(RunOrigins.CorrectionNames.Keys, CorrectionScope.All.Select(scope => scope.Correction));
        Snapshot.Matches("versions-of-corrections", string.Concat(versions));
    }

    // The model is an MLP, whose metrics would hide the earlier versions. Float32MetricsTests has that one.
    private RunSetup Load(params string[] sets) => ExperimentSetup.Load(_bench.Parse(new(FedAvg.Entry, sets)).WithMetrics(areFloat32: false));
}
