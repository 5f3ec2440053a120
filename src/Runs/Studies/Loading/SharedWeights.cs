using Starling.Experiments.Setup.Algorithm;
using Starling.Training.Data;

namespace Starling.Runs.Studies.Loading;

/// <summary>Decides which arms get <c>weighting: uniform</c>, so that a difference of weights is not mistaken for one of methods.</summary>
internal sealed class SharedWeights
{
    private readonly RecordedSettings _recorded;
    private readonly bool _hasRobustRule;
    private readonly bool _isNeeded;
    private readonly bool _isForNewArms;

    /// <param name="arms">An experiment of each arm in each setting, and whether the user has set its weighting.</param>
    /// <param name="recent">Keeps the data that is read to find the sizes of the clients.</param>
    public SharedWeights((string Arm, Experiment Experiment, bool IsSet)[] arms, RecordedSettings recorded, RecentSource recent)
    {
        _recorded = recorded;
        _hasRobustRule = arms.Any(one => one.Experiment.Aggregation is { IsMean: false } && CanWeighEqually(one.Experiment));
        var open = Array.FindAll(arms, one => !one.IsSet && WouldChange(one.Experiment));
        var problems = open.Select(one => one.Experiment).DistinctBy(experiment => experiment.Data);
        _isNeeded = _hasRobustRule || (arms.Any(one => WeighsOnlyEqually(one.Experiment))
            && problems.Any(experiment => HasUnequalClients(experiment with { Recent = recent })));
        var stored = open.Select(one => recorded.Find(one.Arm)).OfType<StudyArm>();
        _isForNewArms = recorded.Shares(DerivedDefaults.Weighting) || (_isNeeded && stored.All(HasEqualWeights));
    }

    /// <summary>Whether an experiment whose weighting the user has not set gets equal weights.</summary>
    public bool ApplyTo(string arm, Experiment experiment)
    {
        var stored = _recorded.Find(arm);
        if (stored?.Shared?.Contains(DerivedDefaults.Weighting) == true)
            return CanWeighEqually(experiment);
        if (!WouldChange(experiment))
            return false;
        var applies = stored is null ? _isForNewArms : HasEqualWeights(stored);
        if (_isNeeded && !applies)
            _recorded.ReportKept(arm, DerivedDefaults.Weighting);
        return applies;
    }

    private bool HasEqualWeights(StudyArm stored) => stored.Shared?.Contains(DerivedDefaults.Weighting) ?? _hasRobustRule;

    private bool WouldChange(Experiment experiment) => CanWeighEqually(experiment)
        && experiment.Algorithm.Options["weighting"] is not GlobalObjectives.Uniform
        && (_hasRobustRule || TrainedObjective.Find(experiment) == GlobalObjectives.Samples);

    private static bool CanWeighEqually(Experiment experiment) => DerivedDefaults.CanWeighEqually(AlgorithmFacts.EntryOf(experiment));

    private static bool WeighsOnlyEqually(Experiment experiment) =>
        AlgorithmFacts.EntryOf(experiment).FindObjective(weighting: null) == GlobalObjectives.Uniform
        && !AlgorithmFacts.EntryOf(experiment).Options.Any(one => one.Name == "weighting" && one.Words.Contains(GlobalObjectives.Samples));

    // Sites do not say how many samples they have until they join.
    private static bool HasUnequalClients(Experiment experiment)
    {
        if (experiment.Data.ExternalClients > 0 && !experiment.Federation.TestBed)
            return true;
        try
        {
            var partition = ExperimentSetup.LoadData(experiment).Partition;
            return TrainedObjective.AreUnequal([.. Enumerable.Range(0, partition.Clients).Select(i => (double?)partition.Count(i))]);
        }
        catch (InputException)
        {
            // Validation reports it with its place in the file.
            return false;
        }
    }
}
