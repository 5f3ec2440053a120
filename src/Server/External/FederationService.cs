using Starling.Experiments.Inputs;
using Starling.Protos.V1;

namespace Starling.Server.External;

/// <summary>The gRPC service over which external clients take part.</summary>
internal sealed class FederationService(
    Gateway gateway, SessionServices services, FinalModelSender finalModel, ILogger<FederationService> log)
    : Protos.V1.Federation.FederationBase
{
    private const uint Protocol = 1;
    private const string ConnectionLost = "The connection was lost.";
    private const string Unloaded = "The server has unloaded the experiment; connect again.";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(10);
    private readonly SiloResources _silo = services.Silo;

    public override async Task Join(
        IAsyncStreamReader<ClientMessage> requestStream, IServerStreamWriter<ServerMessage> responseStream, ServerCallContext context)
    {
        if (gateway.Obstacle is { } obstacle)
            throw Error(StatusCode.Unavailable, obstacle);
        var (slot, status, hello, submission) = await Admit(requestStream, context);
        if (slot is null || !status.IsActive)
        {
            await finalModel.Finish(hello, status.ToFinished(), responseStream, context.CancellationToken);
            await MarkFinished(hello);
            return;
        }

        // The Hello of a broken connection may be read late, after the client has reconnected; it must not replace the new session.
        context.CancellationToken.ThrowIfCancellationRequested();
        using var session = gateway.Open(slot);
        using var broken = context.CancellationToken.Register(() => session.End(StatusCode.Cancelled, ConnectionLost));
        using var unloaded = slot.Experiment.Unloaded.Register(() => EndIfReloaded(session).Ignore());
        using var streaming = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        Welcome(session, hello, submission);
        var sending = Send(session, responseStream, streaming.Token);
        var receiving = Receive(session, requestStream, streaming.Token);
        var end = await session.Ended;
        gateway.Close(session);
        log.ClientLeft(slot.Experiment.Id, slot.Client, end.Detail == "" ? "the experiment has ended" : end.Detail);
        // Cancelling a write resets the stream, and the client would never see why it ended.
        session.Outbox.Close();
        await Task.WhenAny(sending, Task.Delay(_timeout, _silo.Time, context.CancellationToken));
        await streaming.CancelAsync();
        await sending;
        await session.Detach();

        // Kestrel reuses the stream's objects, so a pending read would break the next call on the same connection.
        await Task.WhenAny(receiving, Task.Delay(_timeout, _silo.Time, CancellationToken.None));
        if (end.StatusCode != StatusCode.OK)
            throw new RpcException(end);
        if (session.UnsentEnd is { } finished)
            await finalModel.Finish(hello, finished, responseStream, context.CancellationToken);
        await MarkFinished(hello);
    }

    private Task MarkFinished(Hello hello) =>
        Task.Run(() => new SiteRecords(_silo.Store.Records, hello.Experiment).MarkFinished((int)hello.Client));

    // An active experiment is unloaded when its statistics are merged or its GPU worker is killed. The client then reconnects.
    private async Task EndIfReloaded(ClientSession session)
    {
        var experiment = session.Slot.Experiment;
        if (await Task.Run(experiment.IsOutdated))
            session.EndAfterStatistics();
        else if (experiment.Setup.Architecture.Place is not null && (await ReadStatus(experiment.Id)).IsActive)
            session.End(StatusCode.Unavailable, Unloaded);
    }

    private Task<ExperimentStatus> ReadStatus(string id) => Task.Run(() => _silo.Store.Status(id));

    private async Task<Admission> Admit(IAsyncStreamReader<ClientMessage> requests, ServerCallContext context)
    {
        try
        {
            var first = await ReadFirst(requests, context.CancellationToken);
            if (first?.Hello is not { } hello)
                throw Incoming.Violation("The first message must be Hello.");
            var caller = context.GetHttpContext().Features.Get<Caller>();
            if (hello.Client > int.MaxValue || caller?.MayBe((int)hello.Client) != true)
                throw Error(StatusCode.PermissionDenied, $"The token does not belong to client {hello.Client}.");
            return await Find(hello, caller);
        }
        catch (RpcException e) when (e is not NoExperimentException)
        {
            services.Rejections.Add(new(ProblemKind.Hello, e.Status.Detail), context.Method);
            throw;
        }
        catch (OperationCanceledException) when (!context.CancellationToken.IsCancellationRequested)
        {
            throw Error(StatusCode.Unavailable, Unloaded);
        }
        catch (Exception e) when (e is TimeoutException or InputException)
        {
            Status status = e is TimeoutException
                ? new(StatusCode.DeadlineExceeded, "The client did not send Hello in time.")
                : new(StatusCode.FailedPrecondition, e.Message);
            services.Rejections.Add(new(ProblemKind.Hello, status.Detail), context.Method);
            throw new RpcException(status);
        }
    }

    private async Task<ClientMessage?> ReadFirst(IAsyncStreamReader<ClientMessage> requests, CancellationToken cancellation)
    {
        using var deadline = new CancellationTokenSource(_timeout, _silo.Time);
        using var reading = CancellationTokenSource.CreateLinkedTokenSource(cancellation, deadline.Token);
        try
        {
            return await Incoming.Next(requests, reading.Token);
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested)
        {
            throw new TimeoutException();
        }
    }

    // The client's slot in its experiment.
    private async Task<Admission> Find(Hello hello, Caller caller)
    {
        if (hello.Protocol != Protocol)
        {
            throw Incoming.Refusal(
                $"The server uses protocol version {Protocol}, but the client uses version {hello.Protocol}; update the older one.");
        }

        var choice = new ExperimentChoice(_silo, hello, caller);
        var isNamed = hello.Experiment != "";
        if (!isNamed)
            hello.Experiment = await Task.Run(choice.Choose);
        var id = hello.Experiment;
        if (!ExperimentId.IsOne(id) || await Task.Run(() => _silo.Store.Submission(id)) is not { } submission)
            throw Error(StatusCode.NotFound, "There is no such experiment; run `starling list` to see all experiments.");

        if (!choice.IsInvited(submission))
            throw Incoming.Refusal($"Experiment {id}: federation.sites does not name this token; use the invited one.");

        // An experiment that is over is not loaded: its inputs may be gone, and its code must not run again.
        if (await ReadStatus(id) is { IsActive: false } status)
        {
            RequireExternal(id, hello.Client, submission.Clients - submission.ExternalClients, submission.Clients);
            return CreateAdmission(null, status);
        }

        var slot = new Slot(await _silo.LoadAsync(id), (int)hello.Client) { Name = caller.Name };
        RequireExternal(id, hello.Client, slot.Setup.SimulatedClients, slot.Setup.Clients);
        if (SiteRefusals.FindUnsupported(slot, hello) is not { } unsupported)
            return CreateAdmission(slot, await ReadStatus(id));
        await SiteRefusals.RecordRejection(slot, unsupported);
        if (isNamed || !hello.Follow)
            throw Incoming.Refusal(unsupported);

        // A follower that is rejected before a Welcome cannot skip the experiment, and would stop.
        hello.Skipped.Add(id);
        hello.Experiment = "";
        return await Find(hello, caller);

        // Without a Welcome, a client that named no experiment could not tell which one has just ended.
        Admission CreateAdmission(Slot? found, ExperimentStatus now)
        {
            if (!isNamed && !now.IsActive && hello.Follow)
                throw new NoExperimentException(isFollower: true);
            hello.WantsFinalModel &= isNamed || now.IsActive;
            return new(found, now, hello, submission);
        }
    }

    private static void RequireExternal(string id, uint client, int simulated, int clients)
    {
        // A submission need not record its number of clients.
        if (clients == 0 || (client >= simulated && client < clients))
            return;
        var found = client < simulated ? $"Client {client} is simulated" : $"There is no client {client}";
        var why = simulated < clients ? $"{found}; external clients are {simulated} to {clients - 1}." : "All its clients are simulated.";
        throw Incoming.Refusal($"Experiment {id}: {why}");
    }

    private static RpcException Error(StatusCode code, string why) => new(new(code, why));

    private static void Welcome(ClientSession session, Hello hello, Submission submission)
    {
        var slot = session.Slot;
        var (configuration, laterKeys, initial) = slot.Experiment.Invitation.Value;
        var inputs = ExternalConfiguration.DescribeInputs(slot.Setup);
        session.Post(new()
        {
            Welcome = new()
            {
                Experiment = slot.Experiment.Id,
                Client = (uint)slot.Client,
                Clients = (uint)slot.Setup.Clients,
                Configuration = configuration,
                Initial = initial.Announcement,
                Graph = slot.Experiment.Graph.Value?.Announcement,
                Samples = session.Samples?.Announcement,
                HeartbeatSeconds = Gateway.HeartbeatSeconds,
                KernelSignature = slot.Kernels,
                ProgramSha256 = slot.ProgramHash,
                Assemblies = { ListAssemblies(slot.Setup.Experiment, submission) },
                LaterKeys = { laterKeys },
                Columns = { inputs.Columns },
                ClassNames = { inputs.ClassNames },
                LabelColumn = inputs.LabelColumn,
                Float64Columns = { inputs.DoubleColumns.Select(column => (uint)column) },
                SupportsEvaluation = true,
                SupportsDeclining = true,
                Statistics = slot.Experiment.AwaitedStatistics?.ToRequest(),
                Metrics = { slot.Setup.SiteMetrics?.Metrics.Select(metric => metric.Name) ?? [] },
                Submitter = submission.Submitter ?? "",
                Tensors = { hello.WantsTensors ? slot.Setup.Architecture.Layout.Slots.Select(DescribeTensor) : [] },
            },
        });
    }

    // This silo lacks the code, so it uses the versions that the submitter recorded.
    private static Dictionary<string, string> ListAssemblies(Starling.Experiments.Experiment experiment, Submission submission)
    {
        var assemblies = UserAssemblies.ListVersions(experiment)?.ToDictionary() ?? [];
        foreach (var (name, version) in submission.Assemblies?.ToArray() ?? [])
            assemblies.TryAdd(name, version);
        return assemblies;
    }

    private static TensorInfo DescribeTensor(TensorSlot tensor) =>
        new() { Name = tensor.Name, Shape = { tensor.Shape.Select(size => (uint)size) } };

    /// <summary>Returns what a client may learn of an exception that has ended its stream.</summary>
    internal static string DescribeLoss(Exception failure) =>
        failure is IOException ? ConnectionLost : ApiProblem.From(failure)?.Message ?? ConnectionLost;

    private static async Task Send(ClientSession session, IServerStreamWriter<ServerMessage> to, CancellationToken cancellation)
    {
        try
        {
            await session.Outbox.Run(to, cancellation);
        }
        catch (Exception e)
        {
            session.End(StatusCode.Cancelled, DescribeLoss(e));
        }
    }

    private async Task Receive(ClientSession session, IAsyncStreamReader<ClientMessage> from, CancellationToken cancellation)
    {
        try
        {
            while (!session.Ended.IsCompleted && await Incoming.Next(from, cancellation) is { } message)
                await session.Take(message);
            session.End(StatusCode.Cancelled, "The client closed the stream.");
        }
        catch (RpcException e)
        {
            if (Incoming.IsViolation(e.StatusCode))
                await session.Orders.Violated(e.Status.Detail);
            session.End(e.StatusCode, e.Status.Detail);
        }
        catch (Exception e)
        {
            if (!session.Ended.IsCompleted)
                log.ClientStreamFailed(session.Slot.Experiment.Id, session.Slot.Client, e.Message);
            session.End(StatusCode.Cancelled, DescribeLoss(e));
        }
    }

    // The slot is null if the experiment is over.
    private sealed record Admission(Slot? Slot, ExperimentStatus Status, Hello Hello, Submission Submission);
}

