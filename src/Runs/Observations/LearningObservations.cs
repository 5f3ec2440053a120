using Starling.Experiments.Setup.Data;
using static Starling.Runs.Formatting.NumberFormat;

namespace Starling.Runs.Observations;

/// <summary>Whether the model has learned, and would learn more.</summary>
internal static class LearningObservations
{
    // Fewer percentage points change no comparison, and are within the error of a test set of some thousand samples.
    private const double Notable = 0.01;

    // A fall has more causes than a rise, chance among them, and what is said of it costs another run.
    private const double Fall = 2 * Notable;
    private const int FallInSamples = 10;

    // Part of all that a loss has fallen, in the last tenth: half the pace of one that falls evenly.
    private const double Pace = 0.05;

    // By how much losses must differ. They have no unit, so that it is a share of the smaller one.
    private const double NotableLoss = 0.1;

    // By how much a training loss must exceed its minimum, as a share of that.
    private const double Rise = 0.5;

    // Ten and more samples of a test set that is not too small for it.
    private const double Jump = 0.05;
    private const int EnoughSamples = 200;

    private const string ServerRate = "server_learning_rate";

    /// <summary>The run is diverging, although its loss is still finite.</summary>
    public static Observation Exploded { get; } = new("exploded", run =>
    {
        Func<RoundRecord, double?> loss = run.Records.Any(r => r.TrainLoss is not null) ? r => r.TrainLoss : r => r.TestLoss;
        var (first, last) = (run.Records.FirstOrDefault(r => loss(r) is not null), run.Records.LastOrDefault(r => loss(r) is not null));
        return first is null || last is null || !Explosion.Between(loss(first), loss(last)) ? null
            : $"The loss has exploded {(first == last ? "" : $"from {Number(loss(first))} after round {first.Round} ")}to "
                + $"{Number(loss(last))}, so the run is diverging. "
                + AdviseOnGrowth(run);
    });

    /// <summary>The training loss has left its minimum and keeps growing, although it has not exploded.</summary>
    public static Observation LossRises { get; } = new("loss_rises", run =>
    {
        if (run.HasPersonalPart || RisingLoss.Find(run.Records) is not { Lowest: > 0 } loss)
            return null;

        // A loss that has converged to almost 0 can double by rounding.
        var notable = new[] { Rise * loss.Lowest, NotableLoss * loss.First, loss.Chance }.Max();
        if (loss.Last - loss.Lowest < notable || Exploded.In(run) is not null)
            return null;
        var advice = run.Experiment.Attack is null ? AdviseOnGrowth(run) : Better(run.Experiment);
        return $"The training loss has risen from {Number(loss.Lowest)} to {Number(loss.Last)} and is still rising. {advice}";
    });

    /// <summary>The final model is no better than a constant answer.</summary>
    public static Observation NoBetterThanOneClass { get; } = new(ScoredRun.ChanceTopic, run =>
    {
        if (run is not { IsComplete: true, LargestClass: { } chance, Records: [.., var last] }
            || ChanceLevel.ReadAccuracy(last) is not { } accuracy)
            return null;
        if (!ChanceLevel.IsAtChance(accuracy, chance) || DataObservations.IsImbalanced(run))
            return null;
        var metric = "test accuracy";
        if (ClassWeights.Find(run.Experiment) is not null)
        {
            if (run.CountCorrect?.Invoke() is not { } classes)
                return null;
            metric = "balanced accuracy";
            accuracy = classes.Average(result => result.Recall);
            chance = 1.0 / classes.Count;
        }

        if (!ChanceLevel.IsAtChance(accuracy, chance))
            return null;
        return $"The final {metric}, {Percent(accuracy)}, is {ChanceLevel.Finding} ({Percent(chance)}). "
            + (FindCause(run) ?? Better(run.Experiment));
    });

    /// <summary>An unfinished run has been no better than a constant answer for a while.</summary>
    public static Observation StaysAtChance { get; } = new("stays_at_chance", run =>
    {
        if (!run.IsRunning || run.IsComplete || ClassWeights.Find(run.Experiment) is not null)
            return null;
        var chance = new ChanceLevel(run.LargestClass, run.Experiment.Rounds, FindCause(run) ?? AdviseOnAttack(run.Experiment));
        foreach (var record in run.Records)
            chance.CheckRound(record);
        return chance.Warning;
    });

