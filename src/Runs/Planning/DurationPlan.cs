using Starling.Training.Evaluation;
using Starling.Training.Threads;
using static Starling.Runs.Formatting.NumberFormat;

namespace Starling.Runs.Planning;

/// <summary>The estimated wall time of a run on this machine. It assumes that the run does not stop at an accuracy.</summary>
/// <param name="Threads">The threads that the run may use.</param>
/// <param name="TrainingSeconds">All rounds.</param>
/// <param name="EvaluationSeconds">All evaluations, apart from personalised and adversarial ones.</param>
/// <param name="OtherSeconds">The set-up, the checkpoints and the final files.</param>
/// <param name="CheckpointBytes">What all checkpoints write together.</param>
internal sealed record DurationPlan(
    int Threads, double TrainingSeconds, double EvaluationSeconds, double OtherSeconds, long CheckpointBytes)
{
    // Encoding, hashing and writing to an SSD. A plan writes nothing, so this is not measured.
    private const double SecondsPerByte = 3e-9;

    // The engine's own work matters in short rounds, so these are simply run for a while.
    private const double ShortRoundSeconds = 0.2, SecondsOfRounds = 1;

    public double Seconds => TrainingSeconds + EvaluationSeconds + OtherSeconds;

    /// <summary>What the experiment does that the estimate does not reflect, as sentences.</summary>
    public IReadOnlyList<string> Notes { get; private init; } = [];

    /// <summary>Trains and evaluates briefly, without writing files.</summary>
    /// <param name="loading">How long the set-up has taken.</param>
    public static DurationPlan Measure(RunSetup setup, RunPlan plan, int threads, TimeSpan loading, CancellationToken cancellation)
    {
        var rounds = plan.Time?.Rounds ?? setup.Experiment.Rounds;
        var participants = double.IsNaN(plan.Participants) ? setup.Clients : Math.Max(1, plan.Participants);
        var clientThreads = MemoryEstimate.Of(setup).LimitThreads(threads);
        var workers = new Workers(1, setup.Architecture, setup.Data.Train);
        var round = ExtrapolateRound(setup, workers, participants, threads, cancellation);
        var evaluation = ExtrapolateEvaluations(setup, workers, clientThreads, rounds);
        if (round < ShortRoundSeconds)
        {
            using var core = new CoreBudget(threads).Enter();
            workers.GrowTo(clientThreads);
            round = TimeRounds(RoundEngine.InProcess(setup, workers), rounds, cancellation) ?? round;
        }

        var written = EstimateCheckpoints(setup, plan, participants, rounds, (rounds * round) + evaluation);
        var other = loading.TotalSeconds + ((written + plan.Disk.Models + plan.Disk.Trajectory) * SecondsPerByte);
        return new(threads, rounds * round, evaluation, other, written) { Notes = [.. ListCaveats(setup)] };
    }

    public static string DescribeThreads(int threads) => threads == 1 ? "1 thread" : $"{threads} threads";

    public string Describe() =>
        $"about {Duration(Seconds)} on {DescribeThreads(Threads)}, of which {Duration(EvaluationSeconds)} is evaluation; "
        + $"checkpoints write {Bytes(CheckpointBytes)} in total";

    private static IEnumerable<string> ListCaveats(RunSetup setup)
    {
        if (setup.Experiment.Evaluation.StopAtAccuracy is not null)
            yield return "The duration covers all rounds, but evaluation.stop_at_accuracy may end a run earlier.";
        if (setup.Experiment.Evaluation.Personalised || setup.TestPerturbation is not null)
            yield return "The duration does not include personalised or adversarial evaluation.";
    }

    private static double ExtrapolateRound(
        RunSetup setup, Workers workers, double participants, int threads, CancellationToken cancellation)
    {
        var sizeOf = setup.Data.Partition.Count;
        int[] bySize = [.. Enumerable.Range(0, setup.Clients).OrderBy(sizeOf)];
        var atOnce = Math.Min(participants, MemoryEstimate.Of(setup).LimitThreads(threads));
        using var core = new CoreBudget((int)(threads / atOnce)).Enter();
        var trial = new ClientTrial(setup, bySize[bySize.Length / 2], workers, cancellation);
        var seconds = Array.ConvertAll(bySize, client => trial.EstimateSeconds(sizeOf(client)));

        // The largest of n participants is expected at the quantile n / (n + 1).
        var longest = seconds[(int)(seconds.Length * participants / (participants + 1))];

        // Shared steps and unequal sizes fill only a part of the last wave of clients.
        var waves = ((participants / atOnce) + Math.Ceiling(participants / atOnce)) / 2;
        return trial.ServerSeconds + Math.Max(waves * seconds.Average(), longest);
    }

    private static double ExtrapolateEvaluations(RunSetup setup, Workers workers, int threads, int rounds)
    {
        var data = setup.Data.Test is { Count: > 0 } test ? test : setup.Data.Train;
        int[] rows = [.. Enumerable.Range(0, Math.Min(data.Count, workers.Networks[0].Capacity))];
        var evaluator = new Evaluator(workers.Networks) { UsesFloat32 = setup.HasFloat32Metrics };
        var results = SampleResults.For(rows.Length);
        evaluator.Evaluate(setup.Start, data, rows, results);
        var clock = Stopwatch.StartNew();
        evaluator.Evaluate(setup.Start, data, rows, results);
        var secondsPerPiece = clock.Elapsed.TotalSeconds;
        var earlier = RoundEvaluation.CountEvaluations(setup.Experiment, rounds) - 1;
        return Extrapolate(setup) + (earlier * Extrapolate(EvaluationEstimates.CreateEstimates(setup) ?? setup));

        double Extrapolate(RunSetup evaluated)
        {
            var pieces = (double)new EvaluatedSamples(evaluated).CountAll() / rows.Length;
            return secondsPerPiece * pieces / Math.Clamp(pieces, 1, threads);
        }
    }

    // Returns the mean of the second half, because the first rounds include compilation, or null if the run diverges.
    private static double? TimeRounds(RoundEngine engine, int rounds, CancellationToken cancellation)
    {
        var clock = Stopwatch.StartNew();
        List<double> ends = [0];
        try
        {
            for (var round = 1; round <= rounds && ends[^1] < SecondsOfRounds; round++)
            {
                engine.Run(round, cancellation);
                ends.Add(clock.Elapsed.TotalSeconds);
            }
        }
        catch (DivergedException)
        {
            return null;
        }

        var counted = ends.Count / 2;
        return (ends[^1] - ends[^(counted + 1)]) / counted;
    }

    private static long EstimateCheckpoints(RunSetup setup, RunPlan plan, double participants, int rounds, double seconds)
    {
        var schedule = new CheckpointSchedule(setup, TimeProvider.System);
        var interval = schedule.EstimateInterval(ResourcePlan.EstimateCheckpoint(setup, plan));
        var roundsEach = Math.Clamp(Math.Ceiling(interval * rounds / seconds), 1, rounds);
        var count = Math.Min(rounds, Math.Ceiling(rounds / roundsEach) + (schedule.SavesFirstRound ? 1 : 0));
        var changed = Math.Min(setup.Clients, participants * rounds / count);
        return (long)(count * (plan.Memory.ServerState + (changed * plan.Memory.ClientState)));
    }
}
