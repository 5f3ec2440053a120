using System.Collections.Concurrent;
using System.Text.Json;

namespace Starling.Python.Algorithms;

/// <summary>The names of the tensors that travel in one round, in the order of the algorithm's arguments.</summary>
/// <param name="Each">Those of <paramref name="Up"/> that the server gets individually.</param>
internal sealed record RoundNames(string[] Down, string[] Up, string[] Each)
{
    public string[] Averaged { get; } = [.. Up.Except(Each)];

    public string[] All { get; } = [.. Down.Union(Up)];
}

/// <summary>What a Python algorithm sends in each round. Every party asks its <c>sends</c> itself. Thread-safe.</summary>
internal sealed class SentNames
{
    private const int MaxRoundsPerCall = 256;

    private readonly PythonRule _rule;
    private readonly RuntimeSettings _settings;
    private readonly RoundNames _all;
    private readonly ConcurrentDictionary<int, RoundNames> _byRound = [];

    /// <exception cref="InputException"><c>sends</c> failed for one of the first rounds, or its result is invalid.</exception>
    public SentNames(PythonRule rule, RuntimeSettings settings)
    {
        _rule = rule;
        _settings = settings;
        _all = new(rule.Signature.Down, rule.Signature.Up, rule.Signature.Each);
        if (rule.Signature.HasSends)
            FetchRounds(first: 1, call => rule.CallInSetup(process => process.Ask(call)));
    }

    /// <summary>Returns the names of a round, 1-based.</summary>
    public RoundNames Find(int round)
    {
        if (!_rule.Signature.HasSends)
            return _all;
        if (!_byRound.ContainsKey(round))
            FetchRounds(round, _rule.Ask);
        return _byRound[round];
    }

    private void FetchRounds(int first, Func<WorkerCall, JsonElement> ask)
    {
        var rounds = Enumerable.Range(first, Math.Clamp(_settings.Problem.Rounds - first + 1, 1, MaxRoundsPerCall));
        var seeds = rounds.Select(round => PythonComponent.DrawSeed(new(_settings.Seed, round), Purpose.Coin));
        var answer = ask(WorkerCall.ListSent(first, seeds, _all.Down, _all.Up)).Deserialize<string[][]>()!;
        foreach (var (round, sent) in rounds.Zip(answer))
            _byRound[round] = new([.. _all.Down.Intersect(sent)], [.. _all.Up.Intersect(sent)], [.. _all.Each.Intersect(sent)]);
    }
}