/// <summary>Reads messages of clients.</summary>
internal static class Incoming
{
    /// <summary>Reads the next message; null at the end of the stream.</summary>
    /// <exception cref="RpcException">The bytes are not a message. A broken stream throws other exceptions, too.</exception>
    public static async Task<ClientMessage?> Next(IAsyncStreamReader<ClientMessage> from, CancellationToken cancellation)
    {
        try
        {
            return await from.MoveNext(cancellation) ? from.Current : null;
        }
        catch (Exception e) when (IsOfParser(e))
        {
            throw Violation("The data received is not a valid protocol message.");
        }
    }

    /// <summary>The exception that ends the stream of a client that violated the protocol.</summary>
    public static RpcException Violation(string message) => new(new Status(StatusCode.InvalidArgument, message));

    /// <summary>Creates the error for a client that follows the protocol, but cannot take part in the experiment.</summary>
    public static RpcException Refusal(string message) => new(new Status(StatusCode.FailedPrecondition, message));

    /// <summary>Whether a status of reading a stream means that the client violated the protocol, rather than disconnected.</summary>
    public static bool IsViolation(StatusCode code) =>
        code is StatusCode.InvalidArgument or StatusCode.Internal or StatusCode.ResourceExhausted or StatusCode.Unimplemented;

    // The parser throws InvalidProtocolBufferException, but other types for lengths near 2 GiB. An IOException of the connection means that
    // the client has disconnected; one of gRPC means that a message of more than 2 GiB was announced.
    private static bool IsOfParser(Exception e) => e is InvalidProtocolBufferException || (e is IOException
        ? e.Source?.StartsWith("Grpc.", StringComparison.Ordinal) is true
        : e is not (RpcException or OperationCanceledException or InvalidOperationException));
}