    /// <summary>Training loss fell while test loss rose.</summary>
    public static Observation Overfits { get; } = new("overfits", run =>
    {
        var records = ListComparable(run);
        if (Trend.FromRecords(records, r => r.TestLoss) is not { } test || test.Last - test.EarlyLowest < test.Chance
            || test.Last < (1 + NotableLoss) * test.EarlyLowest)
            return null;
        var (best, last) = (records.Where(r => r.TestLoss is not null).MinBy(r => r.TestLoss)!, run.Records[^1]);

        // A test loss also rises where a model that still becomes more accurate is surer of its errors.
        var isMoreAccurate = ChanceLevel.ReadAccuracy(last) > ChanceLevel.ReadAccuracy(best) + Notable;
        return (1 + NotableLoss) * last.TrainLoss < best.TrainLoss && !isMoreAccurate
            ? $"The model overfits: since round {best.Round} the training loss has fallen from {Number(best.TrainLoss)} to "
                + $"{Number(last.TrainLoss)}, but the test loss has risen from {Number(best.TestLoss)} to {Number(last.TestLoss)}. "
                + "Train for fewer rounds, or set local.weight_decay."
            : null;
    });

    /// <summary>The best accuracy was reached long before the end, and has fallen since.</summary>
    public static Observation HasFallen { get; } = new("has_fallen", run =>
    {
        if (!run.IsComplete || FindAccuracy(run) is not var (measure, read, trend))
            return null;
        if (trend.EarlyHighest - trend.Last < Math.Max(Fall, trend.Chance))
            return null;
        var (best, last) = (ListComparable(run).MaxBy(read)!, run.Records[^1]);
        var fall = read(best) - read(last);
        if (fall < Fall || (run.TestSamples > 0 && fall * run.TestSamples < FallInSamples) || Overfits.In(run) is not null)
            return null;
        return $"{measure.Heading} peaked in round {best.Round} ({Percent(read(best))}) and then fell to "
            + $"{Percent(read(last))}. {DescribeSavedModel(run, best.Round)}";
    });

    /// <summary>Accuracy goes up and down from one evaluation to the next.</summary>
    public static Observation Oscillates { get; } = new("oscillates", run =>
    {
        if (run.TestSamples < EnoughSamples || FindAccuracy(run) is not (var measure, _, { Changes: var changes }))
            return null;
        var size = changes.Average(Math.Abs);
        var turns = changes.Zip(changes.Skip(1)).Count(pair => pair.First * pair.Second < 0);
        if (size < Jump || 2 * turns < changes.Count)
            return null;
        var advice = run.Records.Any(r => r.Participants < run.Clients)
            ? "Try more participants per round, and if that does not help, a smaller local.learning_rate."
            : "Try a smaller local.learning_rate.";
        return $"{measure.Heading} fluctuates by {Points(size)} percentage points on average between evaluations. "
            + (FindCause(run) ?? advice);
    });

    /// <summary>More rounds would help.</summary>
    public static Observation StillImproves { get; } = new("still_improves", run =>
    {
        if (run.Records.Count == 0 || !run.IsComplete || RoundEvaluation.ReachesStop(run.Experiment, run.Records[^1])
            || HasFallen.In(run) is not null || run.Inspection is { UntrainedShare: >= Jump })
            return null;

        // More rounds are not the remedy for the first, and cannot improve the second.
        var standing = run.FindMeasure();
        if (DataObservations.WorseThanMean.In(run) is not null || standing.Measure is not { } measure
            || (measure.IsShare && standing.FindLast(measure) == 1))
            return null;
        if (FindAccuracy(run)?.Trend is { } accuracy && accuracy.Last - accuracy.Before >= Math.Max(Notable, accuracy.Chance))
            return Improved(run, $"{measure.Heading} was still rising", accuracy, share => Percent(share));

        // The loss of a global model says nothing about the clients' own models.
        if (measure.IsPersonal)
            return null;
        var usualLoss = run.Records[^1].TestLoss is null ? Measure.TrainLoss : Measure.TestLoss;
        var ofLoss = measure.IsLoss ? measure : usualLoss;
        var records = ofLoss.IsOnTrainingData ? run.Records : ListComparable(run);
        var name = ofLoss == Measure.TrainLoss ? "Training loss" : ofLoss.Heading;
        return Trend.FromRecords(records, r => standing.Read(r, ofLoss)) is { } loss && loss.First > loss.Last
            && loss.Before - loss.Last >= new[] { Pace * (loss.First - loss.Last), Notable * loss.Last, loss.Chance }.Max()
                ? Improved(run, $"{name} was still falling", loss, value => Number(value))
                : null;
    });

