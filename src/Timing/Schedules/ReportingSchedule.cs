using System.Runtime.InteropServices;

namespace Starling.Timing.Schedules;

/// <summary>
/// Rounds whose clients report a number for client selection. Either candidates are polled before the round, and its participants then
/// already hold the model, or each participant appends its report to its update.
/// </summary>
/// <param name="rounds">Rounds that wait for all participants. Their clock stands still during polling.</param>
/// <param name="times">The clients' computation and transfer times.</param>
/// <param name="selection">The selection, which polls its candidates if it is an <see cref="ILossParticipation"/>.</param>
internal sealed class ReportingSchedule(ISchedule rounds, ClientTimes times, GuidedParticipation selection) : ISchedule
{
    private readonly ClientTime[] _polls = new ClientTime[selection is ILossParticipation ? times.Clients : 0];
    private long _polled;
    private int _version;

    public long? Now => rounds.Now + _polled;

    public IReadOnlyList<ClientTime>? Totals => selection is ILossParticipation ? [.. rounds.Totals!.Zip(_polls, Add)] : rounds.Totals;

    public Aggregation? Next(IScheduledWork work) => Nanoseconds.Guard(
        () => selection is ILossParticipation polling ? AfterPolling(polling, work) : rounds.Next(new Reported(work, selection)));

    public void Save(BinaryWriter to)
    {
        rounds.Save(to);
        to.Write(_version);
        to.Write(_polled);
        to.Write(MemoryMarshal.AsBytes(_polls.AsSpan()));
    }

    public void Load(BinaryReader from, IScheduledWork work)
    {
        rounds.Load(from, work);
        (_version, _polled) = (from.ReadInt32(), from.ReadInt64());
        from.BaseStream.ReadExactly(MemoryMarshal.AsBytes(_polls.AsSpan()));
    }

    private static ClientTime Add(ClientTime total, ClientTime poll) =>
        total with { Down = total.Down + poll.Down, Work = total.Work + poll.Work, Up = total.Up + poll.Up };

    private Aggregation AfterPolling(ILossParticipation polling, IScheduledWork work)
    {
        var start = Now!.Value;
        var candidates = polling.Candidates(_version + 1) ?? [.. Enumerable.Range(0, times.Clients)];
        var (slowest, busy) = (0L, 0.0);
        foreach (var client in candidates)
        {
            var (down, up) = times.OfMessages(client, work.Send(client, _version), GuidedParticipation.ReportBytes);
            var losses = times.OfLosses(client, selection.Population.Samples(client));
            _polls[client] = Add(_polls[client], new(down, losses, up, Late: 0, Lost: 0));
            (slowest, busy) = (Math.Max(slowest, down + losses + up), busy + down + losses + up);
        }

        (_polled, _version) = (_polled + slowest, _version + 1);
        var training = rounds.Next(new Reported(work, selection))!;
        busy += training.Updates.Sum(update => (double)(update.Arrived - update.Dispatched));
        return training with
        {
            Time = Now,
            IdleShare = 1 - (busy / candidates.Length / (Now!.Value - start)),
            Updates = Array.ConvertAll(training.Updates, update => update with
            {
                Dispatched = update.Dispatched + _polled,
                Received = update.Received + _polled,
                Trained = update.Trained + _polled,
                Arrived = update.Arrived + _polled,
            }),
        };
    }

    private sealed class Reported(IScheduledWork work, GuidedParticipation selection) : IScheduledWork
    {
        public void Open(int version, int[] clients) => work.Open(version, clients);

        public long Send(int client, int version) => selection is ILossParticipation ? 0 : work.Send(client, version);

        public void Restore(int client, int version) => work.Restore(client, version);

        public void Begin(int client, int version, long end) => work.Begin(client, version, end);

        public long? Length(int client, int version) =>
            work.Length(client, version) + (selection is ILossParticipation ? 0 : GuidedParticipation.ReportBytes);

        public void Abandon(int client, int version) => work.Abandon(client, version);
    }
}
