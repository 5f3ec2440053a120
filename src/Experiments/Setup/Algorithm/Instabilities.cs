using static Starling.Experiments.Setup.Algorithm.BookkeepingSetup;

namespace Starling.Experiments.Setup.Algorithm;

/// <summary>Settings that are known to make training diverge. They are named if the loss grows.</summary>
internal static class Instabilities
{
    // A step on a batch that is this many times smaller than the others is much noisier.
    private const int ShortBatchFactor = 8;

    // The factor 0.998 per round of FedSpeed's authors stays below this for 1,500 rounds.
    private const int StrongDecay = 20;

    private const int CheckedRounds = 1000;

    /// <summary>Returns advice for a run whose loss grows, or null if no setting explains it.</summary>
    /// <param name="simulated">The samples of the simulated clients; null at a site.</param>
    public static string? FindRemedy(Experiment experiment, LocalOptions local, FederatedData? simulated)
    {
        if (simulated?.Inspection?.LargeTargets is { } remedy)
            return $"{remedy} If that does not help, try a smaller local.learning_rate.";
        var cause = DescribeZeroRate(experiment, local) ?? DescribeGrowingErrors(experiment).FirstOrDefault()
            ?? DescribeStrongDecay(experiment, local);
        if (cause is not null)
            return $"Check {cause}.";
        var ofPython = PlugInChecks.HasPythonAlgorithm(experiment)
            ? $"Check the arithmetic of {experiment.Algorithm.Name}, such as a division by 0, or try a smaller local.learning_rate."
            : null;
        if (simulated is not null && DescribeShortBatches(experiment, simulated.Partition) is { } batches)
            return $"{ofPython ?? DivergedException.GeneralRemedy} Also check {batches}.";
        return ofPython;
    }

    /// <summary>Returns a note if the steps of some clients reach a very short last batch, or null.</summary>
    private static string? DescribeShortBatches(Experiment experiment, ClientPartition partition)
    {
        var local = experiment.Local;
        if (local.BatchSize is not { } size || SamplingSetup.FindObstacle(experiment) is not null)
            return null;
        var lengths = Enumerable.Range(0, partition.Clients).Select(client => FindLastBatch(partition.Count(client)))
            .Where(length => length > 0 && length <= size / ShortBatchFactor).ToArray();
        if (lengths.Length == 0)
            return null;
        var longest = lengths.Max() == 1 ? "1 sample" : $"at most {lengths.Max()} samples";
        return $"local.drop_last: {lengths.Length} of {partition.Clients} clients take a step on a last batch of {longest}, which can "
            + "destabilise training; set it to true to skip such batches";

        int FindLastBatch(int samples) =>
            samples > size && local.StepsFor(samples) > samples / size ? local.EpochLength(samples) % size : 0;
    }

    /// <summary>Returns a note if the learning rate becomes too small to correct the dual variables, or null.</summary>
    private static string? DescribeStrongDecay(Experiment experiment, LocalOptions local)
    {
        if (!Declares(experiment, Bookkeeping.AddsDualMean))
            return null;

        // Several rounds of the last tenth, because a cyclic schedule recovers from its lowest rate.
        var late = Enumerable.Range(90, 11).Max(percent => local.RateAt(Math.Max(1, (int)((long)experiment.Rounds * percent / 100))));
        if (StrongDecay * late > local.LearningRate)
            return null;
        return $"{NameRateKey(local)}: the learning rate falls by a factor of {StrongDecay} or more, but {experiment.Algorithm.Name} "
            + "keeps adding its dual variables to the model, so the loss can rise again; use a weaker decay";
    }

    /// <summary>Returns a note if the algorithm would divide by a learning rate of 0, or null.</summary>
    private static string? DescribeZeroRate(Experiment experiment, LocalOptions local)
    {
        if (!Declares(experiment, Bookkeeping.DividesByRate))
            return null;
        var rounds = Enumerable.Range(1, Math.Min(experiment.Rounds, CheckedRounds)).Append(experiment.Rounds);
        if (rounds.FirstOrDefault(round => local.RateAt(round) < 1.0 / float.MaxValue) is not (> 0 and var first))
            return null;
        return $"{NameRateKey(local)}: the learning rate vanishes in round {first}, but {experiment.Algorithm.Name} divides by it; keep "
            + "it above 0";
    }

    /// <summary>Returns notes on compression. An error that is fed back shrinks only if it is smaller than the vector.</summary>
    public static IEnumerable<string> DescribeGrowingErrors(Experiment experiment)
    {
        List<(string Direction, CompressorSection Section)> links = [("down", experiment.Compression.Down)];
        var isBuiltIn = AlgorithmFacts.EntryOf(experiment).Compression == CompressionUse.Own;
        if (FeedsUplinkErrorBack(experiment))
            links.Add(("up", experiment.Compression.Up));

        var hasDuals = !isBuiltIn && Declares(experiment, Bookkeeping.TracksMean) && !Declares(experiment, Bookkeeping.FeedsErrorBack);
        const string problem = "the compression error can exceed the vector and is fed back, so training may diverge";
        foreach (var (direction, section) in links)
        {
            var kind = experiment.BuiltIn.FindCompressor(section);

            // Error feedback in Python may be designed for this scale, as that of 1-bit Adam is.
            var mayNeedScale = direction == "up" && PlugInChecks.UsesInPython(experiment, "feeds_error_back");
            if (kind == "sign" && section.Options["scale"] is "l2" && !mayNeedScale)
                yield return $"compression.{direction}.scale: {problem}; use l1";
            if (kind == "rand_k" && section.Options["unbiased"] is true)
                yield return $"compression.{direction}.unbiased: {problem}; use false";
            if (hasDuals && (kind, direction) is ("rand_k", _) or ("top_k" or "sign", "up"))
            {
                yield return $"compression.{direction}: error feedback delays some coordinates, which can make the dual variables of "
                    + $"{experiment.Algorithm.Name} diverge; if the loss grows, compress less";
            }
        }
    }

    private static string NameRateKey(LocalOptions local) => local.Schedule is null ? "local.learning_rate_decay" : "local.schedule";
}