    private static string AdviseOnGrowth(ObservedRun run) =>
        FindCause(run) ?? run.FindRemedy?.Invoke() ?? "Try a smaller local.learning_rate, or set local.clip_norm.";

    // A cause other than the local learning rate.
    private static string? FindCause(ObservedRun run)
    {
        if (DataObservations.FindRemedy(run.Inspection) is { } remedy)
            return remedy;
        if (run.GrowingError is { } note)
            return $"Check {note}.";
        var staleness = run.Records.Average(record => record.ExtraOf("staleness_mean"));
        if (!(staleness >= 1) || run.Experiment.Attack is not null || run.Experiment.Algorithm.Options[ServerRate] is not double rate)
            return null;
        return $"Updates are {Number(staleness, 2)} versions old on average, so try a smaller algorithm.{ServerRate}, such as "
            + $"{Number(rate / 5, 2)}.";
    }

    private static string Better(Experiment experiment) =>
        AdviseOnAttack(experiment) ?? "Try more rounds, or a different local.learning_rate.";

    /// <summary>Returns advice for a run that fails under an attack, or null without one.</summary>
    public static string? AdviseOnAttack(Experiment experiment) => experiment switch
    {
        { Attack: null } => null,
        { Aggregation: null or { IsMean: true } } => "Set aggregation to a Byzantine-robust rule, such as median.",
        _ => "A different aggregation rule may withstand the attack.",
    };

    // Null if the run's measure is a loss, or was evaluated too seldom.
    private static (Measure Measure, Func<RoundRecord, double?> Read, Trend Trend)? FindAccuracy(ObservedRun run)
    {
        var standing = run.FindMeasure();
        if (standing.Measure is not { IsShare: true } measure)
            return null;
        Func<RoundRecord, double?> read = record => standing.Read(record, measure);
        return Trend.FromRecords(ListComparable(run), read) is { } trend ? (measure, read, trend) : null;
    }

    // If the last evaluation lacks a site, no round says how the test metrics ended.
    private static RoundRecord[] ListComparable(ObservedRun run)
    {
        var complete = SiteRounds.SelectComplete(run.Records);
        var last = run.Records.LastOrDefault(r => (ChanceLevel.ReadAccuracy(r) ?? r.TestLoss) is not null);
        return last?.Round > complete.LastOrDefault()?.Round ? [] : complete;
    }

    private static string DescribeSavedModel(ObservedRun run, int bestRound)
    {
        if (run.Experiment.Output.Best is { } column)
            return $"{RunFolder.BestModelName} has the model of the round with the best {column}.";
        var remedy = run.CanResume ? $"; rerun with `--set rounds={bestRound}` to get the better one" : "";
        return $"The saved model is from the last round{remedy}.";
    }

    private static string Improved(ObservedRun run, string what, Trend trend, Func<double, string> text)
    {
        var (rounds, more) = (trend.RoundsOfLast, 2 * run.Experiment.Rounds);
        var program = run.Experiment.Catalogue.Program is { } file ? $" {file.Name}" : "";
        return $"{what} at the end: it averaged {text(trend.Last)} in the last {rounds} rounds and {text(trend.Before)} in the "
            + $"previous {rounds}. "
            + (run.CanResume
                ? $"Continue training with `starling resume{program} {RunFolder.Placeholder} --rounds {more}`{Price(run, more)}."
                : $"Rerun with `--set rounds={more}`.");
    }

    // What more rounds tell of the data. A trace may not have so many.
    private static string Price(ObservedRun run, int rounds) =>
        run.Experiment.BuiltIn.Participation != "trace" && run.Privacy?.After(run.Records.Count) is { } now
            ? $", which raises epsilon from {Number(now.Epsilon)} to {Number(run.Privacy.After(rounds)!.Epsilon)}"
            : "";

    private static string Points(double share) => Number(100 * share, 2);
}
