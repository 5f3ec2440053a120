using System.IO.Compression;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Mvc;

namespace Starling.Server.Api;

/// <summary>The experiments API as JSON over HTTP.</summary>
internal static class ExperimentApi
{
    private const int RoundsAtOnce = 1000;
    private const string AllowIncomplete = "allow_incomplete";
    private const string IncompleteHint = $"With {AllowIncomplete}=true, the experiment may also be cancelled, failed or diverged.";

    /// <summary>Adds the endpoints below <c>/v1/experiments</c>.</summary>
    public static void MapExperiments(this IEndpointRouteBuilder app, ServerOptions options)
    {
        var group = app.MapGroup("/v1/experiments").RequireAuthorization(Policies.Admin).WithTags("experiments")
            .ProducesProblem(StatusCodes.Status401Unauthorized);
        group.MapGet("", List).WithSummary("Lists experiments. Use after and limit to page through them in order of submission.")
            .ProducesProblem(StatusCodes.Status400BadRequest);
        group.MapPost("", Submit).WithSummary("Submits an experiment and the files that it refers to as inputs/NAME.")
            .WithMetadata(new BodyLimit(options.MaxJsonBytes))
            .ProducesProblem(StatusCodes.Status400BadRequest).ProducesProblem(StatusCodes.Status413PayloadTooLarge);
        group.MapPost("/plan", Plan).WithSummary("Estimates the cost of an experiment, or reports why it cannot run. Nothing is stored.")
            .WithMetadata(new BodyLimit(options.MaxJsonBytes)).ProducesProblem(StatusCodes.Status413PayloadTooLarge);
        group.MapGet("/{id}", Get).WithSummary("Returns an experiment with its status.").ProducesProblem(StatusCodes.Status404NotFound);
        group.MapGet("/{id}/rounds", Rounds).WithSummary(
            $"Lists committed rounds, starting at a given round, at most {RoundsAtOnce} per request.")
            .ProducesProblem(StatusCodes.Status404NotFound);
        group.MapGet("/{id}/sites", (string id, SiteDirectory sites) => sites.List(id))
            .WithSummary("Lists the external clients with their connection, last round, last error and metrics.")
            .ProducesProblem(StatusCodes.Status404NotFound);
        group.MapPost("/{id}/cancel", Cancel).WithSummary("Cancels a queued or running experiment.")
            .ProducesProblem(StatusCodes.Status409Conflict);
        group.MapPost("/{id}/resume", Resume).WithSummary("Resumes a cancelled or failed experiment.")
            .ProducesProblem(StatusCodes.Status409Conflict);
        group.MapPost("/{id}/delete", Delete).WithSummary("Permanently deletes an experiment that is neither queued nor running.")
            .ProducesProblem(StatusCodes.Status404NotFound).ProducesProblem(StatusCodes.Status409Conflict);
        group.MapGet("/{id}/files", Files).WithSummary("Lists the files of a complete run.").WithDescription(IncompleteHint)
            .ProducesProblem(StatusCodes.Status409Conflict);
        group.MapGet("/{id}/archive", Archive).WithSummary("Downloads the run directory of a complete run as a zip archive.")
            .WithDescription(IncompleteHint)
            .Produces(StatusCodes.Status200OK, contentType: "application/zip").ProducesProblem(StatusCodes.Status409Conflict);
        group.MapGet("/{id}/files/{**name}", Fetch).WithSummary("Downloads a file of a complete run.").WithDescription(IncompleteHint)
            .Produces(StatusCodes.Status200OK, contentType: "application/octet-stream").ProducesProblem(StatusCodes.Status404NotFound);
    }

    private static async Task<ExperimentView[]> List(ExperimentControl control, string after = "", int limit = int.MaxValue) =>
        [.. (await control.List(after, limit)).Select(ExperimentView.From)];

    private static async Task<ExperimentView> Get(string id, ExperimentControl control) => ExperimentView.From(await control.Get(id));

    private static async Task<Created<ExperimentView>> Submit(
        SubmitBody body, ExperimentControl control, Submissions submissions, HttpContext http, CancellationToken cancellation)
    {
        using var files = Receive(body, submissions);
        files.Submitter = http.Features.Get<Caller>()?.Name;
        var id = await submissions.Complete(files, cancellation);
        return TypedResults.Created($"/v1/experiments/{id}", ExperimentView.From(await control.Get(id)));
    }

    private static async Task<PlanBody> Plan(SubmitBody body, Submissions submissions, CancellationToken cancellation)
    {
        try
        {
            using var files = Receive(body, submissions);
            return new([], [.. (await submissions.Plan(files, cancellation)).Select(row => (string[])[row.Name, row.Text])]);
        }
        catch (InputException e)
        {
            return new(e.Faults, []);
        }
    }

