namespace Starling.Rounds.Selection;

/// <summary>
/// Rounds in which Oort selects among the available clients, and some updates may not arrive. The selection is saved with the schedule.
/// </summary>
internal sealed class OortSchedule : ISchedule, IParticipation
{
    private readonly UtilitySelection _selection;
    private readonly IModels _models;
    private readonly ISchedule _rounds;
    private int[] _selected = [];

    public OortSchedule(TimeSetup time, UtilitySelection selection, IModels models)
    {
        _selection = selection;
        _models = models;
        _rounds = time.NewSchedule(this);
    }

    public long? Now => _rounds.Now;

    public IReadOnlyList<ClientTime>? Totals => _rounds.Totals;

    /// <summary>The clients that were selected in each round so far, whether or not their updates arrived.</summary>
    public IReadOnlyList<int[]> Dispatched => _selection.Rounds;

    public Aggregation? Next(IScheduledWork work)
    {
        // On a server, the schedule may have to wait for the length of an update.
        if (_rounds.Next(work) is not { } aggregation)
            return null;
        _selection.ReportArrivals(_selected, [.. aggregation.Updates.Select(update => update.Client)]);
        return aggregation;
    }

    public void Save(BinaryWriter to)
    {
        _rounds.Save(to);
        _selection.Save(to);
    }

    public void Load(BinaryReader from, IScheduledWork work)
    {
        _rounds.Load(from, work);
        _selection.Load(from);
    }

    int[] IParticipation.Participants(int round) => Dispatched[round - 1];

    int[] IParticipation.Participants(int round, int[] present, double overSelection) =>
        _selected = _selection.SelectAmong(round, _models, present, overSelection);

    double IParticipation.Probability(int client) => double.NaN;
}
