namespace Starling.Runs.Studies.Execution;

/// <summary>The estimated wall time of one arm of a study in one setting.</summary>
/// <param name="Arm">The arm's name, with its setting.</param>
/// <param name="Runs">Its runs, including tuning runs.</param>
/// <param name="Seconds">Its part of the study's time.</param>
internal sealed record ArmDuration(string Arm, int Runs, double Seconds);

/// <summary>The estimated wall time of a new study on this machine.</summary>
/// <param name="Threads">The threads of all runs together.</param>
/// <param name="Notes">What the estimate does not reflect.</param>
internal sealed record StudyDuration(int Threads, IReadOnlyList<ArmDuration> Arms, IReadOnlyList<string> Notes)
{
    public int Runs => Arms.Sum(arm => arm.Runs);

    public double Seconds => Arms.Sum(arm => arm.Seconds);

    /// <summary>Times each arm briefly in each setting, without writing files.</summary>
    /// <exception cref="InputException">An experiment cannot run in this process.</exception>
    public static StudyDuration Measure(IReadOnlyList<PlannedArm> arms, int seeds, CancellationToken cancellation)
    {
        PlannedArm[] executed = [.. arms.DistinctBy(arm => (arm.Name, arm.OwnSetting))];
        var budget = StudyBudget.Create([.. executed.Select(arm => arm.Experiment)], executed.Length * seeds, isLocal: true);
        var cores = budget.Threads;
        var notes = new List<string>();
        return new(cores, Array.ConvertAll(executed, MeasureArm), [.. notes.Distinct()]);

        // Any candidate may be chosen, so the arm's runs take the mean time of its tuning runs.
        ArmDuration MeasureArm(PlannedArm arm)
        {
            var runs = seeds + arm.Trials;
            var seconds = arm.Distinct.Select(candidate => candidate.Experiment).DistinctBy(DescribeWork).Average(MeasureRun);
            return new(arm.OwnSetting.Qualify(arm.Name), runs, runs * seconds);
        }

        double MeasureRun(Experiment experiment)
        {
            var clock = Stopwatch.StartNew();
            var setup = Simulator.Load(experiment);
            var loading = clock.Elapsed;

            // All runs of a task that trains in Python share its workers.
            var isNative = BackendSetup.FindModuleBackend(setup.Experiment) == ModuleKeys.Native;
            var usable = isNative ? cores : Math.Min(cores, setup.Experiment.Parallelism!.Value);
            var fitting = budget.CountFitting(MemoryEstimate.Of(setup).EstimateInStudy());
            var atOnce = Math.Min(fitting, usable);
            var threads = Math.Min(setup.Experiment.Parallelism!.Value, (int)Math.Round((double)usable / atOnce));
            var duration = DurationPlan.Measure(setup, RunPlan.Of(setup, cancellation), threads, loading, cancellation);
            notes.AddRange(duration.Notes);
            return duration.Seconds / atOnce;
        }
    }

    /// <summary>Returns the rows that <c>plan</c> prints.</summary>
    public IEnumerable<(string Name, string Text)> ListRows()
    {
        foreach (var arm in Arms)
            yield return (arm.Arm, Describe(arm.Seconds, arm.Runs));
        yield return ("duration", $"about {Describe(Seconds, Runs)} on {DurationPlan.DescribeThreads(Threads)}");
        foreach (var note in Notes)
            yield return ("note", note);
    }

    private static string Describe(double seconds, int runs) => $"{NumberFormat.Duration(seconds)} for {runs} run{(runs == 1 ? "" : "s")}";

    private static string DescribeWork(Experiment experiment) =>
        new ResolvedFile(experiment with { Local = experiment.Local with { LearningRate = 1 } }).Text;
}
