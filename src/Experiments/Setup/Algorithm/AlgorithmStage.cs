using Starling.Algorithms.Vectors;

namespace Starling.Experiments.Setup.Algorithm;

/// <summary>The stage that creates the algorithm, with its local training, compression, privacy and secure aggregation.</summary>
/// <param name="Experiment">The experiment with its calibrated noise.</param>
/// <param name="Secure">The rounds of secure aggregation, or null.</param>
internal sealed record AlgorithmStage(Experiment Experiment, Problem Problem, AlgorithmRuntime Runtime, SecureRounds? Secure)
{
    public static AlgorithmStage Run(ModelStage model, InitialisationStage initial, ClientStage clients)
    {
        WorkDraw.CheckClients(model.Experiment.Local.PartialWork, model.Clients);
        var data = initial.Data;
        var problem = DescribeProblem(model, initial, clients);
        var experiment = PrivacyAccount.WithNoise(model.Experiment, problem, data);
        var local = experiment.Local.For(problem.Layout, experiment.Rounds).WithGroups(experiment, problem)
            .WithSampling(experiment, data.Train, Enumerable.Range(0, data.Partition.Clients), i => data.Partition.Samples(i).ToArray());
        var runtime = AlgorithmFactory.Create(experiment, problem, data, local with
        {
            Lessons = LessonsOf(experiment, data),
            Perturbation = AdversarialSetup.OfTraining(experiment, model.Architecture, data.Normalisation?.Section),
            Noise = new(AlgorithmFactory.Noise(experiment.Local.Privacy?.Section("noise"))),
        });
        runtime = SecureSetup.RuntimeOf(experiment, runtime, data.Partition);
        SizeLimit.Check(experiment, model.Architecture, runtime.LeastSizes);
        BroadcastCheck.Check(experiment, runtime, clients.Participation);
        return new(experiment, problem, runtime, SecureSetup.RoundsOf(experiment, runtime, clients.Participation));
    }

    /// <summary>Creates the client's side of the algorithm, from the initial parameters that the server has sent.</summary>
    public static AlgorithmRuntime RunAtSite(ModelStage model, Vector start, Dataset samples, int client)
    {
        var experiment = model.Experiment;
        var problem = new Problem(start, model.Architecture.Layout, model.Clients, Survey.None)
        {
            Rounds = experiment.Rounds,

            // Unless a task's labels are class indices, each site numbers its own, so label counts would not be comparable.
            Classes = samples.Task is { HasLabelIndices: false } ? 0 : experiment.Data.Options.IntegerOrNull("classes") ?? 0,
        }.SharedPart(experiment, model.Parts);
        var local = experiment.Local.For(problem.Layout, experiment.Rounds).WithGroups(experiment, problem)
            .WithSampling(experiment, samples, [client], _ => [.. Enumerable.Range(0, samples.Count)]);
        var perturbation = AdversarialSetup.OfTraining(experiment, model.Architecture, experiment.Data.Normalise);

        // The server of a test bed has the samples anyway, and its runs repeat the simulation.
        var noise = experiment.Federation.TestBed ? PrivacyNoise.Drawn : PrivacyNoise.Secret;
        local = local with { Perturbation = perturbation, Noise = noise };
        var runtime = AlgorithmFactory.Create(experiment, problem, simulated: null, local);
        return SecureSetup.RuntimeOf(experiment, runtime.With(runtime.Settings with { IsExternal = true }), simulated: null);
    }

    private static Problem DescribeProblem(ModelStage model, InitialisationStage initial, ClientStage clients)
    {
        var experiment = model.Experiment;
        var problem = new Problem(initial.Start, model.Architecture.Layout, model.Clients, SurveyOf(initial.Data))
        {
            Rounds = experiment.Rounds,
            Classes = initial.Data.Train.Classes,
            SamplingRate = clients.SamplingRate,
            ParticipationRate = clients.ParticipationRate,
            HasRealClients = experiment.Data.ExternalClients > 0,
            Graph = clients.Population.Graph,
            SubModels = SubModelSetup.Assign(experiment, model.Architecture, clients.Population),
            FurtherModels = ClusterSetup.FurtherModels(experiment, model.Architecture),
            Hierarchy = HierarchySetup.Create(experiment, initial.Data.Partition, model.Architecture.Layout.Dim),
        }.SharedPart(experiment, model.Parts);
        return problem with { Exchange = AlgorithmFactory.ExchangeOf(experiment, problem) };
    }

    private static Curriculum? LessonsOf(Experiment experiment, FederatedData data)
    {
        if (experiment.Local.Curriculum is not { } section)
            return null;
        if ((section["score"] as WordOrFile)?.Path is not { } path)
            return new(section, experiment.Rounds, null);
        using var npz = NpzReader.Open(path, FileFormat.Scores);
        var clients = Enumerable.Range(0, data.Partition.Clients).ToArray();
        npz.RequireOnly(FileFormat.Scores, clients.Select(client => $"client{client}").Contains);
        return new(section, experiment.Rounds, Array.ConvertAll(clients, client =>
        {
            var scores = npz.ReadAsDouble($"client{client}").Data;
            return scores.Length == data.Partition.Count(client) && Array.TrueForAll(scores, double.IsFinite)
                ? scores
                : throw new InputException(
                    $"{path}: array 'client{client}' must hold {data.Partition.Count(client)} finite numbers, one per sample.");
        }));
    }

    private static Survey SurveyOf(FederatedData data) => data.Train.Task is not null ? Survey.None : new(() =>
    {
        var zero = Enumerable.Repeat(true, data.Train.Features).ToArray();
        var row = new float[zero.Length];
        foreach (var train in ((Dataset?[])[data.Train, data.BeforeDrift?.Train]).OfType<Dataset>())
        {
            for (var sample = 0; sample < train.Count; sample++)
            {
                train.Gather([sample], row);
                for (var feature = 0; feature < row.Length; feature++)
                    zero[feature] &= row[feature] == 0;
            }
        }

        return zero;
    });
}
