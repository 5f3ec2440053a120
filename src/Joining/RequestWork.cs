using System.Diagnostics;
using Starling.Joining.Privacy;

namespace Starling.Joining;

/// <summary>Executes a client's orders. Holds what outlives a connection: data, algorithm and state.</summary>
internal sealed class RequestWork(JoinRequest request) : IDisposable
{
    private const uint Protocol = 1;
    private const long MaxInitialBytes = int.MaxValue - 64;
    private StateFolder? _folder;
    private SiteConsent? _consent;
    private ExternalSetup? _setup;
    private ClientAlgorithm? _algorithm;
    private SecureWork? _secure;
    private PersonalTensors? _personal;
    private LocalEvaluation? _evaluation;

    /// <summary>If the client follows the server's experiments, those that it passes over; otherwise null.</summary>
    public IReadOnlyCollection<string>? Skipped { get; init; }

    /// <summary>What the client's user allows, or null for everything.</summary>
    public SitePolicy? Policy { get; init; }

    /// <summary>The answer to Welcome; null before <see cref="Prepare"/>.</summary>
    public Ready? Ready { get; private set; }

    /// <summary>Whether the site enforces a privacy rule, and so reports neither its progress nor its time.</summary>
    public bool IsPrivate => Policy?.Privacy is not null;

    /// <summary>Id of the experiment; may be empty until the server has told it.</summary>
    public string Experiment { get; private set; } = request.Experiment;

    /// <summary>Whether the server has taken this client in.</summary>
    public bool HasJoined => _folder is not null;

    /// <summary>Whether <see cref="Prepare"/> is done, so that orders can be executed.</summary>
    public bool IsReady => _algorithm is not null;

    /// <summary>Whether updates leave this client with masks only; known after <see cref="Prepare"/>.</summary>
    public bool IsSecure => _secure is not null;

    /// <summary>The total number of rounds; null before <see cref="Prepare"/>.</summary>
    public int? Rounds => _setup?.Experiment.Rounds;

    public Downloads Downloads => Folder.Downloads;

    /// <summary>Length of the longest message that the server can send now, in bytes.</summary>
    public long MaxBytes => _setup?.Runtime.Settings.Problem is { } problem
        ? BlobLimits.MessageBytes(problem.Parts?.Layout.Dim ?? problem.Layout.Dim)
        : MaxInitialBytes;

    private StateFolder Folder => _folder ?? throw new InvalidOperationException("The server has not sent the experiment ID yet.");

    private ClientAlgorithm Algorithm => _algorithm ?? throw new InvalidOperationException("The client is not ready.");

    public Hello CreateHello() => new()
    {
        Protocol = Protocol,
        Experiment = Experiment,
        Client = (uint)request.Client,
        SecureSums = 1,
        Follow = Skipped is not null,
        Skipped = { Skipped ?? [] },
        WantsFinalModel = request.DryRun is null,
        SendsStatistics = true,
        SendsCounts = true,
        SecretNoise = true,
    };

    /// <summary>Opens the state folder, once the server has named the experiment. Further calls do nothing.</summary>
    /// <exception cref="StarlingException">Another process works as this client.</exception>
    public void Enter(string experiment)
    {
        if (_folder is null)
            (_folder, Experiment) = (new StateFolder(request.StateFolder, experiment, request.Client), experiment);
        if (Skipped is not null)
            _folder.BeginFollowing();
    }

    /// <summary>Returns the blobs that <see cref="Prepare"/> needs.</summary>
    public Blob[] ListBlobs(Welcome welcome) =>
        [.. new[] { welcome.Initial, welcome.Graph, request.HasOwnSamples ? null : welcome.Samples }.OfType<Blob>()];

    /// <summary>Starts to receive the final model. If the experiment ended earlier, there has been no Welcome.</summary>
    public ModelDownload BeginDownload(FinalModel model)
    {
        Enter(Experiment);
        return new(model, Folder);
    }