    private static IncomingFiles Receive(SubmitBody body, Submissions submissions)
    {
        var stored = Array.ConvertAll(body.StoredInputs ?? [], input => submissions.ReadInput(input.Experiment, input.Name));
        var announced = body.Files.Select(file => new AnnouncedFile(file.Name, file.Content.Length, SHA256.HashData(file.Content)));
        var files = submissions.Begin(body.Experiment, [.. announced, .. stored.Select(input => input.File)]);
        try
        {
            var pieces = body.Files.Select(file => file.Content).Concat(stored.SelectMany(input => input.Pieces));
            foreach (var piece in pieces.Where(piece => piece.Length > 0))
                files.Write(piece);
            return files;
        }
        catch
        {
            files.Dispose();
            throw;
        }
    }

    private static async Task<RoundView[]> Rounds(string id, ExperimentControl control, CancellationToken cancellation, int from = 1) =>
        [.. (await control.Rounds(id, from, RoundsAtOnce, cancellation)).Select(round => new RoundView(round))];

    private static async Task<ExperimentView> Cancel(string id, ExperimentControl control, HttpContext http) =>
        ExperimentView.From(await control.Cancel(id, http.Features.Get<Caller>()));

    private static async Task<ExperimentView> Resume(string id, ExperimentControl control) => ExperimentView.From(await control.Resume(id));

    private static async Task<NoContent> Delete(string id, ExperimentDeletion deletion, HttpContext http)
    {
        await deletion.Delete(id, http.Features.Get<Caller>());
        return TypedResults.NoContent();
    }

    private static async Task<IReadOnlyList<StoredFile>> Files(
        string id, RunDownloads downloads, HttpContext http, [FromQuery(Name = AllowIncomplete)] bool allowsIncomplete = false)
    {
        using var run = await downloads.Open(id, allowsIncomplete, http.RequestAborted);
        return run.Files;
    }

    // Written as it is sent: a run may be larger than memory.
    private static async Task Archive(
        string id, RunDownloads downloads, HttpContext http, [FromQuery(Name = AllowIncomplete)] bool allowsIncomplete = false)
    {
        using var run = await downloads.Open(id, allowsIncomplete, http.RequestAborted);
        http.Response.ContentType = "application/zip";
        http.Response.Headers.ContentDisposition = "attachment";
        // The archive writes the end of an entry synchronously.
        http.Features.GetRequiredFeature<IHttpBodyControlFeature>().AllowSynchronousIO = true;
        using var zip = new ZipArchive(http.Response.Body, ZipArchiveMode.Create);
        foreach (var (number, file) in run.Files.Index())
        {
            await using var entry = zip.CreateEntry($"{id}/{file.Name}", CompressionLevel.Fastest).Open();
            await foreach (var piece in run.Read(number))
                await entry.WriteAsync(piece, http.RequestAborted);
        }
    }

    private static async Task Fetch(
        string id, string name, RunDownloads downloads, HttpContext http, [FromQuery(Name = AllowIncomplete)] bool allowsIncomplete = false)
    {
        using var run = await downloads.Open(id, allowsIncomplete, http.RequestAborted);
        var (number, file) = run.Files.Index().FirstOrDefault(entry => entry.Item.Name == name);
        if (file is null)
            throw new ApiProblem(ProblemKind.NotFound, $"Experiment {id} has no such file; /v1/experiments/{id}/files lists them.");
        http.Response.ContentType = "application/octet-stream";
        http.Response.ContentLength = file.Length;
        http.Response.Headers.ContentDisposition = "attachment";
        await foreach (var piece in run.Read(number))
            await http.Response.Body.WriteAsync(piece, http.RequestAborted);
    }
}

/// <summary>The largest body that an endpoint takes.</summary>
/// <param name="MaxRequestBodySize">Bytes.</param>
internal sealed record BodyLimit(long? MaxRequestBodySize) : IRequestSizeLimitMetadata;

/// <summary>A submission in JSON.</summary>
/// <param name="Experiment">The experiment file, YAML; files are named inputs/NAME.</param>
/// <param name="Attachments">The files that it names.</param>
internal sealed record SubmitBody([property: JsonRequired] string Experiment, AttachmentBody[]? Attachments)
{
    /// <summary>The attachments; none if the key is missing.</summary>
    [JsonIgnore]
    public AttachmentBody[] Files => Attachments ?? [];

    /// <summary>Further files, which the server copies from experiments that it stores.</summary>
    public StoredInputBody[]? StoredInputs { get; init; }
}

/// <summary>A file that was attached to an earlier submission.</summary>
/// <param name="Experiment">The id of that experiment.</param>
/// <param name="Name">The file's name.</param>
internal sealed record StoredInputBody([property: JsonRequired] string Experiment, [property: JsonRequired] string Name);

/// <summary>What an experiment would cost.</summary>
/// <param name="Faults">Why it cannot be run, a sentence each; else empty.</param>
/// <param name="Lines">What <c>starling plan</c> prints: names and texts.</param>
internal sealed record PlanBody(IReadOnlyList<string> Faults, IReadOnlyList<string[]> Lines);

/// <summary>A file of a submission in JSON.</summary>
/// <param name="Name">Its name, without a path.</param>
/// <param name="Content">Its content, base64.</param>
internal sealed record AttachmentBody([property: JsonRequired] string Name, [property: JsonRequired] byte[] Content);
