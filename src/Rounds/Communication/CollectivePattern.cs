namespace Starling.Rounds.Communication;

/// <summary>Clients aggregate among themselves, by <c>network.all_reduce</c> or by the algorithm's own exchange.</summary>
internal sealed class CollectivePattern(RunSetup setup) : ServerPattern(setup)
{
    private readonly AllReduce _steps = setup.Time?.AllReduce ?? AllReduce.From("own", setup.Problem.Exchange!.Steps);
    private RoundOutcome? _previous;

    public override RoundOutcome RouteMessages(int round, RoundOutcome outcome)
    {
        // Counting takes O(N²) time, so it is repeated only if the lengths or the steps change.
        if (_previous?.BytesUp.SequenceEqual(outcome.BytesUp) != true || round - 1 == _steps.Successor?.AfterRounds)
            _previous = outcome with { Exchanged = _steps.At(round).CountBytes(outcome.BytesUp) };
        return outcome with { Exchanged = _previous.Exchanged };
    }

    public override int? FindPeriod(DryRun lengths) => _steps.Successor is null ? base.FindPeriod(lengths) : null;

    public override IEnumerable<(string Name, string Text)> DescribeRounds(double? idleShare, PlanFormat format)
    {
        if (Setup.Time?.AllReduce is not { } steps)
            yield break;
        var clients = Setup.Clients;
        var lengths = DryRun.Measure(Setup, rounds: steps.Successor is var (last, _) && last < int.MaxValue ? last + 1 : 1);
        var bytes = steps.BytesOfAll(lengths.At(1).InStep.Up, clients) / clients;
        var computing = idleShare is { } idle ? $"; clients compute {format.Percent(1 - idle)} of the time" : "";
        yield return ("all-reduce", $"{steps.Word}, {steps.Steps} steps and {format.Bytes(bytes)} per client and round{computing}");
        if (steps.Successor is var (after, later) && after < Setup.Experiment.Rounds)
        {
            bytes = later.BytesOfAll(lengths.At(after + 1).InStep.Up, clients) / clients;
            yield return ($"after round {after}", $"{later.Word}, {later.Steps} steps and {format.Bytes(bytes)} per client and round");
        }

        var plain = 8L * (Setup.Problem.Layout.Dim / (DryRun.CycleOf(Setup.Experiment) ?? 1)) * (clients - 1) / clients;
        if (Setup.Experiment.Compression.Up.Kind != "none" && bytes >= plain)
        {
            yield return ("note", $"compression.up: it saves nothing with {clients} clients, who forward each other's updates; "
                + $"without it, each sends {format.Bytes(plain)}");
        }
    }
}
