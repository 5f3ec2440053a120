namespace Starling.Experiments;

/// <summary>Separates <c>topology.placement</c>, which all kinds share, from the options of a kind.</summary>
internal static class TopologyKeys
{
    /// <summary>Returns the value of <c>topology.placement</c>, or null if it is not set or there is no graph.</summary>
    public static string? FindPlacement(KindSection? section, Catalogue catalogue)
    {
        if (section is null || NodePlacement.IsShadowedBy(catalogue.Topologies.Named(section.Kind)))
            return null;
        return section.Options.TextOrNull(NodePlacement.Option.Name);
    }

    public static KindSection RemovePlacement(KindSection section, Catalogue catalogue)
    {
        if (NodePlacement.IsShadowedBy(catalogue.Topologies.Named(section.Kind)))
            return section;
        return section with { Options = new(section.Options.Where(option => option.Name != NodePlacement.Option.Name)) };
    }

    /// <summary>Creates the graph, and places the clients on it.</summary>
    /// <exception cref="InputException">There is no such graph, or it does not take the placement.</exception>
    public static MixingSchedule CreateGraph(KindSection section, Catalogue catalogue, Nodes nodes)
    {
        var kind = catalogue.Topologies.Named(section.Kind);
        var placement = FindPlacement(section, catalogue) ?? NodePlacement.Index;
        if (placement is not (NodePlacement.Index or NodePlacement.Random) && kind.PythonFeatures.Contains("graphs(label_counts)"))
        {
            throw new InputException(
                $"{NodePlacement.Key}: {kind.Name} builds its graph from label_counts, so it already places the clients; "
                + "use index, or random as a control.");
        }

        return NodePlacement.Apply(placement, kind.Create(RemovePlacement(section, catalogue).Options, nodes), nodes);
    }
}
