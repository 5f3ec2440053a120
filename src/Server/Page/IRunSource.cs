using Starling.Runs.Page;
using Starling.Runs.Studies.Comparisons;
using Starling.Runs.Studies.Tables;

namespace Starling.Server.Page;

/// <summary>Where the page finds runs: in a folder of this machine, or on a server.</summary>
internal interface IRunSource
{
    /// <summary>The newest runs, and others by their ids.</summary>
    /// <param name="count">How many of the newest ones.</param>
    /// <param name="others">Ids of runs that are listed even if they are older; those that are not there are left out.</param>
    Task<RunList> List(int count, IReadOnlySet<string> others);

    /// <summary>The curves of a run from a round on; null where there is no such run.</summary>
    /// <param name="id">The run's id.</param>
    /// <param name="from">Number of the round, from 1.</param>
    Task<RunCurves?> Curves(string id, int from);

    /// <summary>What there is of a run beside its curves.</summary>
    /// <param name="id">The run's id.</param>
    /// <exception cref="ApiProblem">There is no such run.</exception>
    Task<PageDetails> Details(string id);

    /// <summary>The report.html of a complete run; null if it has none.</summary>
    Task<byte[]?> ReadReport(string id);

    /// <summary>A run as studies compare it; null where there is none that is over.</summary>
    /// <param name="id">The run's id.</param>
    Task<ScoredRun?> Studied(string id);

    /// <summary>Makes the table of a study, as <c>starling compare</c> does for its directory.</summary>
    /// <exception cref="InputException">There is no such study, it is incomplete, or an option does not fit it.</exception>
    StudyTable CompareStudy(string id, ComparisonOptions options);
}

/// <summary>A list of runs as the page gets it.</summary>
/// <param name="Accepts">Whether new experiments can be submitted, and runs cancelled and resumed.</param>
/// <param name="Total">How many runs there are, listed or not.</param>
/// <param name="Runs">Those that are listed, the newest first.</param>
internal sealed record RunList(bool Accepts, int Total, IReadOnlyList<ListedRun> Runs)
{
    /// <summary>The experiments of the listed runs.</summary>
    public ComparedKeys Keys { get; } = ComparedKeys.From(Runs);

    /// <summary>The row of each group of listed runs.</summary>
    public IReadOnlyDictionary<string, ListedRow> Rows => ListedRow.Create(Runs, Keys);

    /// <summary>How many bytes of attachments a submission in JSON can have; 0 if none is accepted.</summary>
    public long MaxAttachmentBytes { get; init; }

    /// <summary>The studies of the listed runs.</summary>
    public IReadOnlyList<ListedStudy> Studies { get; init; } = [];
}

/// <summary>What the page shows of one run beside its curves.</summary>
/// <param name="Findings">What to know when reading its result, the most serious first.</param>
/// <param name="Views">Its clients, links and times; null in its first seconds.</param>
/// <param name="Configuration">Its experiment.</param>
internal sealed record PageDetails(IReadOnlyList<RunFinding> Findings, RunViews? Views, RunConfiguration Configuration)
{
    /// <summary>The texts of the findings.</summary>
    public IReadOnlyList<string> Observations => RunFinding.ListTexts(Findings);

    /// <summary>The line below the run's name; null in its first seconds.</summary>
    public string? Subtitle => Views is null ? null : Configuration.DescribeRun(Views);

    /// <summary>What a copy of the experiment starts from; null for a local run.</summary>
    public SubmittedFile? Submitted { get; init; }
}

/// <summary>An experiment file as a server received it.</summary>
/// <param name="Text">The keys that it sets, as YAML.</param>
/// <param name="Inputs">The names of the files that were attached.</param>
/// <param name="PlugIn">The name of the plug-in whose code came with it, or null.</param>
internal sealed record SubmittedFile(string Text, IReadOnlyList<string> Inputs, string? PlugIn);
