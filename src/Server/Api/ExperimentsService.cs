using Starling.Protos.V1;
using Proto = Starling.Protos.V1;

namespace Starling.Server.Api;

/// <summary><c>starling.v1.Experiments</c> over gRPC.</summary>
internal sealed class ExperimentsService(
    ExperimentControl control, Submissions submissions, ExperimentDeletion deletion, RunDownloads downloads, SiloBuilds builds,
    TimeProvider time)
    : Proto.Experiments.ExperimentsBase
{
    // Maximum time between two messages of a submission.
    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(60);

    // Clients and proxies end a stream that is silent for much longer.
    private static readonly TimeSpan _keepAlive = TimeSpan.FromSeconds(15);

    private const int MaxAtOnce = 1000;

    // A page of a list: clients take messages of 4 MiB where they do not say otherwise.
    private const int MaxPage = 1000;
    private const int MaxPageBytes = 2 << 20;

    public override Task<Proto.Experiment> Submit(IAsyncStreamReader<SubmitRequest> requestStream, ServerCallContext context) => Receive(
        requestStream, context, 1,
        async (all, cancellation) => (await control.Get(await submissions.Complete(all[0], cancellation))).ToProto());

    public override Task<SubmitAllResponse> SubmitAll(IAsyncStreamReader<SubmitRequest> requestStream, ServerCallContext context) =>
        Receive(requestStream, context, MaxAtOnce, async (all, cancellation) =>
        {
            var (found, response) = await Check(all, cancellation);
            if (found.Exists(experiment => experiment.Faults.Count > 0))
                return response;
            foreach (var (id, submitted) in (await submissions.Complete(found, cancellation)).Zip(response.Submitted))
                submitted.Experiment = (await control.Get(id)).ToProto();
            return response;
        });

    public override Task<SubmitAllResponse> CheckAll(IAsyncStreamReader<SubmitRequest> requestStream, ServerCallContext context) =>
        Receive(requestStream, context, MaxAtOnce, async (all, cancellation) => (await Check(all, cancellation)).Response);

    public override async Task<GetPlugInResponse> GetPlugIn(GetPlugInRequest request, ServerCallContext context) => new()
    {
        ProgramSha256 = submissions.Catalogue.Program?.CodeHash ?? "",
        AcceptsCode = submissions.Catalogue.CodeLoader is not null,
        ReadsGraphs = true,
        ReadsAllGraphs = true,
        Version = BuildIdentity.Version,
        Builds = { request.WantsBuilds ? await builds.List() : [] },
    };

    public override async Task<GetCapacityResponse> GetCapacity(GetCapacityRequest request, ServerCallContext context) =>
        new() { Places = (uint)await control.CountPlaces() };

    public override async Task<Proto.Experiment> Get(GetRequest request, ServerCallContext context) =>
        (await control.Get(request.Id)).ToProto();

    public override async Task<ListResponse> List(ListRequest request, ServerCallContext context)
    {
        var isPage = request.PageSize > 0;
        var count = isPage ? (int)Math.Min(request.PageSize, MaxPage) : int.MaxValue;
        var newest = request.Newest > 0 ? (int)Math.Min(request.Newest, int.MaxValue) : int.MaxValue;
        var found = await control.List(request.PageToken, count, newest);
        var response = new ListResponse();
        var size = 0;
        foreach (var experiment in found.Select(info => info.ToProto()))
        {
            size += experiment.CalculateSize();
            if (isPage && size > MaxPageBytes && response.Experiments.Count > 0)
                break;
            response.Experiments.Add(experiment);
        }

        if (response.Experiments.Count < found.Count || found.Count == count)
            response.NextPageToken = response.Experiments[^1].Id;
        return response;
    }

    public override async Task<Proto.Experiment> Cancel(CancelRequest request, ServerCallContext context) =>
        (await control.Cancel(request.Id, context.GetHttpContext().Features.Get<Caller>())).ToProto();

    public override async Task<Proto.Experiment> Resume(ResumeRequest request, ServerCallContext context) =>
        (await control.Resume(request.Id)).ToProto();

    public override async Task<DeleteResponse> Delete(DeleteRequest request, ServerCallContext context)
    {
        await deletion.Delete(request.Id, context.GetHttpContext().Features.Get<Caller>());
        return new();
    }

    public override async Task Watch(WatchRequest request, IServerStreamWriter<WatchEvent> responseStream, ServerCallContext context)
    {
        var from = (int)Math.Min(request.FromRound, int.MaxValue);
        try
        {
            await foreach (var item in control.Watch(request.Id, from, context.CancellationToken))
                await responseStream.WriteAsync(item);
        }
        catch (OperationCanceledException) when (!context.CancellationToken.IsCancellationRequested)
        {
            throw new RpcException(new(StatusCode.Unavailable, "The server is stopping; the experiment will resume after a restart."));
        }
        catch (InvalidOperationException) when (context.CancellationToken.IsCancellationRequested)
        {
            // The watcher has left just before a write.
        }
    }

    public override async Task FetchRun(FetchRunRequest request, IServerStreamWriter<FileChunk> responseStream, ServerCallContext context)
    {
        using var run = request.AllowIncomplete && await downloads.IsStopped(request.Id)
            ? await KeepAliveUntil(downloads.OpenIncomplete(request.Id, context.CancellationToken), responseStream)
            : await downloads.OpenComplete(request.Id);
        foreach (var (number, file) in run.Files.Index())
        {
            // An empty file has no pieces but exists all the same.
            if (file.Length == 0)
                await responseStream.WriteAsync(new FileChunk { Name = file.Name });
            await foreach (var piece in run.Read(number))
            {
                var chunk = new FileChunk { Name = file.Name, Data = UnsafeByteOperations.UnsafeWrap(piece) };
                await responseStream.WriteAsync(chunk, context.CancellationToken);
            }
        }
    }

    // Sends empty chunks of the first file while a large run is being built.
    private async Task<RunDownload> KeepAliveUntil(Task<RunDownload> building, IServerStreamWriter<FileChunk> stream)
    {
        try
        {
            while (!await building.EndsWithin(_keepAlive, time))
                await stream.WriteAsync(new FileChunk { Name = RunDownloads.FirstFile });
        }
        catch
        {
            (await building).Dispose();
            throw;
        }

        return await building;
    }

    private async Task<(List<CheckedExperiment> Found, SubmitAllResponse Response)> Check(
        IReadOnlyList<IncomingFiles> all, CancellationToken cancellation)
    {
        var (found, response) = (new List<CheckedExperiment>(), new SubmitAllResponse());
        foreach (var files in all)
        {
            found.Add(await submissions.Check(files, cancellation));
            response.Submitted.Add(new Submitted { Faults = { found[^1].Faults }, Trial = found[^1].Trial?.ToProto() });
        }

        return (found, response);
    }

    // Does something with the experiments that a client sends, once all of them have arrived.
    private async Task<T> Receive<T>(
        IAsyncStreamReader<SubmitRequest> requests,
        ServerCallContext context,
        int max,
        Func<IReadOnlyList<IncomingFiles>, CancellationToken, Task<T>> work)
    {
        using var patience = new CancellationTokenSource(_patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, patience.Token);
        List<IncomingFiles> all = [];
        try
        {
            for (; await requests.MoveNext(either.Token); patience.CancelAfter(_patience))
                Take(requests.Current, all, max, context.GetHttpContext().Features.Get<Caller>());
            if (all.Count == 0)
                throw new InputException("The first message of a submission must be its header.");
            patience.CancelAfter(Timeout.InfiniteTimeSpan);
            foreach (var files in all)
                files.Submitter = context.GetHttpContext().Features.Get<Caller>()?.Name;
            return await work(all, either.Token);
        }
        catch (OperationCanceledException) when (patience.IsCancellationRequested)
        {
            throw new RpcException(new(
                StatusCode.DeadlineExceeded, $"No data was received for {_patience.TotalSeconds} seconds; submit again."));
        }
        finally
        {
            all.ForEach(files => files.Dispose());
        }
    }

    private void Take(SubmitRequest message, List<IncomingFiles> all, int max, Caller? caller)
    {
        if (message.ContentCase == SubmitRequest.ContentOneofCase.Header && all.Count < max)
        {
            all.LastOrDefault()?.End();
            var plugIn = AnnouncedPlugIn.From(message.Header, submissions.Catalogue, caller);
            all.Add(submissions.Begin(message.Header.Experiment, [.. message.Header.Attachments.Select(ProtoMapping.ToAnnounced)]));
            all[^1].PlugIn = plugIn;
            all[^1].Findings = ProtoMapping.ReadFindings(message.Header);
            all[^1].Assemblies = ProtoMapping.ReadAssemblies(message.Header);
            all[^1].Trial = ProtoMapping.ReadTrial(message.Header.Trial);
            all[^1].SamplesHash = message.Header.SamplesSha256;
            all[^1].LacksVersion = message.Header.Version == "";
        }
        else if (all.Count == 0)
        {
            throw new InputException("The first message of a submission must be its header.");
        }
        else if (message.ContentCase == SubmitRequest.ContentOneofCase.Chunk)
        {
            all[^1].Write(message.Chunk.Span);
        }
        else
        {
            throw new InputException(max == 1
                ? "After the header, a submission may contain only chunks of its attachments."
                : $"You can submit at most {max} experiments at once, each as a header followed by the chunks of its attachments.");
        }
    }
}
