using Starling.Protos.V1;
using Content = Starling.Protos.V1.ClientMessage.ContentOneofCase;

namespace Starling.Server.External;

/// <summary>The server's end of one external client's stream: messages in and out, and its registration with the client's grain.</summary>
internal sealed class ClientSession : IDisposable
{
    private const int MaxSignature = 256;

    private readonly SessionServices _services;
    private readonly TaskCompletionSource<Status> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _heard;
    private int _lastErrorRound;
    private volatile bool _isHandling;

    public ClientSession(StreamAddress address, Slot slot, SessionServices services)
    {
        (Address, Slot, _services) = (address, slot, services);
        Samples = slot.Setup.TestBed is { } samples ? new(samples.Encode(slot.Client)) : null;
        _heard = Spoken = Attached = services.Silo.Time.GetTimestamp();
        Orders = new(this, services);
    }

    public StreamAddress Address { get; }

    public Slot Slot { get; }

    /// <summary>The client's samples in a test bed, until it is ready; otherwise null.</summary>
    public BlobSource? Samples { get; private set; }

    /// <summary>The client's orders and its replies to them.</summary>
    public SessionRequests Orders { get; }

    public Outbox<ServerMessage> Outbox { get; } = new(chunk => new() { Chunk = chunk });

    /// <summary>The client's number of samples and kernel signature; null until it has sent them.</summary>
    public Ready? Ready { get; private set; }

    /// <summary>Time since the client's last message. Zero while one is handled, because no further one is read meanwhile.</summary>
    public TimeSpan Silence => _isHandling ? TimeSpan.Zero : _services.Silo.Time.GetElapsedTime(_heard);

    /// <summary>Timestamp of the last heartbeat sent.</summary>
    public long Spoken { get; private set; }

    /// <summary>Timestamp of the last <see cref="Attach"/>.</summary>
    public long Attached { get; private set; }

    /// <summary>Completes with the status of the stream when it ends.</summary>
    public Task<Status> Ended => _ended.Task;

    /// <summary>The last message, if it must still be sent after the final model; otherwise null.</summary>
    public Finished? UnsentEnd { get; private set; }

    /// <summary>Sends a message; ends the session if the client does not read.</summary>
    public void Post(ServerMessage message)
    {
        if (!Outbox.Post(message))
            End(StatusCode.ResourceExhausted, "The client is not reading its messages.");
    }

    public void Beat()
    {
        Spoken = _services.Silo.Time.GetTimestamp();
        Post(new() { Heartbeat = new() });
    }

    /// <summary>Ends the session. Further calls do nothing.</summary>
    public void End(StatusCode code, string why) => _ended.TrySetResult(new(code, why));

    /// <summary>Ends the session because the client has a newer one.</summary>
    public void Replace() => End(StatusCode.Aborted, "A newer connection from this client has replaced this one.");

    /// <summary>Ends the session because its Welcome lacked values that are now known.</summary>
    public void EndAfterStatistics() => End(StatusCode.Unavailable, "the server has merged the statistics of the sites");

    /// <summary>Returns the answer to a request that need not be sent to the client, or null.</summary>
    public RemoteReply? AnswerFromReady(RemoteRequest order) => order.Work switch
    {
        // The client may have reconnected without its test samples.
        RemoteWork.Evaluate when Ready is not { Evaluates: true } => RemoteReply.Failed(order, "It no longer offers to evaluate."),
        RemoteWork.Statistics => new(order.At, order.Work, order.Phase, (int)Ready!.Samples, null, [], false, null)
        {
            Summary = Ready.Statistics?.ToByteArray() ?? [],
        },
        _ => null,
    };

    /// <summary>Ends the session because the experiment is over.</summary>
    public void Finish(Finished finished)
    {
        if (Slot.Setup.Experiment.Federation.ShareModel)
            UnsentEnd = finished;
        else
            Post(new() { Finished = finished });
        Outbox.Close();
        _ended.TrySetResult(Status.DefaultSuccess);
    }

    /// <summary>
    /// Registers the session with the client's grain, if the client is ready. Repeated regularly, because a new activation of the grain
    /// does not know the session.
    /// </summary>
    public Task Attach()
    {
        Attached = _services.Silo.Time.GetTimestamp();
        return Ready is null || Ended.IsCompleted ? Task.CompletedTask : Slot.Grain(_services.Grains).Attach(Address);
    }

