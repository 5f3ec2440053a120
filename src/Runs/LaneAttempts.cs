namespace Starling.Runs;

/// <summary>
/// Continues a run whose GPU has run out of memory from its last checkpoint, with half as many lanes. It gets a new worker, because PyTorch
/// may have changed its convolution algorithms in the old one.
/// </summary>
internal static class LaneAttempts
{
    /// <param name="setup">The run.</param>
    /// <param name="observer">Is told about each round only once.</param>
    /// <param name="attempt">Trains the remaining rounds, given the run, an observer, and whether this is the first attempt.</param>
    public static RunResult Run(RunSetup setup, IRunObserver observer, Func<RunSetup, IRunObserver, bool, RunResult> attempt)
    {
        var once = new WithoutRepetitions(observer);

        // With one lane, the same failure has another type, so the loop ends.
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                return attempt(setup, once, isFirst);
            }
            catch (TooManyLanesException)
            {
                setup = LoadAgain(setup);
            }
            finally
            {
                setup.Architecture.Lanes?.Release();
            }
        }
    }

    private static RunSetup LoadAgain(RunSetup setup)
    {
        var before = setup.Experiment;
        GpuRoutes.ReplaceAffectedWorkers(before);
        var loaded = ExperimentSetup.Load(setup.Requested!);
        return loaded with
        {
            Experiment = loaded.Experiment with
            {
                MaxMemory = before.MaxMemory,
                KeepsFloat64Metrics = before.KeepsFloat64Metrics,
                KeepsAveragedMetrics = before.KeepsAveragedMetrics,
            },
            File = setup.File,
            TargetEpsilon = setup.TargetEpsilon,
            Resumed = setup.Resumed,
            MixedKernels = setup.MixedKernels,
        };
    }

    private sealed class WithoutRepetitions(IRunObserver observer) : IRunObserver
    {
        private int? _roundsDone;

        public void Started(RunSetup setup, string directory, int roundsDone)
        {
            if (_roundsDone is null)
                observer.Started(setup, directory, roundsDone);
            _roundsDone ??= roundsDone;
        }

        public void RoundFinished(RoundRecord record)
        {
            if (record.Round <= _roundsDone)
                return;
            _roundsDone = record.Round;
            observer.RoundFinished(record);
        }

        public void Observed(IReadOnlyList<string> observations) => observer.Observed(observations);
    }
}