    /// <summary>Sets up model, data and algorithm once x₀ has been downloaded, or only computes the requested statistics.</summary>
    /// <exception cref="InputException">The experiment is not allowed, or does not fit the samples or options.</exception>
    public void Prepare(Welcome welcome)
    {
        var code = new CodeComparison(request, welcome);
        var programHash = code.CompareProgram();
        var x0 = MemoryMarshal.Cast<byte, float>(Downloads.ReadBytes(welcome.Initial)).ToArray();
        using var graph = welcome.Graph is { } blob ? new OfferedGraph(Downloads.ReadBytes(blob)) : null;
        var catalogue = ClientCatalogue.Create(request.Catalogue, request.ModelFile);
        catalogue = graph?.AddTo(catalogue) ?? catalogue;
        _consent = new(request, Policy, welcome, catalogue);
        var data = _consent.Approve(Folder);
        var message = new ReadyMessage(request, welcome, Folder, data, programHash);
        if (_consent.Offer.Statistics is not null)
        {
            Ready = message.CreateForStatistics(_consent.Offer);
            return;
        }

        var device = IsPrivate ? "cpu" : request.Device;
        _setup = ExternalSetup.ForClient(
            _consent.Offer.Experiment, x0, data, request.Client, target: null, device, welcome.KernelSignature);
        foreach (var note in IsPrivate ? [] : _setup.Notes.Concat(_setup.Architecture.Module?.Warnings ?? []))
            request.Report($"note: {note}");
        Folder.KeepGraph(_setup.Architecture.Graph);
        _secure = SecureWork.Create(_setup, request, Experiment, Folder);
        _personal = PersonalTensors.Create(_setup, request.Report);
        PrepareEvaluation(_setup, welcome);
        if (IsSecure)
        {
            request.Report("updates are sent only with masks, for secure aggregation over at least "
                + $"{request.Secure ?? SecureTerms.LeastClients} clients");
        }

        Ready = message.CreateForTraining(_setup);
        Ready.OtherAssemblySha256 = code.CompareAssemblies(_setup.Experiment, programHash);
        _consent.Private?.AmendReady(Ready);
        _algorithm = new ClientAlgorithm(_setup, request.Client);
    }

    /// <summary>Returns the answer to Welcome after <see cref="Prepare"/> has failed.</summary>
    public Declined ExplainRefusal(InputException failure) => (failure as PrivacyRefusal)?.Answer ?? _consent?.ExplainRefusal() ?? new();

    /// <summary>Evaluates the model of an order, once it has been downloaded. No state changes.</summary>
    /// <exception cref="StarlingException">The client has no test samples, or the evaluation fails.</exception>
    public SiteEvaluation Evaluate(Order order, CancellationToken cancellation)
    {
        if (_evaluation is null || order.Message is null)
            throw new CodecException("The server requested an evaluation that this client did not offer.");
        var state = _personal is null || StartsAnew(order)
            ? null
            : Committed(order) ?? throw new StarlingException($"Round {order.StateRound} is not in this client's state directory.");
        return _evaluation.Evaluate(Downloads.ReadBytes(order.Message), state?.State, cancellation);
    }

    /// <summary>The reply to an order that has been executed already, or null.</summary>
    public RequestReply? Kept(Order order) =>
        Folder.Find(order.Round, order.Phase, order.Kind) is { } step && FingerprintOf(order).AsSpan().SequenceEqual(step.Fingerprint)
            ? ReplyOf(order, step)
            : null;

    /// <summary>Whether the committed state that an order starts from is in the state folder.</summary>
    public bool HasState(Order order) => !StartsRound(order) || StartsAnew(order) || Committed(order) is not null;

    /// <summary>Executes an order whose messages have been downloaded. The result is on the disk before it is returned.</summary>
    /// <param name="progress">Receives the number of gradient steps made so far.</param>
    /// <exception cref="StarlingException">The work cannot be done; the message says why.</exception>
    public RequestReply Do(Order order, Action<int> progress, CancellationToken cancellation)
    {
        if (_secure is { } secure && order.Kind != Order.Types.Kind.Local)
            return new(secure.Answer(order, Downloads.ReadBytes), [], 0);
        if (StartsRound(order))
            Folder.Prune(order.StateRound, order.Round);
        var state = StateBefore(order)?.State;
        var started = Stopwatch.GetTimestamp();
        var step = _consent!.Private is { } site
            ? new(Fingerprint: [], State: [], site.Train(_setup!, order, Downloads.ReadBytes, cancellation), Digest: [], site.Steps)
            : Algorithm.Do(order, state, Downloads.Read, progress, cancellation);
        var seconds = IsPrivate ? 0 : Stopwatch.GetElapsedTime(started).TotalSeconds;
        step = step with { Fingerprint = FingerprintOf(order) };

        // The final model may arrive in a later process, which cannot decode the state because it gets no configuration.
        if (order.Kind == Algorithm.LastKind && order.Phase == Algorithm.LastPhase)
            _personal?.Write(Folder.LocatePersonal(order.Round), step.State);
        KeepStep(order, step);
        return ReplyOf(order, step) with { ComputeSeconds = seconds };
    }

