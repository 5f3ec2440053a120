namespace Starling.Client.Display;

/// <summary>Shows one run as it goes on. Disposed when the run is over, however it ended.</summary>
internal interface IRunDisplay : IDisposable
{
    /// <summary>The data and the model are being loaded in this process.</summary>
    void Loading()
    {
    }

    void Started(PlanView plan)
    {
    }

    void Finished(RoundRecord round, RunProgress progress)
    {
    }

    /// <summary>What a person should know of the rounds so far, a sentence each.</summary>
    void Observed(IReadOnlyList<string> observations)
    {
    }

    /// <summary>The run on a server waits.</summary>
    /// <param name="why">Who or what is missing, and until when it is waited for.</param>
    void Waits(string why)
    {
    }

    /// <summary>A server has sent the run's status. <see cref="Waits"/> follows if it has a new reason to wait.</summary>
    void ReportStatus(Protos.V1.Experiment experiment)
    {
    }

    /// <summary>The connection to the run's server was lost or restored.</summary>
    void ReportConnection(string text) => Waits(text);

    /// <summary>The run is complete.</summary>
    void Ended(RunEnd end, RunProgress progress);

    void IDisposable.Dispose()
    {
    }
}

/// <summary>What is known when a run is complete.</summary>
/// <param name="Directory">The run directory, or null: it is at a server.</param>
/// <param name="FinalHash">SHA-256 of the final parameters, lower-case hexadecimal.</param>
/// <param name="WallSeconds">Seconds from the first round's start to the last commit.</param>
/// <param name="Remark">A sentence on a result that is not to be trusted, or null.</param>
internal sealed record RunEnd(string? Directory, string FinalHash, double WallSeconds, string? Remark = null)
{
    /// <summary>What differential privacy promises; null: nothing, or the run directory is at a server.</summary>
    public ManifestPrivacy? Privacy { get; init; }

    /// <summary>The run's findings, the most serious first.</summary>
    public IReadOnlyList<RunFinding> Findings { get; init; } = [];

    /// <summary>The round of best.safetensors. Null if there is none, or if the run directory is at a server.</summary>
    public ManifestBest? Best { get; init; }
}

/// <summary>What is known when a run starts.</summary>
/// <param name="Name">Name of the experiment.</param>
/// <param name="Algorithm">Name of the algorithm.</param>
/// <param name="Clients">Number of clients or nodes.</param>
/// <param name="Parameters">Number of parameters d.</param>
/// <param name="Rounds">Rounds in all.</param>
/// <param name="DoneRounds">Rounds that an earlier process finished.</param>
/// <param name="Notes">What a person should know of how the data were read, one line each.</param>
internal sealed record PlanView(
    string Name, string Algorithm, int Clients, long Parameters, int Rounds, int DoneRounds, IReadOnlyList<string> Notes)
{
    /// <summary>The notes that the summary will show.</summary>
    public IReadOnlyList<RunFinding> Findings { get; init; } = [];

    /// <summary>Whether there is no server.</summary>
    public bool IsDecentralised { get; init; }

    /// <summary>The measure of the models that will be used, or null if it is unknown.</summary>
    public Measure? Measure { get; init; }

    /// <summary>Whether the global model has a part that only the clients train.</summary>
    public bool HasPersonalPart { get; init; }

    /// <summary>The columns of metrics.csv that are exact only in the last round.</summary>
    public IReadOnlyList<string> EstimatedColumns { get; init; } = [];

    /// <summary>The test accuracy of a constant prediction, or null if it is unknown.</summary>
    public double? ChanceAccuracy { get; init; }

    /// <summary>What to change if the run does not learn, or null.</summary>
    public string? Remedy { get; init; }

    /// <summary>One line, and one for each note.</summary>
    public override string ToString() =>
        $"{Name}: {Algorithm}, {NumberFormat.FormatClients(Clients)}, {Parameters:N0} parameters, "
        + NumberFormat.FormatRounds(Rounds)
        + (DoneRounds > 0 ? $", {DoneRounds} already done" : "")
        + string.Concat(Notes.Select(note => $"\n{note}"));
}
