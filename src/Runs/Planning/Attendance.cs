namespace Starling.Runs.Planning;

/// <summary>
/// How many participants of a round are new, in step, or coming back. It keeps a number for each client that it has seen since
/// the last round in which all took part, and nothing for the others.
/// </summary>
/// <param name="clients">Number of clients N.</param>
internal sealed class Attendance(int clients)
{
    private readonly Dictionary<int, int> _lastRounds = [];
    private int _lastOfAll;
    private int _lastRound;
    private int _lastCount;

    /// <summary>Counts a round's participants and remembers them.</summary>
    /// <param name="round">Round, 1-based; rounds ascend.</param>
    /// <param name="participants">Its participants; where there are none, the round leaves no trace.</param>
    public Standings Next(int round, int[] participants)
    {
        if (participants.Length == 0)
            return default;
        var standings = participants.Length == clients ? All() : Some(round, participants);
        if (participants.Length == clients)
        {
            _lastRounds.Clear();
            _lastOfAll = round;
        }

        (_lastRound, _lastCount) = (round, participants.Length);
        return standings;
    }

    private Standings All()
    {
        var first = _lastOfAll > 0 ? 0 : clients - _lastRounds.Count;
        return new(first, _lastCount, clients - first - _lastCount);
    }

    private Standings Some(int round, int[] participants)
    {
        var (first, inStep) = (0, 0);
        foreach (var client in participants)
        {
            ref var last = ref CollectionsMarshal.GetValueRefOrAddDefault(_lastRounds, client, out _);
            var before = Math.Max(last, _lastOfAll);
            first += before == 0 ? 1 : 0;
            inStep += before > 0 && before == _lastRound ? 1 : 0;
            last = round;
        }

        return new(first, inStep, participants.Length - first - inStep);
    }
}

/// <summary>Participants of a round by what they have seen.</summary>
/// <param name="First">Those that never took part before.</param>
/// <param name="InStep">Those that took part in the last round that had participants.</param>
/// <param name="Returning">Those that took part before, but not in that round.</param>
internal readonly record struct Standings(int First, int InStep, int Returning);
