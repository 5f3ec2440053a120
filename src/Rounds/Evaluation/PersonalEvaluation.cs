namespace Starling.Rounds.Evaluation;

/// <summary>
/// Measures the clients' own models and the common one on the test samples of each client. A client's own model is the one that its
/// algorithm keeps for it, a node's own, or the common or chosen one after some steps on all of its training samples.
/// </summary>
internal sealed class PersonalEvaluation
{
    private readonly RunSetup _setup;
    private readonly Workers _workers;
    private readonly int[] _clients;
    private readonly (int Steps, double Rate) _adaptation;

    public PersonalEvaluation(RunSetup setup, Workers workers)
    {
        (_setup, _workers, _clients) = (setup, workers, ClientsOf(setup));
        _adaptation = AlgorithmFacts.EntryOf(setup.Experiment).AdaptationOption is { } rate
            ? (1, setup.Experiment.Algorithm.Options.Number(rate))
            : setup.Experiment.Evaluation.FineTune is { } section ? (section.Integer("steps"), section.Number("learning_rate")) : (0, 0);
    }

    /// <summary>The clients that are measured, ascending: of those whose data are evaluated, all that have test samples.</summary>
    public static int[] ClientsOf(RunSetup setup) => setup is { Experiment.Evaluation.Personalised: true, Data.ClientTests: { } tests }
        ? [.. ModelEvaluation.ClientsOf(setup).Where(client => tests.Partition.Count(client) > 0)]
        : [];

    public PersonalResults At(IModels models, int round)
    {
        var (tests, common) = (_setup.Data.ClientTests!, models.Model);
        var results = new PersonalResults(Room(), Room());
        _workers.ForEach(_clients, _setup.Data.Partition.Count, (client, objective) =>
        {
            using var scope = new VectorScope();
            var place = Array.BinarySearch(_clients, client);
            var rows = tests.Partition.Samples(client).Span;
            var f = _setup.ObjectiveOf(objective, client);
            var own = models switch
            {
                CompleteModels parted when _setup.Experiment.Evaluation.FineTune is not null => parted.FineTuned(client, round, f, Adapted),
                CompleteModels parted when _adaptation.Steps > 0 => parted.Adapted(client, round, f, Adapted),
                _ => models.AdaptPersonalModel(client, new(f, round, _workers.Cancellation))
                    ?? Adapted((models as ClientModels)?.ModelFor(f)?.Parameters ?? common, f),
            };
            foreach (var (model, into) in new[] { (own, results.Personal), (common, results.Common) })
            {
                var evaluated = objective.Evaluate(model, tests.Samples, rows);
                evaluated.RestoreUnit(tests.Samples.TargetScale, 0, rows.Length);
                Take(evaluated, into, place);
            }
        });
        return results;
    }

    private ClientResults Room() => new(new double[_clients.Length], new double[_clients.Length]);

    private Vector Adapted(Vector x, IObjective f)
    {
        var y = _adaptation.Steps == 0 ? x : x.Clone();
        for (var step = 0; step < _adaptation.Steps; step++)
            f.Descend(y, Batch.Full(f.SampleCount), new Step((float)_adaptation.Rate));
        return y;
    }

    private static void Take(SampleResults from, ClientResults into, int place) =>
        (into.Losses[place], into.Accuracies[place]) = (from.MeanLoss, from.Accuracy);
}
