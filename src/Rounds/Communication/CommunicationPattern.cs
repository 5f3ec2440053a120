namespace Starling.Rounds.Communication;

/// <summary>Who sends messages to whom. An instance serves one pass over the rounds, by the engine or by a plan. Not thread-safe.</summary>
internal abstract class CommunicationPattern(RunSetup setup)
{
    /// <summary>The clock that times finished rounds. Null if time is not simulated, or if a schedule drives the rounds.</summary>
    public virtual RoundExtension? Clock => null;

    protected RunSetup Setup => setup;

    public static CommunicationPattern Create(RunSetup setup) => setup switch
    {
        { IsGossip: true } => new GossipPattern(setup),
        { Time.TakesAll: false } => new ScheduledPattern(setup),
        { Experiment.UsesCollectives: true } => new CollectivePattern(setup),
        { Problem.Hierarchy: { } hierarchy } => new HierarchyPattern(setup, hierarchy),
        { Secure: { } secure } => new SecurePattern(setup, secure),
        { SelectsByReports: true } => new PollingPattern(setup),
        _ => new ServerPattern(setup),
    };

    /// <summary>Turns the algorithm's messages into the traffic of a real, replayed or predicted round.</summary>
    public virtual RoundOutcome RouteMessages(int round, RoundOutcome outcome) => outcome;

    /// <summary>Returns what the engine would pass to <see cref="RouteMessages"/>, without training. Rounds must ascend.</summary>
    public abstract RoundOutcome PredictRound(int round, DryMessages messages);

    /// <summary>Returns after how many rounds the costs repeat while message lengths stay the same, or null if they do not.</summary>
    public virtual int? FindPeriod(DryRun lengths) => null;

    /// <summary>Returns why the predicted costs are only an estimate, or null if they are exact.</summary>
    public virtual string? ExplainEstimate(DryRun lengths) => null;

    /// <summary>Returns the rows of <c>plan</c> that explain the cost of all rounds.</summary>
    public virtual IEnumerable<(string Name, string Text)> DescribeCost(RoundCost total, PlanFormat format)
    {
        foreach (var ((width, layout, cost), _, clients) in setup.Problem.SubModels?.InUse ?? [])
            yield return ($"width {width}", $"{clients} of the clients, {layout.Dim:N0} parameters, {format.Percent(cost)} of the work");
        if (total.Up.Discarded > 0)
            yield return ("discarded", $"the total includes {format.Bytes(total.Up.Discarded)} of uploads that are late or lost");
    }

    /// <summary>Returns the rows that both <c>plan</c> and <c>time</c> show.</summary>
    public virtual IEnumerable<(string Name, string Text)> DescribeRounds(double? idleShare, PlanFormat format) => [];

    protected (string Name, string Text) DescribeUniformSelection() =>
        ("selection", $"{setup.Experiment.Participation.Kind} selects clients by their losses, so this estimate assumes uniform selection");
}

/// <summary>The number formats of a plan's rows.</summary>
internal sealed record PlanFormat(Func<double, string> Bytes, Func<double, string> Percent);
