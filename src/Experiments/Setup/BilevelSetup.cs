namespace Starling.Experiments.Setup;

/// <summary>Follows section <c>bilevel</c>: makes a problem with two levels of a model, and gives each level its samples.</summary>
internal static class BilevelSetup
{
    private const double Share = 0.2;

    /// <summary>The data with samples for the upper level, on which nobody trains.</summary>
    /// <exception cref="InputException">A client has none, or nothing else; or the section does not fit the data.</exception>
    public static FederatedData Divided(Experiment experiment, FederatedData data)
    {
        if (experiment.Bilevel is not { } section)
        {
            return data.Upper is null ? data : data with
            {
                Notes = [.. data.Notes, "data: upper-level samples such as client0_upper_X are ignored without a bilevel section."],
            };
        }

        if (data.Upper is not null && section.Samples is not null)
        {
            throw new InputException(
                "bilevel.samples: the dataset already has upper-level samples, such as client0_upper_X; remove this key.");
        }

        if (data.Upper is null)
        {
            var (training, upper) = data.Partition.Split(section.Samples ?? Share, new(experiment.Seed), Purpose.UpperSplit);
            data = data with { Partition = training, Upper = new(data.Train, upper) };
        }

        for (var client = 0; client < data.Partition.Clients; client++)
        {
            var (lower, upper) = (data.Partition.Count(client), data.Upper.Partition.Count(client));
            if (lower == 0 || upper == 0)
            {
                throw new InputException(
                    $"bilevel: client {client} has {lower} training samples and {upper} upper-level samples, but needs at least one of "
                    + "each; use fewer clients or a more even partition.");
            }
        }

        return data;
    }

    /// <summary>The model with the blocks of both levels; itself where there is one level.</summary>
    /// <exception cref="InputException">The model has no such levels.</exception>
    public static Architecture Extended(Experiment experiment, Architecture model, int clients)
    {
        if (experiment.Bilevel is not { Upper: var (kind, options), Direction.Options: var direction } section)
            return model;
        var upper = UpperLevels.Kinds.Named(kind).Create(options, new(model.Layout, clients));
        return new BilevelObjective(upper, section.UpperRate, direction.NumberOrNull("penalty"), model).Architecture;
    }
}
