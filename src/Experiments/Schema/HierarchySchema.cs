namespace Starling.Experiments.Schema;

/// <summary>The keys and checks of the <c>hierarchy</c> section.</summary>
internal static class HierarchySchema
{
    public static SectionSpec Keys { get; } = new(
    [
        Option.Count("edge_servers", null, "Number E of edge servers, or the number of clients of each, in client order.") with
        {
            Required = false, TakesList = true, DefinesProblem = true, DefaultText = "the sizes of `network.sites`",
        },
        Option.Count("cloud_every", null, "Number κ of rounds between cloud aggregations."),
    ]);

    public static void Validate(Validation v)
    {
        v.Declare(
            Trait.ModelOnlyServer.Needed, Trait.ClientData.Needed,
            Trait.CommonModel.RuledOut("gives each edge server its own"));
        if (v.Get<string>("algorithm.weighting") is { } weighting and not ("samples" or "uniform"))
            v.Reject("algorithm.weighting", $"hierarchy does not define {weighting} for edge servers; use samples or uniform");
        Forbid(v, "edge servers send different models, so clients share no model to take differences from", "compression.down");
        Forbid(v, "edge servers and the cloud take weighted means", "aggregation");
        Forbid(v, "Byzantine clients are simulated only with a single server or a graph", "attack");
        Forbid(v, "the protocol gives one sum over all clients, not one for each edge server", "secure_aggregation");
        Forbid(v, "edge servers wait for all their participants in every round", "schedule", "availability");
        Forbid(v, "clients communicate only with their edge server", "topology", "network.all_reduce");
        Forbid(v, "edge servers and the cloud aggregate whole models", "model.parts");
        CheckLinks(v);
    }

    private static void CheckLinks(Validation v)
    {
        if (v.IsSet("network.server.up") || v.IsSet("network.server.down") || v.IsSet("network.server.sharing"))
            v.Reject("network.server", "with hierarchy, network.sites sets the links between edge servers and the cloud; remove it");
        if (v.IsSet("network") && !v.IsGiven("network.sites"))
        {
            v.Reject(
                "network.sites", "missing; hierarchy needs one site for each edge server, which sets its link to the cloud, such as "
                + "[{ clients: 5, up: 100Mbit, down: 100Mbit }, …]");
        }
        else if (!v.IsGiven("network.sites") && !v.IsGiven("hierarchy.edge_servers"))
        {
            v.Reject("hierarchy.edge_servers", "missing; give the number of edge servers, or a list with the number of clients of each");
        }
    }

    private static void Forbid(Validation v, string cause, params string[] keys) =>
        v.Forbid($"cannot be combined with hierarchy, because {cause}; remove one of the two", keys);
}
