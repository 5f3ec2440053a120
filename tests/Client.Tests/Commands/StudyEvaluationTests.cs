using Starling.Runs.Keys;

namespace Starling.Client.Tests.Commands;

/// <summary>The arms of a large study are evaluated in the same rounds, and exactly in what the study scores.</summary>
[Slow]
public sealed class StudyEvaluationTests : IDisposable
{
    private const string Large =
        """
        rounds: 1000
        data: { source: synthetic, clients: 4, synthetic: { classes: 4, features: 4, samples: 15000 } }
        model: { kind: mlp, hidden: [600, 600] }
        local: { steps: 1, batch_size: 8, learning_rate: 0.05 }
        algorithm: { name: dfedavg }
        topology: { kind: ring }
        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("topology.kind=ring,complete", null, "10", "train_loss")]
    [InlineData("rounds=1000,300", null, "3", "train_loss")]
    [InlineData("topology.kind=ring,complete", "train_loss", "10", "")]
    [InlineData("topology.kind=ring,complete", "rounds_to:0.9", "1", "train_loss")]
    public void AllArms_ShareTheirRounds_AndWhatIsScoredIsExact(string vary, string? measure, string every, string estimated)
    {
        File.WriteAllText(_folder["large.yaml"], Large);
        var request = new StudyRequest([_folder["large.yaml"]], [], [], [vary], Seeds: 1, measure is null ? null : Measure.Parse(measure));

        var arms = new ArmLoader(request, Catalogue.BuiltIn, former: null, new(seeds: 1, CancellationToken.None)).Load(CancellationToken.None);

        Assert.Equal(2, arms.Length);
        Assert.All(arms.Select(arm => ExperimentSetup.Load(arm.Experiment).File.Text), text =>
        {
            Assert.Equal(every, Configuration.Of(text).ToDictionary()["evaluation.every"]);
            Assert.Equal(estimated, string.Join(',', Estimates.ListColumns(text)));
        });
    }
}
