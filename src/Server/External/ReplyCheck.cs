namespace Starling.Server.External;

/// <summary>Checks complete replies one at a time, so that memory does not grow with the number of clients.</summary>
internal static class ReplyCheck
{
    private const int MaxDigest = 256;

    /// <exception cref="RpcException">The reply's digest is too long, or the hash of its message is not a SHA-256.</exception>
    public static void RequireHashLengths(Protos.V1.Reply reply)
    {
        if (reply.Digest.Length > MaxDigest || reply.Message is { Sha256.Length: not BlobLimits.HashBytes })
        {
            throw Incoming.Violation(
                $"A reply's digest may have at most {MaxDigest} bytes, and the SHA-256 of its message must have {BlobLimits.HashBytes}.");
        }
    }

    /// <summary>Checks the declared length, before any byte is received.</summary>
    public static ApiProblem? CheckLength(Slot slot, RemoteRequest order, long length)
    {
        long? expected = null;
        if (order.Work == RemoteWork.Mix)
            expected = order.WantsModel ? 4L * slot.Setup.Gossip.FirstModel.Length : 0;
        else if (slot.IsSecure)
            expected = order.ReplyLength ?? KeyEntry.KeyBytes;
        var most = expected ?? Math.Min(BlobLimits.MessageBytes(slot.Dim), Array.MaxLength);
        return length <= most && length >= (expected ?? Math.Min(1, slot.Dim))
            ? null
            : new(
                ProblemKind.ReplyLength,
                $"The client declared a message of {length} bytes, but the length must be {(expected is null ? "1 to " : "")}{most}.");
    }

    /// <summary>Checks hash, form, finiteness and norm.</summary>
    /// <returns>The problem, or null if the reply is valid.</returns>
    public static Task<ApiProblem?> Check(SiloResources silo, Slot slot, RemoteRequest order, int samples, ReplySink file) =>
        silo.Uploads.RunAlone(() => Task.Run(() => Inspect(slot, order, samples, file)));

    private static ApiProblem? Inspect(Slot slot, RemoteRequest order, int samples, ReplySink file)
    {
        var buffer = new WireBuffer((int)file.Length);
        try
        {
            if (!file.TryRead(buffer.Bytes))
                return new(ProblemKind.ReplyHash, "The reply does not match its declared SHA-256.");
            if (slot.IsSecure)
                return SecureReplies.Inspect(slot, order, buffer.Bytes);
            var (norm, max) = (NormOf(slot, order, samples, buffer), slot.Setup.Experiment.Federation.MaxUpdateNorm);
            return norm <= (max ?? double.PositiveInfinity)
                ? null
                : new(ProblemKind.ReplyNorm, $"The update's norm is {norm:g6}; federation.max_update_norm is {max}.");
        }
        catch (CodecException e)
        {
            return new(ProblemKind.ReplyContent, e.Message);
        }
        finally
        {
            buffer.Recycle();
        }
    }

    // The parameters that a node reports are not an update, so their norm is not limited.
    private static double NormOf(Slot slot, RemoteRequest order, int samples, WireBuffer buffer)
    {
        var (setup, round) = (slot.Setup, order.At.Round);
        switch (order.Work)
        {
            case RemoteWork.Mix:
                return buffer.VectorAt(0, setup.Gossip.FirstModel).IsFinite()
                    ? 0
                    : throw new CodecException("The node's parameters contain a value that is infinite or NaN.");
            case RemoteWork.Send:
                return setup.Gossip.Inspect(buffer, new(round, order.Phase, slot.Client, CancellationToken.None));
            default:
                return setup.Federated.Inspect(setup.UploadOf(slot.Client, samples, round, buffer), round);
        }
    }
}
