namespace Starling.Simulation.Tests.Timing.Schedules;

public sealed class ExchangeScheduleTests
{
    // time-and-asynchrony.md, example of two nodes: 20 and 60 ms of work, messages of 51.6 and 31.6 ms.
    private static readonly string _worked = Path.Combine(GoldenCase.Root, "t1-adpsgd-devices", "experiment.yaml");

    [Fact]
    public void OnDevices_AnEventTakesTheWorkAndTheSlowerMessage()
    {
        var events = EventsOf(ExperimentFile.Load(_worked), rounds: 3);

        Assert.Equal([71.6, 91.6, 143.2, 183.2, 214.8, 274.8], events.Select(e => e.Time / 1e6));
        Assert.Equal([(0, 1, 1), (1, 0, 1), (0, 1, 2), (1, 0, 2), (0, 1, 3), (1, 0, 3)], events.Select(e => (e.Node, e.Partner!.Value, e.Step)));
    }

    [Fact]
    public void Durations_AreWholeEvents_AndTheLowerNodeIsFirst()
    {
        var events = EventsOf(Digits.Of("ad_psgd", "data.clients=2", "devices={ kind: durations, seconds: [3, 2] }"), rounds: 3);

        Assert.Equal([(2, 1), (3, 0), (4, 1), (6, 0), (6, 1), (8, 1)], events.Select(e => ((int)(e.Time / 1_000_000_000), e.Node)));
    }

    [Fact]
    public void PoissonClocks_TickOnceASecondInTheMean_ForEveryNodeAndNeighbour()
    {
        var events = EventsOf(Digits.Of("ad_psgd", "algorithm.events_per_round=6000"), rounds: 5);

        Assert.Equal(5000, events[^1].Time / 1e9, 100.0);
        Assert.All(events.CountBy(e => (e.Node, e.Partner)), pair => Assert.Equal(2500, pair.Value, 200.0));
        Assert.Equal(12, events.CountBy(e => (e.Node, e.Partner)).Count());
        Assert.All(events.GroupBy(e => e.Node), steps => Assert.Equal(Enumerable.Range(1, steps.Count()), steps.Select(e => e.Step)));
    }

    [Theory]
    [InlineData("seed=7")]
    [InlineData("devices={ kind: constant, per_sample: 1ms }")]
    public void Events_DoNotDependOnTheRoundsTheyAreIn(string set)
    {
        var (one, many) = (Digits.Of("ad_psgd", set, "algorithm.events_per_round=1"), Digits.Of("ad_psgd", set, "algorithm.events_per_round=10"));
        var schedule = Simulator.Load(many).NewExchanges!();
        var second = schedule.EventsOf(2);

        Assert.Equal(EventsOf(one, rounds: 30), EventsOf(many, rounds: 3));
        Assert.Equal(EventsOf(one, rounds: 10), schedule.EventsOf(1));
        Assert.Equal(second, schedule.EventsOf(2));
    }

    [Fact]
    public void WhereExchangesAreEventsOfTheirOwn_TheGraphSaysHowMany()
    {
        // A ring of 6: 6 steps and √(2·6·2.5) exchanges a second.
        var events = EventsOf(Digits.Of("dadao", "algorithm.events_per_round=11477"), rounds: 1);

        Assert.Equal(1000, events[^1].Time / 1e9, 40.0);
        Assert.Equal(6000, events.Count(e => e is { Partner: null, Step: > 0 }), 250.0);
        Assert.All(events.Where(e => e.Step == 0).CountBy(e => (e.Node, e.Partner)), pair => Assert.Equal(913, pair.Value, 130.0));
    }

    [Theory]
    [InlineData("devices={ kind: constant, per_sample: 1ms }", "devices: dadao is defined with its own Poisson clocks; remove this section")]
    [InlineData("local.schedule={ kind: inverse_sqrt }", "local.schedule: dadao uses a constant learning rate; remove this key.")]
    [InlineData("local.learning_rate_decay=0.9", "local.learning_rate_decay: dadao uses a constant learning rate; remove this key.")]
    public void Dadao_HasItsOwnTimesAndRate(string set, string fault) => Assert.EndsWith(
        fault, Assert.Throws<InputException>(() => Simulator.Load(Digits.Of("dadao", set))).Message);

    private static Exchange[] EventsOf(Experiment experiment, int rounds)
    {
        var schedule = Simulator.Load(experiment).NewExchanges!();
        return [.. Enumerable.Range(1, rounds).SelectMany(schedule.EventsOf)];
    }
}
