using System.Collections;

namespace Starling.Rounds;

/// <summary>Whole models of a run whose algorithm knows the shared part alone. Each is made when it is asked for.</summary>
/// <param name="parts">The model.</param>
/// <param name="shared">What the algorithm has reached.</param>
/// <param name="personal">Reads a client's personal part; it gives null where there is none, or it is not known here.</param>
internal sealed class CompleteModels(ModelParts parts, IModels shared, Func<int, float[]?> personal) : IModels, IReadOnlyList<Vector>
{
    /// <summary>What a newcomer has: x, with the personal part as it was at the start.</summary>
    public Vector Model => parts.Whole(shared.Model);

    public IReadOnlyList<Vector> NodeModels => this;

    /// <summary>Of the shared part, on which alone nodes are to agree.</summary>
    public double? ConsensusDistance => shared.ConsensusDistance;

    public string? Remark => shared.Remark;

    public int Count => shared.NodeModels.Count;

    public Vector this[int node] => PersonalModel(node)!;

    /// <summary>The models of a run with a server.</summary>
    /// <param name="stateOf">Returns a client's state, or null for the initial state.</param>
    public static IModels OfClients(RunSetup setup, FederatedServer server, Func<int, object?> stateOf)
    {
        var shared = new ClientModels(setup, server, stateOf);
        return setup.Problem.Parts is { } parts ? new CompleteModels(parts, shared, shared.PersonalPart) : shared;
    }

    /// <summary>The models of a run without a server.</summary>
    /// <param name="setup">The experiment.</param>
    /// <param name="read">Reads what <see cref="GossipRuntime.Model"/> says of a node.</param>
    public static IModels OfNodes(RunSetup setup, Func<int, Vector> read)
    {
        var dim = setup.Problem.Layout.Dim;
        return setup.Problem.Parts is { } parts
            ? new CompleteModels(parts, new NodeModels(setup.Clients, dim, i => read(i).Slice(0, dim)), i => read(i).ToArray()[dim..])
            : new NodeModels(setup.Clients, dim, read);
    }

    public Vector? PersonalModel(int client) => (shared.PersonalModel(client), personal(client)) is not (null, null) and var (own, v)
        ? parts.Whole(own ?? shared.Model, v)
        : null;

    /// <summary>The common model after steps of the algorithm, which move the shared part.</summary>
    /// <param name="f">The client's problem of the whole model.</param>
    /// <param name="steps">Makes the steps, from parameters of a problem.</param>
    public Vector Adapted(IObjective f, Func<Vector, IObjective, Vector> steps) =>
        parts.Whole(steps(shared.Model, new PartedObjective(parts, f)));

    /// <summary>A client's model after steps that move all of it, or all adapters where there are any.</summary>
    /// <inheritdoc cref="Adapted"/>
    public Vector FineTuned(int client, IObjective f, Func<Vector, IObjective, Vector> steps)
    {
        var all = parts.All(shared.Model, personal(client));
        if (!parts.HasAdapters)
            return steps(all, f);
        var adapters = new ModelParts(parts.Layout.AdaptersAlone(), all);
        return adapters.Whole(steps(adapters.Layout.Shared.Extract(all), new PartedObjective(adapters, f)));
    }

    public double? StateNumber(string name, int round) => shared.StateNumber(name, round);

    public IEnumerator<Vector> GetEnumerator() => Enumerable.Range(0, Count).Select(node => this[node]).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
