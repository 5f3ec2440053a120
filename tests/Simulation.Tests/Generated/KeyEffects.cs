using System.IO.Compression;

namespace Starling.Simulation.Tests.Generated;

/// <summary>An accepted key changes a result, or a note says that it does not.</summary>
internal static class KeyEffects
{
    // A short run may show no effect by chance.
    private static readonly string[][] _attempts = [[], ["seed=1", "rounds=30"], ["seed=2", "rounds=30"], ["seed=3", "rounds=120"]];

    /// <param name="notes">The notes and observations of the combination's run.</param>
    public static IEnumerable<string> Check(Workbench bench, Combination combination, IReadOnlyList<string> notes)
    {
        foreach (var feature in combination.Features)
        {
            var description = $"{feature.Set} in {combination.Description}";
            if (notes.Any(note => Concerns(note, feature.Key)) || Workbench.IsExempt("effect", description))
                continue;
            if (bench.TryLoad(combination.Without(feature)) is not { } other || other.File.Hash == bench.TryLoad(combination)!.File.Hash)
                continue;
            if (!_attempts.Any(sets => HasEffect(bench, combination.With(sets), feature)))
                yield return $"effect: {description}";
        }
    }

    // A note begins with a key. It covers that key, the section around it, and the keys inside it.
    private static bool Concerns(string note, string key)
    {
        var named = note.Split(':')[0];
        return $"{key}.".StartsWith($"{named}.", StringComparison.Ordinal) || named.StartsWith($"{key}.", StringComparison.Ordinal);
    }

    private static bool HasEffect(Workbench bench, Combination combination, Feature feature)
    {
        if (bench.TryLoad(combination) is not { } with || bench.TryLoad(combination.Without(feature)) is not { } without)
            return false;
        Func<RunSetup, string> observe = feature.Key.StartsWith("output.", StringComparison.Ordinal) ? CountOutputs : DescribeResults;
        return observe(with) != observe(without);
    }

    private static string CountOutputs(RunSetup setup)
    {
        var recorder = new Recorder();
        recorder.Run(setup.Experiment);
        var count = Directory.GetFiles(recorder.Directory).Sum(CountArrays);
        Directory.Delete(recorder.Directory, recursive: true);
        return $"{count}";
    }

    private static int CountArrays(string path)
    {
        if (Path.GetExtension(path) != ".npz")
            return 1;
        using var archive = ZipFile.OpenRead(path);
        return archive.Entries.Count;
    }

    private static string DescribeResults(RunSetup setup)
    {
        var loop = new RoundLoop(setup);
        var ledger = new MemoryLedger();
        try
        {
            loop.Run(ledger, _ => { }, CancellationToken.None);
        }
        catch (DivergedException divergence)
        {
            return divergence.Message + string.Concat(ledger.Records.Select(DescribeRound));
        }

        return ModelFiles.Hash(loop.Rounds.Models) + string.Concat(ledger.Records.Select(DescribeRound));
    }

    private static string DescribeRound(RoundRecord row) =>
        $"{(row.Participants, row.BytesUp, row.BytesDown, row.SimulatedSeconds, row.TrainLoss, row.TestLoss)}"
        + string.Concat(row.Extra?.ToArray() ?? []);
}
