using System.Collections;

namespace Starling.Rounds.Models;

/// <summary>Whole models of a run whose algorithm knows the shared part alone. Each is made when it is asked for.</summary>
/// <param name="setup">The experiment.</param>
/// <param name="shared">What the algorithm has reached.</param>
/// <param name="personal">
/// Reads a client's personal parameters and personal buffers, and for a node also its averaged buffers. It gives null if there are none,
/// or they are not known here.
/// </param>
/// <param name="averaged">Reads the averaged buffers of the common model.</param>
internal sealed class CompleteModels(RunSetup setup, IModels shared, Func<int, float[]?> personal, Func<float[]> averaged)
    : IModels, IReadOnlyList<Vector>
{
    private readonly ModelParts _parts = setup.Problem.Parts!;

    /// <summary>What a newcomer has: x, with the personal part as it was at the start.</summary>
    public Vector Model => Whole(shared.Model, own: null);

    public IReadOnlyList<Vector> NodeModels => this;

    public NodeAccuracies? NodeAccuracies => shared.NodeAccuracies;

    /// <summary>Of the shared part, on which alone nodes are to agree.</summary>
    public double? MeasureDistanceFromLastMean() => shared.MeasureDistanceFromLastMean();

    public string? Remark => shared.Remark;

    public int Count => shared.NodeModels.Count;

    public Vector this[int node] => PersonalModel(node)!;

    /// <summary>The models of a run with a server.</summary>
    /// <param name="stateOf">Returns a client's state, or null for the initial state.</param>
    public static IModels OfClients(RunSetup setup, FederatedServer server, Func<int, object?> stateOf)
    {
        var shared = new ClientModels(setup, server, stateOf);
        return setup.Problem.Parts is null ? shared : new CompleteModels(setup, shared, shared.PersonalPart, () => server.Buffers);
    }

    /// <summary>The models of a run without a server.</summary>
    /// <param name="setup">The experiment.</param>
    /// <param name="read">Reads what <see cref="GossipRuntime.Model"/> says of a node.</param>
    /// <param name="isAbsent">Tells which nodes are left out of the mean.</param>
    public static IModels OfNodes(RunSetup setup, Func<int, Vector> read, Predicate<int> isAbsent)
    {
        var dim = setup.Problem.Layout.Dim;
        if (setup.Problem.Parts is null)
            return new NodeModels(setup, dim, read, isAbsent);
        var nodes = new NodeModels(setup, dim, i => read(i).Slice(0, dim), isAbsent);
        return new CompleteModels(setup, nodes, ReadOwnValues, MeanBuffers);

        float[] ReadOwnValues(int node)
        {
            var model = read(node);
            return model.Length == dim ? [] : model.Slice(dim, model.Length - dim).ToArray();
        }

        float[] MeanBuffers()
        {
            var group = setup.Problem.AveragedBuffers!;
            var start = setup.Gossip.FirstModel.Length - group.Dim;
            var mean = new NodeModels(setup, group.Dim, i => read(i).Slice(start, group.Dim), isAbsent).Model.ToArray();
            return group.Round(j => mean[j]);
        }
    }

    public Vector? PersonalModel(int client) => CompletePersonalModel(shared.PersonalModel(client), personal(client), client);

    public Vector? AdaptPersonalModel(int client, EvaluatedClient evaluated)
    {
        var adapted = shared.AdaptPersonalModel(client, evaluated);
        var own = personal(client);
        if (evaluated.Personal?.Result() is { } trained)
            own = [.. trained, .. own![trained.Length..]];
        return CompletePersonalModel(adapted, own, client);
    }

    /// <summary>The common model after steps of the algorithm, which move the shared part.</summary>
    /// <param name="client">Client, 0-based.</param>
    /// <param name="round">The last round, 1-based.</param>
    /// <param name="f">The client's problem of the whole model.</param>
    /// <param name="steps">Makes the steps, from parameters of a problem.</param>
    public Vector Adapted(int client, int round, IObjective f, Func<Vector, IObjective, Vector> steps)
    {
        var own = personal(client);
        var buffers = _parts.Layout.Buffers is { } layout ? new LocalBuffers(layout, Whole(shared.Model, own), round) : null;
        return WithFreshStatistics(Whole(steps(shared.Model, new PartedObjective(_parts, f, null, buffers)), own), client);
    }

    /// <summary>A client's model after steps that move all of it, or all adapters where there are any. They move its buffers too.</summary>
    /// <inheritdoc cref="Adapted"/>
    public Vector FineTuned(int client, int round, IObjective f, Func<Vector, IObjective, Vector> steps)
    {
        var own = personal(client);
        var all = WithBuffers(_parts.All(shared.Model, own?[.._parts.Layout.Personal.Dim]), own);
        if (_parts is { HasAdapters: false, Layout.Buffers: null })
            return steps(all, f);
        var tuned = new ModelParts(_parts.Layout.ForFineTuning(), all);
        var buffers = _parts.Layout.Buffers is { } layout ? new LocalBuffers(layout, all, round) { MovesAlways = true } : null;
        var whole = tuned.Whole(steps(tuned.Layout.Shared.Extract(all), new PartedObjective(tuned, f, null, buffers)));
        buffers?.Layout.Write(buffers.Values, whole);
        return whole;
    }

    public double? StateNumber(string name, int round) => shared.StateNumber(name, round);

    public IEnumerator<Vector> GetEnumerator() => Enumerable.Range(0, Count).Select(node => this[node]).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private Vector? CompletePersonalModel(Vector? ofAlgorithm, float[]? personalValues, int client) => (ofAlgorithm, personalValues) switch
    {
        (null, null) => null,
        (null, var own) => Whole(shared.Model, own),
        ({ } x, var own) when setup.IsGossip => Whole(x, own),
        ({ } x, var own) => WithFreshStatistics(Whole(x, own), client),
    };

    private Vector Whole(Vector x, float[]? own) => WithBuffers(_parts.Whole(x, own?[.._parts.Layout.Personal.Dim]), own);

    private Vector WithBuffers(Vector model, float[]? own)
    {
        if (_parts.Layout.Buffers is not { } buffers)
            return model;
        var s = buffers.Read(model);
        if (own is not null)
            buffers.Personal.Put(own.AsSpan(_parts.Layout.Personal.Dim), s);
        if (buffers.Averaged.Dim is > 0 and var count)
            buffers.Averaged.Put(setup.IsGossip && own is not null ? own.AsSpan(^count) : averaged(), s);
        buffers.Write(s, model);
        return model;
    }

    // The buffers have followed the shared model, and say nothing about the activations of a model that an algorithm keeps beside it.
    private Vector WithFreshStatistics(Vector model, int client)
    {
        if (_parts.Layout.Buffers is { HasBatchNorm: true, LastMovingRound: > 0 })
        {
            var network = setup.Architecture.CreateNetwork();
            using var nativeMemory = network as IDisposable;
            var objective = new ClientObjective(setup.Architecture, network, setup.Data.Train);
            setup.ObjectiveOf(objective, client).RefreshStatistics(model, setup.Local);
        }

        return model;
    }
}
