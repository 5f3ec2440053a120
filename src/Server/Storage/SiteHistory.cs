namespace Starling.Server.Storage;

/// <summary>The latest events of each client in a sequence of committed rounds. Not thread-safe.</summary>
internal sealed class SiteHistory
{
    private readonly Dictionary<int, SiteEvents> _events = [];

    /// <summary>The last round that was added, or 0.</summary>
    public int Round { get; private set; }

    public SiteEvents Find(int client) => _events.GetValueOrDefault(client);

    public void Add(Commit commit)
    {
        Round = commit.Record.Round;
        foreach (var (index, client) in commit.Participants.Index())
            _events[client] = Find(client) with { LastRound = Round, StateRound = (commit.Updates?[index].Version + 1) ?? Round };
        foreach (var result in commit.Evaluations ?? [])
        {
            _events[result.Client] = result.Failure is { } failure
                ? Find(result.Client) with { Error = new(Round, $"No evaluation. {failure}") }
                : Find(result.Client) with { Evaluation = result, EvaluatedRound = Round };
        }

        foreach (var (client, reason) in commit.Dropped)
            _events[client] = Find(client) with { Error = new(Round, reason) };
    }
}

/// <summary>The latest events of one client.</summary>
/// <param name="LastRound">The last round that aggregated its update, or null.</param>
/// <param name="StateRound">The round in which it computed that update, or 0.</param>
/// <param name="Evaluation">Its last valid evaluation, or null.</param>
internal readonly record struct SiteEvents(int? LastRound, int StateRound, SiteError? Error, SiteResult? Evaluation, int? EvaluatedRound);
