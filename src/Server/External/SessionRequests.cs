using Starling.Protos.V1;

namespace Starling.Server.External;

/// <summary>
/// The orders of one session: sends the newest, receives and checks the client's reply, and returns it to the client's grain. Each order
/// has one answer: a reply, or why there is none. Thread-safe.
/// </summary>
internal sealed class SessionRequests(ClientSession session, SessionServices services) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly DispatchReporter _dispatch = new(session.Slot, services);
    private readonly ReplyUpload _upload = new();
    private readonly SecureReplies _secure = new(session.Slot, services);
    private BlobSource[] _blobs = [];
    private RemoteRequest? _order;
    private RemoteRequest? _coming;
    private RemoteReply? _answer;
    private uint _number;

    /// <summary>Whether the client has an order without an answer.</summary>
    public bool IsPending
    {
        get
        {
            lock (_gate)
                return _order is not null && _answer is null;
        }
    }

    private Slot Slot => session.Slot;

    /// <summary>Whether an order has been given to the client, or is about to be.</summary>
    public bool Knows(RemoteRequest order)
    {
        lock (_gate)
            return _order?.IsSame(order) == true || _coming?.IsSame(order) == true;
    }

    /// <summary>Sends an order to the client. If the client has it already, only its answer, if there is one, is returned again.</summary>
    public async Task Deliver(RemoteRequest order)
    {
        if (session.AnswerFromReady(order) is { } known)
        {
            await Return(known);
            return;
        }

        RemoteReply? answer;
        bool isNew;
        lock (_gate)
        {
            var isGiven = _order?.IsSame(order) == true;
            answer = isGiven ? _answer : null;
            isNew = !isGiven && _coming?.IsSame(order) != true && !order.IsReplacedBy(_coming ?? _order);
            _coming = isNew ? order : _coming;
        }

        if (answer is not null)
            await Return(answer);
        else if (isNew)
            await Give(order);
    }

    /// <summary>Tells the client that an order has expired.</summary>
    public void Exclude(RemoteRequest order, string reason)
    {
        lock (_gate)
        {
            if (_order?.IsSame(order) != true || _answer is not null)
                return;
            Settle(RemoteReply.Failed(order, reason));
            session.Post(new() { Excluded = new() { Order = _number, Reason = reason } });
        }

        Report(new(ProblemKind.Late, reason));
    }

    /// <summary>Drops the client from the round because it violated the protocol.</summary>
    public async Task Violated(string why)
    {
        Report(new(ProblemKind.Protocol, why));
        if (_order is { } order && _answer is null)
            await Answer(RemoteReply.Failed(order, why), notice: null);
    }

    /// <summary>Sends a blob that the client asks for: one of the Welcome, or of the newest order.</summary>
    public async Task Send(Want want)
    {
        BlobSource? ofOrder;
        RemoteRequest? order;
        lock (_gate)
        {
            ofOrder = Array.Find(_blobs, offered => offered.Sha256 == want.Sha256);
            order = _order;
        }

        // There is none where the client still asks for a blob of an order that has just been replaced.
        if ((ofOrder ?? session.FindBlob(want.Sha256)) is not { } blob)
            return;
        if (want.Offset > (ulong)blob.Length)
            throw Incoming.Violation($"Byte {want.Offset} of a blob of {blob.Length} bytes was requested.");
        session.Outbox.Send(blob, (int)want.Offset);
        if (ofOrder is not null && order!.Work == RemoteWork.Local)
            await _dispatch.Report(order, DispatchEvent.Downloading, blob.Length);
    }

    /// <summary>Handles the client's reply to an order; its message follows in chunks.</summary>
    public async Task Take(Reply reply)
    {
        RemoteRequest order;
        lock (_gate)
        {
            if (reply.Order == 0 || reply.Order > _number)
                throw Incoming.Violation($"A reply to order {reply.Order} was sent; the newest one is {_number}.");
            if (reply.Order < _number || _answer is not null)
            {
                Report(new(ProblemKind.ReplyStale, $"A reply to order {reply.Order} arrived after the order had expired."));
                return;
            }

            order = _order!;
            _dispatch.ReadTimer();
        }

        ReplyCheck.RequireHashLengths(reply);
        if (order.Work == RemoteWork.Evaluate)
            await TakeEvaluation(order, reply);
        else if (ReplyCheck.CheckLength(Slot, order, (long)Math.Min(reply.Message?.Length ?? 0, long.MaxValue)) is { } problem)
            await Reject(order, reply.Order, problem);
        else if (reply.Message is null && order.Work == RemoteWork.Local)
            throw Incoming.Violation("A reply to KIND_LOCAL must announce its message, even if that is empty.");
        else if (reply.Message is null)
            await Accept(order, reply, null);
        else
            await Fetch(order, reply);
    }

    /// <summary>Handles a chunk of a reply's message.</summary>
    public Task Take(Chunk chunk)
    {
        lock (_gate)
            _upload.Add(chunk);
        if (_order is { Work: RemoteWork.Mask } order)
            _secure.Heard(order);
        return Complete();
    }

    /// <summary>Handles the client's message that it cannot execute an order.</summary>
    public async Task Take(Failure failure)
    {
        var problem = new ApiProblem(ProblemKind.ClientFailed, SiteRefusals.DescribeFailure(failure));
        if (failure.Order == _number && _order is { } order && _answer is null)
            await Reject(order, failure.Order, problem, SecureReplies.Read(failure));
        if (failure.LostState)
            throw Incoming.Refusal(SiteRefusals.LostState);
    }

    public void Dispose()
    {
        lock (_gate)
            _upload.Abandon();
    }

    // Hashing a large message takes time, in which the grain may repeat this order or send the next one.
    private async Task Give(RemoteRequest order)
    {
        try
        {
            var message = order.Message?.Content.Blob;
            BlobSource[] inbox = [.. order.Inbox.Select(inbound => inbound.Message.Blob)];
            if (order.ReplyLength is null)
                services.Silo.ReplyFiles.Prune(Slot.Experiment.Id, Slot.Client, order.At.Round);
            await _dispatch.Report(order, DispatchEvent.Delivered);
            lock (_gate)
            {
                if (!ReferenceEquals(_coming, order))
                    return;
                _upload.Abandon();
                (_order, _answer) = (order, null);
                Offer(message is null ? inbox : [message]);
                _dispatch.StartTimer();
                session.Post(new() { Order = RequestMessage.ToProto(order, ++_number, message, inbox, Slot.IsSecure) });
            }
        }
        finally
        {
            lock (_gate)
                _coming = ReferenceEquals(_coming, order) ? null : _coming;
        }
    }

    private void Offer(BlobSource[] blobs)
    {
        session.Outbox.StopBlobs();
        _blobs = blobs;
    }

    private Task TakeEvaluation(RemoteRequest order, Reply reply) => EvaluationCheck.FindFault(reply.Evaluation, Slot) is { } fault
        ? Reject(order, reply.Order, new(ProblemKind.ReplyContent, fault))
        : Answer(EvaluationCheck.CreateAnswer(order, Slot.Client, reply.Evaluation), new() { Accepted = new() { Order = reply.Order } });

    private async Task Fetch(RemoteRequest order, Reply reply)
    {
        lock (_gate)
        {
            _upload.Abandon();
            if (_order != order)
                return;
            var file = Slot.IsSecure && order.Work != RemoteWork.Mask
                ? new ReplySink(reply.Message)
                : new(services.Silo.ReplyFiles.Open(KeyOf(order), reply.Message.Sha256.Span, (long)reply.Message.Length));
            session.Post(new() { Want = _upload.Begin(reply, file) });
        }

        await Complete();
    }

    private async Task Complete()
    {
        (Reply Reply, ReplySink File) upload;
        RemoteRequest order;
        lock (_gate)
        {
            if (_upload.TakeComplete() is not { } complete)
                return;
            (upload, order) = (complete, _order!);
            _dispatch.ReadTimer();
        }

        using var file = upload.File;
        if (await ReplyCheck.Check(services.Silo, Slot, order, (int)session.Ready!.Samples, file) is { } problem)
            await Reject(order, upload.Reply.Order, problem);
        else
            await Accept(order, upload.Reply, file);
    }

    // Of a secure sum no digest is kept, and only the last reply is acknowledged.
    private async Task Accept(RemoteRequest order, Reply reply, ReplySink? file)
    {
        var ready = session.Ready!;
        var message = file is { InMemory: null } ? new StoredReply(session.Address.Silo, KeyOf(order), (int)file.Length) : null;
        var answer = new RemoteReply(
            order.At, order.Work, order.Phase, (int)ready.Samples, message, Slot.IsSecure ? [] : reply.Digest.ToByteArray(),
            Slot.MayDiffer(ready), null, Slot.IsSecure ? new(file!.InMemory ?? [], (int)ready.LeastSum, []) : null);
        await _dispatch.ReportReply(order, reply.ComputeSeconds);
        await Answer(answer, Slot.IsSecure && order.Work != RemoteWork.Unmask ? null : new() { Accepted = new() { Order = reply.Order } });
    }

    private async Task Reject(RemoteRequest order, uint number, ApiProblem problem, SecureReply? secure = null)
    {
        Report(problem);
        session.RecordError(new(order.At.Round, problem.Message));
        services.Silo.ReplyFiles.Remove(KeyOf(order));
        var answer = RemoteReply.Failed(order, problem.Message) with { Secure = secure };
        await _dispatch.Report(order, DispatchEvent.Failed);
        await Answer(answer, new() { Excluded = new() { Order = number, Reason = problem.Message } });
    }

    // Does nothing if the order was replaced or answered meanwhile. Notify the client first: the answer may trigger the next order.
    private async Task Answer(RemoteReply answer, ServerMessage? notice)
    {
        lock (_gate)
        {
            if (_order is not { } order || !order.IsAnswer(answer.At, answer.Work, answer.Phase) || _answer is not null)
                return;
            Settle(answer);
        }

        if (notice is not null)
            session.Post(notice);
        await Return(answer);
    }

    // Stop sending the order's blobs, and release them before the next order.
    private void Settle(RemoteReply answer)
    {
        _answer = answer;
        _order = _order! with { Message = null, Inbox = [] };
        _upload.Abandon();
        Offer([]);
    }

    // If the grain is lost, its next activation asks again when this stream attaches.
    private async Task Return(RemoteReply answer)
    {
        try
        {
            await Slot.Grain(services.Grains).Return(answer);
        }
        catch (Exception e)
        {
            services.Log.ReplyNotReturned(e, Slot.Experiment.Id, Slot.Client);
        }
    }

    private void Report(ApiProblem problem) => services.Rejections.Add(problem, $"{Slot.Experiment.Id}, client {Slot.Client}");

    private ReplyKey KeyOf(RemoteRequest order) => new(Slot.Experiment.Id, Slot.Client, order.At.Round, order.Work, order.Phase);
}
