using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.Options;
using Starling.Runs.Page;
using static Starling.Server.Page.PageComparisons;
using FromQueryAttribute = Microsoft.AspNetCore.Mvc.FromQueryAttribute;

namespace Starling.Server.Page;

/// <summary>What the page asks for: its own files, the list of runs, and the curves of a run.</summary>
internal static class PageApi
{
    // Nothing inline, nothing from elsewhere, and no other site may frame the page.
    private const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self' data:; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /// <summary>How many runs a request without <c>count</c> gets.</summary>
    public const int ListedAtFirst = 100;

    /// <summary>How many runs the dashboard asks for when it opens; see requests.js.</summary>
    public const int ListedByDashboard = 500;

    // Between two looks at the folder: the longer one takes, the longer the pause, so that a run beside it keeps its processor.
    private const double PauseOfLook = 50;
    private static readonly TimeSpan _minPause = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan _maxPause = TimeSpan.FromSeconds(3);

    // After it, a comment says that the connection is alive.
    private static readonly TimeSpan _silence = TimeSpan.FromSeconds(15);

    /// <summary>Adds <c>/</c> and the files that it names, which are part of the program.</summary>
    /// <param name="hasOrleansDashboard">Whether the page's header links to it.</param>
    public static void MapPage(this IEndpointRouteBuilder app, bool hasOrleansDashboard = false)
    {
        var link = hasOrleansDashboard ? "<a href=\"dashboard/\">Silos and grains</a>\n" : "";
        Map("/", "text/html", PageFiles.Index.Replace("</header>", $"{link}</header>", StringComparison.Ordinal));
        Map("/page.js", "text/javascript", PageFiles.Script);
        Map("/page.css", "text/css", PageFiles.DashboardStyle);
        Map("/examples.json", "application/json", Examples());
        Map("/uPlot.LICENSE.txt", "text/plain", PageFiles.Licence);

        void Map(string path, string type, string content) =>
            app.MapGet(path, http => Send(http, type, content)).AllowAnonymous().ExcludeFromDescription();
    }

    // Experiments for the editor, by name; the first one explains what there is.
    private static string Examples()
    {
        const string Folder = "examples/";
        var assembly = typeof(PageApi).Assembly;
        return JsonSerializer.Serialize(assembly.GetManifestResourceNames().Where(name => name.StartsWith(Folder, StringComparison.Ordinal))
            .ToDictionary(name => Path.GetFileNameWithoutExtension(name[Folder.Length..]), assembly.ReadText));
    }

    /// <summary>Adds the endpoints below <c>/v1/experiments</c> that the page needs beside those of <see cref="ExperimentApi"/>.</summary>
    public static RouteGroupBuilder MapRuns(this IEndpointRouteBuilder app)
    {
        var group = app.MapGroup("/v1/experiments");
        group.MapGet("/newest", Newest)
            .WithSummary("Returns the newest runs and those selected with run=ID, or 304 if If-None-Match matches their current ETag.")
            .Produces<RunList>().Produces(StatusCodes.Status304NotModified);
        group.MapGet("/events", Events).WithSummary("Streams the list of all runs as server-sent events, immediately and on every change.")
            .Produces(StatusCodes.Status200OK, contentType: "text/event-stream");
        group.MapGet("/curves", Curves).WithSummary("Returns the curves of several runs, downsampled for a chart.");
        group.MapPost("/means", Means).WithSummary("Returns the mean curves of several groups of runs, by the keys of the request.");
        group.MapPost("/rows", Rows).WithSummary("Returns the results of several groups of runs, by the keys of the request.");
        group.MapGet("/comparison", ComparisonOfQuery).Produces<ComparedArms>().ProducesProblem(StatusCodes.Status400BadRequest)
            .WithSummary("Compares several experiments, as `starling compare` does. The first run=ID identifies the baseline.");
        group.MapPost("/comparison", Comparison).WithSummary("Like GET, for more runs than fit into an address.");
        group.MapGet("/comparison/figure.{format}", FigureOfQuery).ProducesProblem(StatusCodes.Status400BadRequest)
            .WithSummary("Returns the figure of a comparison, as SVG or PDF. With against=KEY, it is the figure of a sweep.");
        group.MapPost("/comparison/figure.{format}", Figure).WithSummary("Like GET, for more runs than fit into an address.");
        group.MapGet("/{id}/details", (string id, IRunSource runs) => runs.Details(id))
            .WithSummary("Returns the details of a run, without its curves.").ProducesProblem(StatusCodes.Status404NotFound);
        group.MapGet("/{id}/report", Report).WithSummary("Downloads the report.html of a complete run.")
            .Produces(StatusCodes.Status200OK, contentType: "application/octet-stream").ProducesProblem(StatusCodes.Status404NotFound);
        return group;
    }