    /// <summary>Reports the spent budget, and deletes the files that only served to continue the experiment.</summary>
    public void EndExperiment(Finished finished)
    {
        if (_consent?.Private is { } site)
            request.Report(site.DescribeSpent());
        if (request.DryRun is not null || !StateFolder.Exists(request.StateFolder, Experiment, request.Client))
            return;
        Enter(Experiment);
        Folder.DeleteTemporaryFiles(canResume: finished.State is not ("complete" or "diverged"));
    }

    public void DeleteDownloads() => _folder?.DeleteTemporaryFiles(canResume: true);

    public void Dispose()
    {
        _secure?.Dispose();
        _folder?.Dispose();
    }

    private void KeepStep(Order order, KeptStep step)
    {
        try
        {
            Folder.Keep(order.Round, order.Phase, order.Kind, step);
        }
        catch (Exception e) when (IsPrivate && e is IOException or UnauthorizedAccessException)
        {
            // The server would repeat the order, and every repetition is charged.
            throw PrivacyRefusal.ForLedger($"--state: an update cannot be stored ({e.Message}); free some space, and join again.");
        }
    }

    private void PrepareEvaluation(ExternalSetup setup, Welcome welcome)
    {
        if (setup.Test is not { } test)
            return;
        if (IsSecure)
        {
            throw new InputException(
                $"Experiment {Experiment} uses secure_aggregation, but metrics are not masked; join without --test-data, --evaluate "
                + "or TestSamples.");
        }

        _evaluation = new(setup, test, _personal, welcome.Metrics);
    }

    // With a digest, the server could confirm any guess of the data of a client whose updates are masked or empty.
    private RequestReply ReplyOf(Order order, KeptStep step)
    {
        if (_secure is { } secure)
            return new(secure.Keys(order, step), [], step.Steps);
        var trainsAlone = order.Kind == Order.Types.Kind.Local && step.Message.Length == 0;
        return new(step.Message, trainsAlone ? [] : step.Digest, step.Steps);
    }

    private static bool StartsRound(Order order) => order is { Kind: Order.Types.Kind.Local } or { Kind: Order.Types.Kind.Send, Phase: 0 };

    private bool StartsAnew(Order order) => order.StateRound == 0 || !Algorithm.KeepsState;

    // Null for the algorithm's initial state.
    private KeptStep? StateBefore(Order order) => StartsRound(order)
        ? StartsAnew(order) ? null : Committed(order)
        : StepBefore(order)
            ?? throw new StarlingException(
                $"The state saved before phase {order.Phase} of round {order.Round} is not in this client's state directory.");

    private KeptStep? Committed(Order order) => Folder.Find(order.StateRound, Algorithm.LastPhase, Algorithm.LastKind);

    private KeptStep? StepBefore(Order order) => order.Kind == Order.Types.Kind.Mix
        ? Folder.Find(order.Round, order.Phase, Order.Types.Kind.Send)
        : Folder.Find(order.Round, order.Phase - 1, Order.Types.Kind.Mix);

    // A stored reply is sent again only in the mode that computed it: with the privacy rule, with secure aggregation, or with neither.
    private byte[] FingerprintOf(Order order)
    {
        if (IsPrivate)
            return RequestFingerprint.Compute(order, [.. "private"u8]);
        if (IsSecure)
            return RequestFingerprint.Compute(order, [.. "secure"u8]);
        return RequestFingerprint.Compute(order, StartsRound(order) ? [] : StepBefore(order)?.Fingerprint ?? []);
    }
}

/// <summary>What leaves the client for an order.</summary>
/// <param name="Message">The message of the reply; may be empty.</param>
/// <param name="Digest">Fingerprint of the state; empty if the reply needs none.</param>
/// <param name="Steps">Number of gradient steps made.</param>
internal sealed record RequestReply(byte[] Message, byte[] Digest, int Steps)
{
    /// <summary>How long the computation took, or 0 for a stored reply.</summary>
    public double ComputeSeconds { get; init; }

    public Reply ToMessage(uint order, Blob? announcement) => new()
    {
        Order = order,
        Steps = (uint)Steps,
        Digest = ByteString.CopyFrom(Digest),
        Message = announcement,
        ComputeSeconds = ComputeSeconds,
    };
}
