using Starling.Algorithms.Federated;
using Starling.Algorithms.Gossip;

namespace Starling.Experiments.Setup.Notes;

/// <summary>Finds the keys of local training that need more steps or more rounds than a run has.</summary>
internal static class IdleStepKeys
{
    private const string Reset = "it is reset in every round, and no client takes more than one step";

    private static readonly AlgorithmEntry[] _proximal = [FedProx.Entry, FedAcg.Entry, FedAsync.Entry];

    public static IEnumerable<IdleKey> List(RunFacts run) => [.. OfMomentum(run), .. OfOptimizer(run), .. OfSchedule(run)];

    private static IEnumerable<IdleKey> OfMomentum(RunFacts run)
    {
        var (name, options) = (run.Algorithm.Name, run.Experiment.Algorithm.Options);
        if (run.Setup.Local.Momentum is > 0 and var momentum && run.MostSteps == 1)
        {
            var remedy = run.Algorithm.TakesOptimizer ? $"replace it with {WriteKeptMomentum(momentum)}" : "raise local.steps";
            yield return new("local.momentum", $"{Reset}; {remedy}");
        }

        var isDFedAvgM = run.Experiment.BuiltIn.Algorithm == DFedAvgM.Entry.Name;
        if (isDFedAvgM && options.NumberOrNull("theta") is > 0 and var theta && run.MostSteps == 1)
            yield return new("algorithm.theta", $"{Reset}; use dfedavg with {WriteKeptMomentum(theta)}");
        if (_proximal.Contains(run.Algorithm) && options.NumberOrNull("mu") > 0 && run.MostSteps == 1)
            yield return new("algorithm.mu", "the proximal term is zero in the first step, and no client takes another; raise local.steps");
    }

    private static string WriteKeptMomentum(double momentum) =>
        string.Create(CultureInfo.InvariantCulture, $"local.optimizer: {{ kind: momentum, momentum: {momentum}, keep_state: true }}");

    private static IEnumerable<IdleKey> OfOptimizer(RunFacts run)
    {
        if (run.Setup.Local.Optimizer is not { } optimizer)
            yield break;
        var kind = OptimizerRules.Kinds.Named(optimizer.Text("kind"));
        foreach (var option in kind.Options.Where(option => option.Name is "momentum" or "beta1"))
        {
            if (run.Setup.Local.Rates?.Momentum is not null && !Equals(optimizer[option.Name], option.Default))
                yield return new($"local.optimizer.{option.Name}", "one_cycle cycles it; set local.schedule.cycle_momentum: false");
        }

        if (run.Setup.Local.KeepsState)
            yield break;
        if (kind.Name != "sgd" && run.MostSteps == 1)
            yield return new("local.optimizer", $"{Reset}; set keep_state: true") { Outcome = $"the state of {kind.Name} is never used" };
        if (optimizer.Section("lookahead")?.Integer("steps") is { } steps && run.MostSteps < steps)
        {
            yield return new(
                "local.optimizer.lookahead",
                $"it is reset in every round, and no client takes {steps} steps; lower its steps, or set local.optimizer.keep_state: true");
        }
    }

    // Rounds are counted from 0 here, so a change in round `rounds` comes too late. Asynchronous nodes count their own steps.
    private static IEnumerable<IdleKey> OfSchedule(RunFacts run)
    {
        if (run.Experiment.Local.Schedule is not { } schedule || schedule["kind"] is "constant" || run.Algorithm.IsAsynchronous)
            yield break;
        var length = run.ScheduleLength;
        var cause = run.DescribeScheduleEnd();
        if (schedule.IntegerOrNull("step_size") >= length)
            yield return new("local.schedule.step_size", $"{cause}; lower it");
        else if (schedule.List<int>("milestones")?.All(milestone => milestone >= length) == true)
            yield return new("local.schedule.milestones", $"{cause}; use earlier ones");
        else if (!run.FollowsSchedule)
            yield return new("local.schedule", $"{cause}, before it has changed the learning rate; let it begin earlier, or raise rounds");
    }
}
