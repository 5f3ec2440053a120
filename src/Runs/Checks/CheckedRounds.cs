namespace Starling.Runs.Checks;

/// <summary>The rounds of an experiment in memory, with a count of the gradients that its clients compute.</summary>
internal sealed class CheckedRounds
{
    private readonly RunSetup _setup;
    private readonly RoundEngine _rounds;
    private readonly Dictionary<int, int> _calls = [];

    public CheckedRounds(Experiment experiment, int threads)
    {
        _setup = Simulator.Load(experiment with { Parallelism = threads });
        _rounds = RoundEngine.InProcess(_setup, new Workers(threads, _setup.Architecture, _setup.Data.Train));
    }

    /// <summary>Gradients of one sample computed so far.</summary>
    public long Gradients { get; private set; }

    /// <summary>Those that simulated time would have counted.</summary>
    public long ExpectedGradients { get; private set; }

    /// <summary>How often a gradient or a loss was asked for in a round. It is complete only with one thread.</summary>
    public int CallsOf(int round) => _calls[round];

    /// <summary>Runs a round.</summary>
    /// <returns>The fingerprint of all states after it.</returns>
    public string Run(int round)
    {
        var outcome = RunUntil(round, int.MaxValue)!;
        Gradients += outcome.Gradients.Sum();
        ExpectedGradients += GradientColumns.CountDeclared(_setup, outcome, round);
        return outcome.StateHash;
    }

    /// <summary>Runs a round until a gradient or a loss is asked for so often, and then gives it up and returns null.</summary>
    public RoundOutcome? RunUntil(int round, int lastCall)
    {
        _calls[round] = 0;
        GradientCounter.Observer = () =>
        {
            if (++_calls[round] >= lastCall)
                throw new OperationCanceledException();
        };
        try
        {
            return _rounds.Run(round, CancellationToken.None);
        }
        catch (OperationCanceledException) when (_calls[round] >= lastCall)
        {
            return null;
        }
        finally
        {
            GradientCounter.Observer = null;
        }
    }

    public void Save(string path) => new CheckpointStore(path, _rounds.Tables).Save(_rounds.Save);

    public void Load(string path) => new CheckpointStore(path, _rounds.Tables).Load(_rounds.Load);
}