    /// <summary>
    /// The list of the page, which asks for it again and again: it keeps no connection open, of which browsers have six for all tabs
    /// without TLS, and no proxy on the way can hold its events back.
    /// </summary>
    private static async Task Newest(
        HttpContext http, IRunSource runs, IOptions<JsonOptions> json, [FromQuery] string[] run, int count = ListedAtFirst)
    {
        var (list, id) = Text(await runs.List(count, run.ToHashSet()), json);
        http.Response.Headers.ETag = $"\"{id}\"";

        // Proxies that compress make another tag of it, in which it still stands.
        if (http.Request.Headers.IfNoneMatch.ToString().Contains(id, StringComparison.Ordinal))
        {
            http.Response.StatusCode = StatusCodes.Status304NotModified;
            return;
        }

        http.Response.ContentType = "application/json; charset=utf-8";
        await http.Response.WriteAsync(list, http.RequestAborted);
    }

    // A list in JSON, and its hash.
    private static (string Text, string Id) Text(RunList list, IOptions<JsonOptions> json)
    {
        var text = JsonSerializer.Serialize(list, json.Value.SerializerOptions);
        return (text, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 8)));
    }

    /// <summary>
    /// The curves of several runs by id: <c>?run=ID:ROUND</c> for each, from that round on. Runs that are not there, or have no such round,
    /// are left out.
    /// </summary>
    private static async Task<Dictionary<string, RunCurves>> Curves(
        [FromQuery] string[] run, IRunSource runs, CancellationToken cancellation)
    {
        var found = new Dictionary<string, RunCurves>();
        foreach (var (id, from) in run.Distinct().Select(Wanted))
        {
            cancellation.ThrowIfCancellationRequested();
            if (await runs.Curves(id, from) is { Round.Length: > 0 } curves)
                found[id] = curves.Thin();
        }

        return found;

        static (string Id, int From) Wanted(string text) =>
            text.LastIndexOf(':') is > 0 and var colon && int.TryParse(text[(colon + 1)..], CultureInfo.InvariantCulture, out var from)
                ? (text[..colon], from)
                : throw new InputException("run: use the form run=ID:ROUND, where ROUND is the first round to return.");
    }

    // A report from the directory may have any content, so it must not open as a page of this origin, which has the token.
    private static async Task<IResult> Report(string id, IRunSource runs) => await runs.ReadReport(id) is { } report
        ? Results.File(report, "application/octet-stream", "report.html")
        : throw new ApiProblem(ProblemKind.NotFound, "This run has no report.html; write it with `starling report RUN`.");

    private static Task Send(HttpContext http, string type, string content)
    {
        http.Response.ContentType = $"{type}; charset=utf-8";
        http.Response.Headers.ContentSecurityPolicy = Policy;
        http.Response.Headers["Referrer-Policy"] = "no-referrer";
        return http.Response.WriteAsync(content, http.RequestAborted);
    }

    /// <summary>
    /// Sends the list of runs, now and whenever it has changed. An event's id is the hash of the list: whoever comes back with it in
    /// Last-Event-ID, even to another process, gets the list if it is another one, and only then.
    /// </summary>
    private static async Task Events(HttpContext http, IRunSource runs, IOptions<JsonOptions> json, IHostApplicationLifetime server)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(server.ApplicationStopping, http.RequestAborted);
        var seen = http.Request.Headers["Last-Event-ID"].ToString();
        http.Response.ContentType = "text/event-stream";

        // nginx collects what it passes on, unless it is told not to.
        http.Response.Headers["X-Accel-Buffering"] = "no";
        var told = 0L;
        while (!over.IsCancellationRequested)
        {
            var begin = Stopwatch.GetTimestamp();
            var (list, id) = Text(await runs.List(int.MaxValue, new HashSet<string>()), json);
            var text = id != seen ? $"event: runs\nid: {seen = id}\ndata: {list}\n\n"
                : told == 0 || Stopwatch.GetElapsedTime(told) > _silence ? ":\n\n"
                : null;
            if (text is not null)
            {
                await http.Response.WriteAsync(text, over.Token);
                told = begin;
            }

            var pause = Math.Clamp((Stopwatch.GetElapsedTime(begin) * PauseOfLook).Ticks, _minPause.Ticks, _maxPause.Ticks);
            await Task.Delay(TimeSpan.FromTicks(pause), over.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
