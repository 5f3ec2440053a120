namespace Starling.Experiments.Setup.Clients;

/// <summary>The stage that decides how the clients are linked, and which of them take part in a round.</summary>
/// <param name="SamplingRate">The probability with which every client takes part independently, or null.</param>
internal sealed record ClientStage(Population Population, IParticipation Participation, double? SamplingRate)
{
    public static ClientStage Run(ModelStage model, FederatedData data)
    {
        var experiment = model.Experiment;
        var population = PopulationOf(experiment, data, model.Clients);
        population = population with { Graph = GraphSetup.LinksOf(experiment, population) };
        var (kind, options) = experiment.Participation;
        var participation = experiment.Catalogue.Participation.Named(kind).Create(options, population);
        return new(population, participation, RateOf(kind, participation, model.Clients));
    }

    private static double? RateOf(string kind, IParticipation participation, int clients) => kind switch
    {
        "full" => 1,
        "bernoulli" when participation.Probability(0) is var first
            && Enumerable.Range(1, clients - 1).All(client => participation.Probability(client) == first) => first,
        _ => null,
    };

    private static Population PopulationOf(Experiment experiment, FederatedData data, int clients) =>
        new(clients, experiment.Rounds, new(experiment.Seed))
        {
            ClassCounts = data.Train.Classes > 0 ? (data.BeforeDrift ?? data).ClassCounts : null,
            Samples = data.Partition.Count,
            Names = data.ClientNames ?? [],
            NeedsProbabilities = experiment.Algorithm.Options["weighting"] is "inverse_probability",
        };
}