    /// <summary>Unregisters the session from the client's grain.</summary>
    public async Task Detach()
    {
        try
        {
            if (Ready is not null)
                await Slot.Grain(_services.Grains).Detach(Address);
        }
        catch (Exception e)
        {
            _services.Log.ReplyNotReturned(e, Slot.Experiment.Id, Slot.Client);
        }
    }

    /// <summary>Handles a message of the client, in order of arrival.</summary>
    /// <exception cref="RpcException">The protocol does not allow it at this point; the stream ends.</exception>
    public async Task Take(ClientMessage message)
    {
        _isHandling = true;
        try
        {
            await Handle(message);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.FailedPrecondition)
        {
            await SiteRefusals.RecordRejection(Slot, e.Status.Detail);
            throw;
        }

        _heard = _services.Silo.Time.GetTimestamp();
        _isHandling = false;
    }

    /// <summary>Stores the first error of a round for the table of sites.</summary>
    public void RecordError(SiteError error)
    {
        if (error.Round == _lastErrorRound)
            return;
        _lastErrorRound = error.Round;
        Task.Run(() => Slot.Experiment.Sites.SetError(Slot.Client, error)).Ignore();
    }

    public void Dispose() => Orders.Dispose();

    /// <summary>Finds a blob of this session's Welcome by its hash. A session cannot request the samples of another.</summary>
    public BlobSource? FindBlob(ByteString sha256) =>
        Array.Find([Slot.Experiment.Invitation.Value.Initial, Slot.Experiment.Graph.Value, Samples], blob => blob?.Sha256 == sha256);

    private Task Handle(ClientMessage message) => message.ContentCase switch
    {
        Content.Want => Orders.Send(message.Want),
        Content.Ready when Ready is null => Begin(message.Ready),
        Content.Declined when Ready is null => Decline(message.Declined),
        Content.Chunk => Orders.Take(message.Chunk),
        Content.Reply when Ready is not null => Orders.Take(message.Reply),
        Content.Failure when Ready is not null => Orders.Take(message.Failure),
        Content.Heartbeat or Content.Progress => Task.CompletedTask,
        var other => throw Incoming.Violation($"The message {other} is not allowed at this point."),
    };

    private async Task Begin(Ready ready)
    {
        if (ready.Samples is < 1 or > int.MaxValue)
            throw Incoming.Violation($"A client with {ready.Samples} samples cannot take part.");
        if (ready.KernelSignature.Length > MaxSignature)
            throw Incoming.Violation($"A kernel signature may have at most {MaxSignature} characters.");
        if (Array.Exists([ready.ProgramSha256, ready.OtherAssemblySha256], hash => hash != "" && !PlugInCode.IsHash(hash)))
            throw Incoming.Violation("The hash of a plug-in must have 64 lower-case hexadecimal digits.");
        if (Lacking(ready) is [_, ..] keys)
        {
            throw Incoming.Refusal(
                $"This experiment requires {string.Join(", ", keys)}, which this client does not support; update the client.");
        }

        if (Slot.Setup.Samples(Slot.Client) is { } sent && sent != ready.Samples)
        {
            throw Incoming.Refusal(
                $"With federation.test_bed, this client must train on the server's {sent} samples, but it reports {ready.Samples}.");
        }

        if (Slot.IsSecure)
            SecureReplies.Admit(Slot, ready);
        if (Slot.FindOtherCode(ready) is { } otherCode)
            await Task.Run(() => _services.Silo.Store.RecordOtherCode(Slot.Experiment.Id, Slot.Client, otherCode));
        await Task.Run(() => SiteRegistration.Register(Slot, ready, _services.Silo.Store));
        Ready = ready;
        Samples = null;
        await Attach();
    }

    private async Task Decline(Declined declined)
    {
        var reason = SiteRefusals.DescribeDeclined(declined);
        await Task.Run(() => Slot.Experiment.Sites.SetObstacle(Slot.Client, new(Slot.Name, HasDeclined: true, reason)));
        End(StatusCode.FailedPrecondition, "The client has declined the experiment.");
    }

    // Starling's own clients read the configuration strictly; the first of them did not say so.
    private string[] Lacking(Ready ready) => ready.KernelSignature.StartsWith("starling kernels ", StringComparison.Ordinal)
        ? []
        : [.. Slot.Experiment.Invitation.Value.LaterKeys.Except(ready.LaterKeys)];
}
