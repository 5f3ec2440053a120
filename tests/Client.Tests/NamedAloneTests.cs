using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Starling.Client.Reference;
using Starling.Rounds.Engines;
using Starling.Rounds.Evaluation;
using Starling.Rounds.Threads;
using Starling.Training.Data;

namespace Starling.Client.Tests;

/// <summary>
/// Every algorithm, compressor and schedule of the catalogue must train on the quick start's data with only its required keys and a
/// suitable learning rate, or be rejected.
/// </summary>
public sealed class NamedAloneTests
{
    private const double MinAccuracy = 0.8;
    private const int Clients = 20;
    private const string Duals = "feddyn|fedsmoo", Momentum = "fedcm|mofedsam", Variates = "scaffold|fedgamma|fedwmsam";

    private static readonly string[] _core = ["fedavg", "fedau", "fedspeed", "dfedsam", "onebit_adam", "econtrol"];

    // A pattern is matched against the algorithm's name and the override of the case.
    private static readonly (string Pattern, string Reason)[] _exceptions =
    [
        ("^fedpca ", "It finds a subspace, and has no accuracy."),
        ("^multiblock ", "Each client trains a model of its own, and the global one stays as it started."),
        ("^fednest $", "It reaches 78 % in the quick start's 30 rounds."),
        ("^(fedzo|fzoos) ", "They estimate gradients from losses, which takes too long for this model."),
        ($"^({Duals}|fedspeed|{Momentum}|{Variates}|fed(avgm|adam|yogi|opt|acg|hyper|lesam)|diloco|moon) compression.down=. kind: (qsgd|rand_k)",
            "The broadcast lags by many rounds, and these algorithms carry their steps over to later ones."),
        ($"^({Momentum}) compression.up=. kind: rand_k", "The noise of the scaled uploads returns to the clients as momentum."),
        ($"^({Variates}|fedsmoo|fedavgm) compression.up=. kind: rand_k", "Unscaled uploads arrive late, so 30 rounds reach only 74 to 79 %."),
        ("^(beer|cdproxsgt) compression.up=. kind: rand_k", "The consensus step must shrink with the share of coordinates."),
        ($"^({Duals}|{Momentum}) schedule=. kind: (asynchronous|buffered)", "Stale updates make the server's state oscillate."),
    ];

    private readonly RecentSource _data = new();

    public static TheoryData<string> Others =>
        [.. AlgorithmCatalogue.All.Select(entry => entry.Name).Except(_core).Where(name => !IsException(name, []))];

    [Long]
    [Fact]
    public void TheCoreAlgorithms_Train() => Check(_core);

    [Exhaustive]
    [Theory]
    [MemberData(nameof(Others))]
    public void AnotherAlgorithm_Trains(string algorithm) => Check([algorithm]);

    private static IEnumerable<string[]> ListCases()
    {
        yield return [];
        foreach (var kind in Catalogue.BuiltIn.Compressors.Where(kind => kind.Name != "none"))
        {
            var compressor = WriteSection(kind, kind.ExactlyOne.Count > 0 ? ", fraction: 0.1" : "");
            yield return [$"compression.up={compressor}"];
            yield return [$"compression.up={compressor}", "compression.up.error_feedback=true"];
            yield return [$"compression.down={compressor}"];
        }

        // A trace replays another run.
        foreach (var kind in Catalogue.BuiltIn.Schedules.Where(kind => kind.Name is not ("rounds" or "trace")))
            yield return [$"schedule={WriteSection(kind, "")}", "participation={ kind: full }", "devices={ kind: log-normal, per_sample: 5ms }"];
    }

    private static bool IsException(string algorithm, string[] sets) =>
        _exceptions.Any(exception => Regex.IsMatch($"{algorithm} {string.Join(' ', sets)}", exception.Pattern));

    private static string WriteSection(Kind kind, string more) =>
        $"{{ kind: {kind.Name}{string.Concat(kind.Options.Where(key => key.Required).Select(key => $", {key.Name}: {key.Sample}"))}{more} }}";

    private static double Train(RunSetup setup)
    {
        var workers = new Workers(1, setup.Architecture, setup.Data.Train);
        var engine = RoundEngine.InProcess(setup, workers);
        var last = setup.Experiment.Rounds;
        try
        {
            for (var round = 1; round < last; round++)
                engine.Run(round, CancellationToken.None);
            return new RoundEvaluation(setup, workers).Record(last, engine.Run(last, CancellationToken.None), engine.Models).Item1.TestAccuracy ?? 0;
        }
        catch (DivergedException)
        {
            return 0;
        }
    }

    private void Check(string[] algorithms)
    {
        var cases = from algorithm in algorithms
                    from sets in ListCases()
                    where !IsException(algorithm, sets)
                    select (Algorithm: algorithm, Sets: sets);
        var results = Partitioner.Create(cases, EnumerablePartitionerOptions.NoBuffering).AsParallel()
            .Select(one => (one.Algorithm, one.Sets, Accuracy: FindAccuracy(AlgorithmCatalogue.All.Named(one.Algorithm), one.Sets))).ToArray();
        var failures = results.Where(one => one.Accuracy < MinAccuracy || (one.Accuracy is null && one.Sets.Length == 0))
            .Select(one => $"{one.Algorithm} {string.Join(' ', one.Sets.Take(2))}: {one.Accuracy:P1}").Order().ToArray();

        Assert.True(failures.Length == 0, string.Join('\n', failures));
        Assert.True(results.Count(one => one.Accuracy is not null) >= 10 * (algorithms.Length - 1), "Most cases are rejected.");
    }

    // Returns null if the experiment is rejected. The first learning rate is that of the algorithm's page.
    private double? FindAccuracy(AlgorithmEntry algorithm, string[] sets)
    {
        var best = 0.0;
        foreach (var factor in (double[])[1, 0.25, 4, 0.05])
        {
            if (TryLoad(algorithm, sets, factor) is not { } setup)
                return null;
            best = Math.Max(best, Train(setup));
            if (best >= MinAccuracy)
                break;
        }

        return best;
    }

    private RunSetup? TryLoad(AlgorithmEntry algorithm, string[] sets, double factor)
    {
        try
        {
            // The global model is scored, so no samples are held out for personal ones.
            string[] evaluation = ["evaluation.every=0", "evaluation.personalised=false"];
            string[] all = [.. AlgorithmPages.Sets(algorithm), .. evaluation, "parallelism=1", "device=cpu", .. sets];
            var experiment = ExperimentFile.Load(SourceTree.Path("examples/quickstart.yaml"), all);

            // An aggregation with fewer updates does not mean less training.
            var updates = experiment.Schedule?.Kind is "asynchronous" or "buffered" ? experiment.Schedule.Options.IntegerOrNull("size") ?? 1 : Clients;
            return ExperimentSetup.Load(experiment with
            {
                Rounds = algorithm.NeedsSingleUploads ? experiment.Rounds : experiment.Rounds * Clients / updates,
                Local = experiment.Local with { LearningRate = factor * experiment.Local.LearningRate },
                Recent = _data,
            });
        }
        catch (InputException)
        {
            return null;
        }
    }
}
