namespace Starling.Runs.Planning;

/// <summary>Sums the costs of the rounds that an experiment's communication pattern predicts.</summary>
internal sealed class Traffic
{
    private readonly RunSetup _setup;
    private readonly CommunicationPattern _pattern;
    private readonly DryMessages _messages;
    private readonly int? _period;
    private readonly int _roundsRun;
    private long _updates;

    /// <param name="roundsRun">The number of rounds before the time limit, over which the participants are averaged.</param>
    public Traffic(RunSetup setup, DryRun dry, int roundsRun)
    {
        _setup = setup;
        _roundsRun = roundsRun;
        _pattern = CommunicationPattern.Create(setup);
        _period = _pattern.FindPeriod(dry);
        _messages = new(dry with { IgnoresEmptyRounds = _period is not null }, setup.Clients);
        for (var rest = dry.Rounds.ToArray(); rest.Length > 0;)
        {
            var range = rest.TakeWhile(next => dry.IsCyclic || HaveSameLengths(next.InStep, rest[0].InStep)).ToArray();
            rest = rest[range.Length..];
            AddRange(range, rest.FirstOrDefault()?.Round - 1 ?? setup.Experiment.Rounds);
        }
    }

    /// <summary>One entry for each range of rounds in which a client that misses no round has the same messages.</summary>
    public List<TrafficPlan> Plans { get; } = [];

    public RoundCost Total { get; private set; }

    public double MeanParticipants => (double)_updates / _roundsRun;

    public bool VariesByRound { get; private set; }

    public bool VariesByClient => _messages.Lengths.OfClient is not null;

    /// <inheritdoc cref="CommunicationPattern.ExplainEstimate"/>
    public string? Uncertainty => _pattern.ExplainEstimate(_messages.Lengths);

    public LatePlan? Late => _messages.Late is { } late ? new(late.First, late.Returning) : null;

    private bool HaveSameLengths(Messages a, Messages b) => a.Up == b.Up && (a.Down == b.Down || _setup.Experiment.UsesCollectives);

    private void AddRange(DryRound[] range, int lastRound)
    {
        var sum = RoundCost.Zero;
        var rounds = 0;
        foreach (var cost in PredictCosts(range[0].Round, lastRound))
        {
            VariesByRound |= rounds * (cost.Up + cost.Down).Total != (sum.Up + sum.Down).Total;
            sum += cost;
            rounds++;
        }

        var up = sum.Up.Used / rounds;
        var down = sum.Down.Total / rounds;
        var each = range.Select(dry => dry.InStep);
        if (_setup.Experiment.UsesCollectives)
            each = [new((long)up / _setup.Clients, (long)down / _setup.Clients)];
        else if (_messages.Lengths.OfClient is { } ofClient)
            each = Enumerable.Range(0, _setup.Clients).Select(ofClient);
        Plans.Add(new(range[0].Round, (long)each.Average(one => one.Up), (long)each.Average(one => one.Down), up, down));
        Total += sum;
    }

    // Costs that repeat are predicted for one period only, because a round may have a million participants.
    private IEnumerable<RoundCost> PredictCosts(int firstRound, int lastRound)
    {
        var known = new Dictionary<(Messages Lengths, int? Phase), (RoundCost Cost, int Participants)>();
        foreach (var round in Enumerable.Range(firstRound, lastRound - firstRound + 1))
        {
            var key = (_messages.Lengths.At(round).InStep, round % _period);
            if (_period is null || !known.TryGetValue(key, out var predicted))
            {
                var outcome = _pattern.RouteMessages(round, _pattern.PredictRound(round, _messages));
                known[key] = predicted = (outcome.Cost, outcome.Participants.Length);
            }

            _updates += round <= _roundsRun ? predicted.Participants : 0;
            yield return predicted.Cost;
        }
    }
}
