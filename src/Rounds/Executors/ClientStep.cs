namespace Starling.Rounds.Executors;

/// <summary>The work of one simulated client or node. Every executor calls these functions, which modify none of their arguments.</summary>
internal static class ClientStep
{
    /// <summary>Runs a client's local training.</summary>
    /// <param name="state">The client's state, or null for the initial state.</param>
    /// <param name="objective">The objective that belongs to the calling thread.</param>
    /// <param name="cancellation">Checked before each local step.</param>
    /// <exception cref="DivergedException">A loss or the upload is not finite.</exception>
    public static ClientUpdate Train(
        RunSetup setup, int client, object? state, Broadcast broadcast, ClientObjective objective, CancellationToken cancellation)
    {
        var f = setup.At(broadcast.Round).ObjectiveOf(objective, client);
        var before = GradientCounter.Total;
        var log = new MetricLog { Requested = setup.Experiment.ListUploadMetrics() };
        using var logging = log.Collect();
        var local = setup.Architecture.Lanes?.Guard is { } guard
            ? guard.Run(Local, one => [.. one.Digest, .. one.Message.Digest()], one => Discard(setup, one.Row, state, one.Message))
            : Local();
        var reply = new RoundReply(client, local.Message.Length, local.BytesDown, local.Digest)
        {
            Samples = setup.Data.Partition.Count(client),
            Reports = local.Reports,
            Gradients = GradientCounter.Total - before,
            Logged = log.ComputeMeans(),
        };
        return new(reply, reply.Samples, local.Message, local.Row);

        LocalReply Local() => setup.Federated.Local(state, broadcast, client, f, cancellation);
    }

    /// <summary>Runs a node's work before mixing.</summary>
    /// <inheritdoc cref="Train"/>
    public static SendReply Send(
        RunSetup setup, Wave wave, int node, object? state, ClientObjective objective, CancellationToken cancellation)
    {
        var task = wave.TaskOf(node) with { Cancellation = cancellation };
        try
        {
            return setup.Architecture.Lanes?.Guard is { } guard
                ? guard.Run(Work, Digest, one => Discard(setup, one.Row, state, one.Message))
                : Work();
        }
        catch (DivergedException e) when (task.IsEvent)
        {
            // An asynchronous node numbers its own steps as rounds. Name the experiment's round instead.
            throw new DivergedException("model", e.Client, wave.Round, null, setup.Runtime.Remedy(wave.Round));
        }

        SendReply Work() => setup.Gossip.Send(state, setup.At(wave.Round).ObjectiveOf(objective, node), task);

        byte[] Digest(SendReply sent) => [.. setup.Runtime.Rows.Digest(sent.Row), .. sent.Message.Digest()];
    }

    /// <summary>Mixes the messages that a node has received.</summary>
    /// <param name="state">The state that <see cref="Send"/> returned.</param>
    /// <param name="inbox">The messages along the edges of <see cref="Wave.Inbound"/>.</param>
    /// <inheritdoc cref="Train"/>
    public static MixReply Mix(
        RunSetup setup, Wave wave, int node, object state, IReadOnlyList<Inbound<WireBuffer>> inbox, ClientObjective objective,
        CancellationToken cancellation)
    {
        var task = wave.TaskOf(node) with { Cancellation = cancellation };
        return setup.Architecture.Lanes?.Guard is { } guard
            ? guard.Run(Work, one => setup.Runtime.Rows.Digest(one.Row), one => Discard(setup, one.Row, state, message: null))
            : Work();

        MixReply Work() => setup.Gossip.Mix(state, inbox, setup.At(wave.Round).ObjectiveOf(objective, node), task);
    }

    private static void Discard(RunSetup setup, object? next, object? previous, WireBuffer? message)
    {
        message?.Recycle();
        if (next is not null)
            setup.Runtime.Rows.Recycle(next, by: previous);
    }
}

/// <summary>The result of a client's local training.</summary>
/// <param name="Samples">The client's number of samples n_i.</param>
/// <param name="Message">The encoded upload.</param>
/// <param name="State">The client's next state, or null if clients are stateless.</param>
internal sealed record ClientUpdate(RoundReply Reply, int Samples, WireBuffer Message, object? State);
