namespace Starling.Simulation.Tests.Experiments.Reading;

/// <summary>What the sections of simulated time refuse, with place and remedy.</summary>
public sealed class TimeRulesTests
{
    private const string Devices = "devices={ kind: constant, per_sample: 1ms }";

    [Theory]
    [InlineData("fedavg", "schedule.kind=asynchronous", "schedule.kind: the asynchronous schedule needs the times at which updates arrive; add a devices section, which sets the clients' computation times")]
    [InlineData("fedavg", "schedule={ deadline: 5s }", "schedule.deadline: this setting needs simulated time; add a devices section")]
    [InlineData("fedavg", "network={ kind: constant, up: 1Mbit, down: 1Mbit }", "network: this setting needs simulated time; add a devices section")]
    [InlineData("fedavg", "evaluation.stop_at_seconds=5s", "evaluation.stop_at_seconds: this setting needs a simulated clock; add a devices section")]
    [InlineData("fedasync", "schedule={ kind: buffered, size: 2 }", "fedasync needs updates that are aggregated one at a time")]
    public void WithoutDevices_TimesAreRefused(string algorithm, string set, string fault) => Refuses(fault, algorithm, set);

    [Theory]
    [InlineData("onebit_adam", "schedule.kind=asynchronous", "schedule.kind: onebit_adam needs synchronous rounds, but the asynchronous schedule has none; use rounds")]
    [InlineData("onebit_adam", "schedule.deadline=5s", "schedule.deadline: onebit_adam needs every selected client to finish its round")]
    [InlineData("onebit_adam", "availability={ kind: on-off, on: 1h, off: 1h }", "availability: onebit_adam needs every selected client to finish its round")]
    [InlineData("dfedavg", "schedule.kind=rounds", "schedule: this setting is not supported with dfedavg, which is decentralised; remove it")]
    [InlineData("dfedavg", "network={ kind: constant, up: 1Mbit, down: 1Mbit, server: { up: 1Mbit } }", "network.server: this setting needs an algorithm with a server, but dfedavg is decentralised")]
    [InlineData("fedavg", "schedule={ over_selection: 1.5 }", "schedule.over_selection: this setting needs a fixed number of clients per round; use participation: { kind: uniform }")]
    [InlineData("fedavg", "schedule={ deadline: 1s, tolerate: { slowness: 1, at_most: 1 } }", "schedule.tolerate: cannot be combined with wait_for or deadline")]
    [InlineData("fedavg", "schedule={ kind: buffered, size: 7 }", "schedule.size: 6 clients cannot fill a buffer of 7 updates")]
    [InlineData("fedavg", "schedule={ kind: buffered, size: 4, concurrency: 3, refill: aggregation }", "because only 3 clients train at a time")]
    [InlineData("fedavg", "schedule={ kind: asynchronous, concurrency: 7 }", "schedule.concurrency: 7 is more than the 6 clients")]
    [InlineData("fedavg", "schedule={ deadline: 0s }", "schedule.deadline: 0s is out of range")]
    [InlineData("fedavg", "schedule={ deadline: 5 }", "schedule.deadline: '5' is not allowed; allowed: a duration with a unit, such as 5ms")]
    [InlineData("fedavg", "network={ kind: constant, up: 0Mbit, down: 1Mbit }", "network.up: 0Mbit is out of range")]
    [InlineData("fedavg", "devices={ kind: durations, seconds: [1, 2] }", "devices.seconds: 2 numbers for 6 clients")]
    [InlineData("fedavg", "devices={ kind: profiles, per_sample: 1ms, shares: { phone: 0.5 } }", "devices.shares: the shares sum to 0.5, not 1")]
    [InlineData("fedavg", "devices={ kind: durations, seconds: [1, 1, 1, 1, 1, 1], jitter: 0.1 }", "devices.jitter: devices.kind: durations gives the total time of a dispatch")]
    public void WithDevices_WhatDoesNotFitIsRefused(string algorithm, string set, string fault) => Refuses(fault, algorithm, Devices, set);

    [Fact]
    public void DownlinkCompression_NeedsRounds() => Refuses(
        "compression.down: decoding a compressed difference needs synchronous rounds", "fedavg", Devices, "schedule.kind=asynchronous", "compression.down={ kind: top_k, k: 5 }");

    [Fact]
    public void MoreVersionsThanMemoryHolds_AreRefused() => Refuses(
        "schedule: up to 6 model versions", "fedavg", Devices, "schedule.kind=asynchronous", "model={ kind: mlp, hidden: [4000] }", "max_memory=5MB");

    [Fact]
    public void ResolvedFile_HasTheSectionsAndReadsBack()
    {
        var experiment = Digits.Of(
            "fedavg", "devices={ kind: log-normal, per_sample: 1.5ms, overhead: 2s }", "network={ kind: profiles, shares: { phone: 1 } }",
            "schedule={ kind: rounds, deadline: 90min, tolerate: null }", "availability={ kind: diurnal, on: 8h }", "evaluation.stop_at_seconds=3h");
        var text = ResolvedExperimentWriter.Write(experiment, path => path);

        Assert.Contains("  per_sample: 1500us\n", text);
        Assert.Contains("  deadline: 90min\n", text);
        Assert.Equal(experiment, ExperimentFile.Parse(text, "digits.yaml"));
    }

    private static void Refuses(string fault, string algorithm, params IReadOnlyList<string> sets) =>
        Assert.Contains(fault, Assert.Throws<InputException>(() => ExperimentSetup.Load(Digits.Of(algorithm, sets))).Message);
}
