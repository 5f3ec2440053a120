namespace Starling.Experiments.Setup.Clients;

/// <summary>The stage that decides how the clients are linked, and which of them take part in a round.</summary>
/// <param name="SamplingRate">The probability with which every client takes part independently, or null.</param>
/// <param name="ParticipationRate">See <see cref="Problem.ParticipationRate"/>.</param>
internal sealed record ClientStage(Population Population, IParticipation Participation, double? SamplingRate, double ParticipationRate)
{
    private const int MaxCountedRounds = 1000;

    public static ClientStage Run(ModelStage model, FederatedData data)
    {
        var experiment = model.Experiment;
        var population = PopulationOf(experiment, data, model.Clients);
        population = population with { Graph = GraphSetup.LinksOf(experiment, population) };
        var (kind, options) = experiment.Participation;
        var participation = experiment.Catalogue.Participation.Named(kind).Create(options, population);
        var share = FindMeanShare(experiment, participation, model.Clients);
        return new(population, participation, RateOf(kind, participation, model.Clients), share is > 0 and < 1 ? share : 1);
    }

    // What the seed draws does not count, so that all runs of an arm get the same defaults. Returns NaN if the share is unknown.
    private static double FindMeanShare(Experiment experiment, IParticipation participation, int clients)
    {
        if (experiment.Schedule is { Kind: "asynchronous" or "buffered" } schedule)
            return (double)(schedule.Options.IntegerOrNull("size") ?? 1) / clients;
        var options = experiment.BuiltIn.Participation is null ? OptionValues.None : experiment.Participation.Options;
        if ((options.NumberOrNull("mean") ?? options.NumberOrNull("fraction") ?? (options.NumberOrNull("count") / clients)) is { } given)
            return given;
        if (experiment.BuiltIn.Participation != "trace")
            return Enumerable.Range(0, clients).Average(participation.Probability);
        var rounds = Enumerable.Range(1, Math.Min(experiment.Rounds, MaxCountedRounds));
        return rounds.Average(round => participation.Participants(round).Length) / clients;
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
