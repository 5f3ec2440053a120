namespace Starling.Runs.Planning;

/// <summary>Sums the costs of the rounds that an experiment's communication pattern predicts.</summary>
internal sealed class Traffic
{
    private readonly RunSetup _setup;
    private readonly CommunicationPattern _pattern;
    private readonly DryMessages _messages;
    private readonly int? _period;
    private readonly int _roundsRun;
    private readonly int _horizon;
    private readonly CancellationToken _cancellation;
    private long _updates;
    private int _countedRounds;
    private bool _isExtrapolated;

    /// <param name="roundsRun">The number of rounds before the time limit, over which the participants are averaged.</param>
    public Traffic(RunSetup setup, DryRun dry, int roundsRun, PlanHorizon horizon, CancellationToken cancellation)
    {
        _setup = setup;
        _roundsRun = roundsRun;
        _horizon = horizon.Rounds;
        _cancellation = cancellation;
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

    public double MeanParticipants => (double)_updates / _countedRounds;

    public bool VariesByRound { get; private set; }

    public bool VariesByClient => _messages.Lengths.OfClient is not null;

    /// <inheritdoc cref="CommunicationPattern.ExplainEstimate"/>
    public string? Uncertainty => _pattern.ExplainEstimate(_messages.Lengths)
        ?? (_isExtrapolated ? $"extrapolated from the first {_horizon:N0} rounds" : null);

    public LatePlan? Late => _messages.Late is { } late ? new(late.First, late.Returning) : null;

    private bool HaveSameLengths(Messages a, Messages b) => a.Up == b.Up && (a.Down == b.Down || _setup.Experiment.UsesCollectives);

    private void AddRange(DryRound[] range, int lastRound)
    {
        var rounds = lastRound - range[0].Round + 1;
        var sum = SumCosts(range[0].Round, lastRound);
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

    // The rounds beyond the horizon repeat the last period if there is one, and otherwise cost as much as the average round.
    private RoundCost SumCosts(int firstRound, int lastRound)
    {
        var period = _period <= _horizon - firstRound && !_messages.Lengths.IsCyclic ? _period : null;
        var skipped = Math.Max(0, lastRound - _horizon);
        skipped -= skipped % (period ?? 1);
        RoundCost[] costs = [.. PredictCosts(firstRound, lastRound - skipped)];
        VariesByRound |= costs.DistinctBy(cost => (cost.Up + cost.Down).Total).Skip(1).Any();
        if (skipped == 0)
            return Sum(costs);
        _isExtrapolated = period is null;
        var repeated = costs[^(period ?? costs.Length)..];
        return Sum(costs) + (Sum(repeated) * ((double)skipped / repeated.Length));

        static RoundCost Sum(RoundCost[] some) => some.Aggregate(RoundCost.Zero, (sum, cost) => sum + cost);
    }

    // Costs that repeat are predicted for one period only, because a round may have a million participants.
    private IEnumerable<RoundCost> PredictCosts(int firstRound, int lastRound)
    {
        var known = new Dictionary<(Messages Lengths, int? Phase), (RoundCost Cost, int Participants)>();
        foreach (var round in Enumerable.Range(firstRound, lastRound - firstRound + 1))
        {
            _cancellation.ThrowIfCancellationRequested();
            var key = (_messages.Lengths.At(round).InStep, round % _period);
            if (_period is null || !known.TryGetValue(key, out var predicted))
            {
                var outcome = _pattern.RouteMessages(round, _pattern.PredictRound(round, _messages));
                known[key] = predicted = (outcome.Cost, outcome.Participants.Length);
            }

            if (round <= _roundsRun)
            {
                _updates += predicted.Participants;
                _countedRounds++;
            }

            yield return predicted.Cost;
        }
    }
}
