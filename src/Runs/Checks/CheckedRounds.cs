using Starling.Training.Data;
using Starling.Training.Evaluation;
using Starling.Training.Networks;
using Architecture = Starling.Training.Models.Architecture;

namespace Starling.Runs.Checks;

/// <summary>The rounds of an experiment in memory, with a count of the gradients that its clients compute.</summary>
internal sealed class CheckedRounds
{
    private readonly RunSetup _setup;
    private readonly RoundEngine _rounds;
    private readonly GradientCount _count = new();
    private readonly Dictionary<int, int> _calls = [];

    public CheckedRounds(Experiment experiment, int threads)
    {
        var setup = Simulator.Load(experiment with { Parallelism = threads });
        _setup = setup with { Architecture = Counted(setup.Architecture) };
        _rounds = RoundEngine.InProcess(_setup, new Workers(threads, _setup.Architecture, _setup.Data.Train));
    }

    /// <summary>Gradients of one sample computed so far.</summary>
    public long Gradients => _count.Samples;

    /// <summary>Those that simulated time would have counted.</summary>
    public long ExpectedGradients { get; private set; }

    /// <summary>How often a gradient or a loss was asked for in a round.</summary>
    public int CallsOf(int round) => _calls[round];

    /// <summary>Runs a round.</summary>
    /// <returns>The fingerprint of all states after it.</returns>
    public string Run(int round)
    {
        var before = _count.Calls;
        var outcome = _rounds.Run(round, CancellationToken.None);
        _calls[round] = _count.Calls - before;
        ExpectedGradients += outcome.Participants.Sum(client =>
            TimeSetup.GradientsOf(_setup.Experiment, _setup.Data.Partition.Count(client)));
        return outcome.StateHash;
    }

    /// <summary>Runs a round until a gradient or a loss is asked for so often, and gives it up there.</summary>
    public void RunUntil(int round, int calls)
    {
        _count.Last = _count.Calls + calls;
        try
        {
            _rounds.Run(round, CancellationToken.None);
        }
        catch (OperationCanceledException)
        {
            _count.Last = int.MaxValue;
        }
    }

    public void Save(string path) => new CheckpointStore(path, _rounds.Tables).Save(_rounds.Save);

    public void Load(string path) => new CheckpointStore(path, _rounds.Tables).Load(_rounds.Load);

    private Architecture Counted(Architecture model) => model with
    {
        CreateNetwork = () => new CountedNetwork(model.CreateNetwork(), _count),
        SubModels = model.SubModels?.ToDictionary(sub => sub.Key, sub => Counted(sub.Value)),
    };

    private sealed class GradientCount
    {
        private long _samples;
        private int _calls;

        public long Samples => _samples;

        public int Calls => _calls;

        /// <summary>The call that is refused.</summary>
        public int Last { get; set; } = int.MaxValue;

        public void Add(int samples)
        {
            Interlocked.Add(ref _samples, samples);
            if (Interlocked.Increment(ref _calls) >= Last)
                throw new OperationCanceledException();
        }
    }

    private sealed class CountedNetwork(INetwork inner, GradientCount count) : INetwork
    {
        private int _loaded;

        public int Capacity => inner.Capacity;

        public int BatchCapacity => inner.BatchCapacity;

        public void Load(Dataset data, ReadOnlySpan<int> rows)
        {
            _loaded = rows.Length;
            inner.Load(data, rows);
        }

        public void Gradient(Vector x, float scale, bool accumulate, Vector into)
        {
            count.Add(_loaded);
            inner.Gradient(x, scale, accumulate, into);
        }

        public void Gradient(Vector x, float scale, bool accumulate, LayerTerm term, Vector into)
        {
            count.Add(_loaded);
            inner.Gradient(x, scale, accumulate, term, into);
        }

        public ReadOnlySpan<float> Read(Vector x, Layer layer) => inner.Read(x, layer);

        public int? AddClipped(Vector x, double c, Vector into)
        {
            var longer = inner.AddClipped(x, c, into);
            if (longer is not null)
                count.Add(_loaded);
            return longer;
        }

        public void Descend(Vector y, in Step step)
        {
            count.Add(_loaded);
            inner.Descend(y, step);
        }

        public void FreezeBuffers(bool areFrozen) => inner.FreezeBuffers(areFrozen);

        public void UpdateStatistics(Vector x, bool isFirst) => inner.UpdateStatistics(x, isFirst);

        public void Fit(Vector y, LocalFit fit, IObjective f)
        {
            count.Add((int)fit.Context.Options.SamplesFor(_loaded));
            inner.Fit(y, fit, f);
        }

        public ReadOnlySpan<float> Perturb(Vector x, Perturbation how, RandomStream? random)
        {
            count.Add(how.Steps * _loaded);
            return inner.Perturb(x, how, random);
        }

        public void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
        {
            count.Add(0);
            inner.Evaluate(x, data, rows, into, start);
        }
    }
}
