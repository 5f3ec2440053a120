using System.Globalization;

namespace Starling.Simulation.Tests.Claims;

/// <summary>Orders of algorithms that the literature reports, each for three seeds.</summary>
[Slow]
public sealed class ReportedOrderTests : IDisposable
{
    private const string Clipped = "clip: 0.3, noise_multiplier: 0, accounting: none";
    private const string SignFlip = "attack={ kind: sign_flip, count: 5, scale: 4 }";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    // Dinh, Tran, Nguyen, NeurIPS 2020, on Synthetic(0.5, 0.5).
    [Long]
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void PFedMe_ItsPersonalModels_ThenFedAvg_ThenItsCommonModel(int seed)
    {
        var (pFedMe, fedAvg) = (Accuracies(Run("personal-models/pfedme.yaml", seed)), Accuracies(Run("personal-models/fedavg.yaml", seed)));

        Assert.True(pFedMe.Personal > fedAvg.Common && fedAvg.Common > pFedMe.Common, $"{pFedMe}, {fedAvg}");
    }

    // Zhang et al., ICLR 2024: what clipping loses is fed back.
    [Long]
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void DiceSgd_ReachesTheOptimum_ThatClippedGradientsMiss(int seed)
    {
        double Loss(string privacy) => Last(Run(
            "attacks/no-attack.yaml", seed, $"local={{ steps: 5, batch_size: full, learning_rate: 0.3, privacy: {privacy} }}")).TrainLoss!.Value;
        var (plain, clipped, dice) = (
            Loss("null"), Loss($"{{ kind: dp_sgd, {Clipped} }}"), Loss($"{{ kind: dicesgd, error_clip: 3, {Clipped} }}"));

        Assert.True(clipped > 1.5 * plain, $"{clipped} after {plain}");
        Assert.InRange(dice, 0, 1.05 * plain);
    }

    // Yin et al., ICML 2018.
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void MedianAndTrimmedMean_Hold_WhereTheMeanDoesNot(int seed)
    {
        double Accuracy(string aggregation) =>
            Last(Run("attacks/no-attack.yaml", seed, SignFlip, $"aggregation={{ kind: {aggregation} }}")).TestAccuracy!.Value;

        Assert.InRange(Accuracy("mean"), 0, 0.3);
        Assert.InRange(Accuracy("median"), 0.8, 1);
        Assert.InRange(Accuracy("trimmed_mean, trim: 0.25"), 0.8, 1);
    }

    private static (double Personal, double Common) Accuracies(string run)
    {
        var lines = File.ReadAllLines(Path.Combine(run, "personal.csv"));
        var (names, last) = (lines[0].Split(','), lines[^1].Split(','));
        double Of(string column) => double.Parse(last[Array.IndexOf(names, column)], CultureInfo.InvariantCulture);
        return (Of("personal_accuracy_mean"), Of("global_accuracy_mean"));
    }

    private static RoundRecord Last(string run) => MetricsCsv.Read(Path.Combine(run, "metrics.csv"))[^1];

    private string Run(string example, int seed, params string[] sets)
    {
        var recorder = new Recorder();
        recorder.Run(ExperimentFile.Load(
            Path.Combine(SourceTree.Root, "examples", example), [$"seed={seed}", "output.directory=" + _folder.Path, .. sets]));
        return recorder.Directory;
    }
}
