using Starling.Protos.V1;

namespace Starling.Server.External;

/// <summary>What a session does differently in an experiment with secure sums.</summary>
internal sealed class SecureReplies(Slot slot, SessionServices services)
{
    private long? _told;

    /// <exception cref="RpcException">The client cannot take part.</exception>
    public static void Admit(Slot slot, Ready ready)
    {
        if (ready.LeastSum is not (0 or (>= SecureTerms.LeastClients and <= SecureTerms.MostHolders)))
            throw Incoming.Violation($"Ready.least_sum is {ready.LeastSum}; 0 and 3 to 151 are allowed.");
        if (ready.Evaluates)
            throw Incoming.Refusal("This experiment uses secure_aggregation, but metrics are not masked; do not evaluate.");

        var grid = slot.Setup.Runtime.SecureSum!.Grid;
        var most = Math.Min(grid.Participants, slot.Setup.ExternalClients);
        var why = ready.Samples > grid.MaxSamples
            ? grid.TooManySamples(slot.Client, (int)ready.Samples).Message
            : ready.LeastSum > most
            ? $"This client requires secure aggregation over at least {ready.LeastSum} clients, but a round of this experiment has at most "
                + $"{most} external clients."
            : null;
        if (why is not null)
            throw Incoming.Refusal(why);
    }

    /// <summary>Looks into a reply of the right length. Only keys show anything: one that is no key would make all others refuse.</summary>
    public static ApiProblem? Inspect(Slot slot, RemoteRequest order, ReadOnlySpan<byte> reply) =>
        order.Work != RemoteWork.Local || new KeyEntry(slot.Client, reply.ToArray()).IsSound
            ? null
            : new(ProblemKind.ReplyContent, "The reply must consist of two different points on the curve P-256.");

    /// <summary>Whose shares a client could not open; null where it names none.</summary>
    public static SecureReply? Read(Failure failure) => failure.Unopened.Count == 0
        ? null
        : new([], 0, [.. failure.Unopened.Take(SecureTerms.MostHolders).Select(client => (int)client).Distinct()]);

    /// <summary>Bytes of a masked update have come: tells the client's grain, ten times within the deadline at most.</summary>
    public void Heard(RemoteRequest order)
    {
        var time = services.Silo.Time;
        if (_told is { } told && time.GetElapsedTime(told).TotalSeconds < order.DeadlineSeconds / 10)
            return;
        _told = time.GetTimestamp();
        slot.Grain(services.Grains).Heard(order.At, slot.Setup.Experiment.Federation.RoundDeadlineSeconds).Ignore();
    }
}
