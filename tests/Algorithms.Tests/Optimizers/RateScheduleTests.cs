using System.Globalization;
using System.Runtime.CompilerServices;

namespace Starling.Algorithms.Tests.Optimizers;

/// <summary>Learning rates as torch.optim.lr_scheduler has them; lr-schedules.csv holds what it gave.</summary>
public sealed class RateScheduleTests
{
    private static readonly ILookup<string, double> _recorded = Read();

    [Theory]
    [InlineData("cosine_T40", "cosine", 0.1, "minimum=0.001 total=40")]
    [InlineData("cosine_warm_restarts_T10_mult1", "sgdr", 0.1, "minimum=0.001 period=10")]
    [InlineData("cosine_warm_restarts_T10_mult2", "sgdr", 0.1, "minimum=0.001 period=10 multiplier=2")]
    [InlineData("cyclic_triangular", "cyclic", 0.1, "minimum=0.01 half_period=10")]
    [InlineData("cyclic_triangular2", "cyclic", 0.1, "minimum=0.01 half_period=10 mode=triangular2")]
    [InlineData("cyclic_exp_range", "cyclic", 0.1, "minimum=0.01 half_period=10 mode=exp_range gamma=0.97")]
    [InlineData("exponential_0.95", "exponential", 0.1, "gamma=0.95")]
    [InlineData("inverse_sqrt", "inverse_sqrt", 0.1, "")]
    [InlineData("linear_decay_40", "linear", 0.1, "total=40")]
    [InlineData("polynomial_p2_40", "polynomial", 0.1, "power=2 total=40")]
    [InlineData("step_10_gamma0.5", "step", 0.1, "step_size=10 gamma=0.5")]
    [InlineData("warmup5_cosine_40", "cosine", 0.1, "warmup=5 total=40")]
    [InlineData("onecycle_cos_40", "one_cycle", 0.5, "total=40")]
    [InlineData("onecycle_linear_40", "one_cycle", 0.5, "total=40 anneal=linear")]
    [InlineData("onecycle_cos_37", "one_cycle", 0.5, "total=37")]
    [InlineData("onecycle_cos_threephase_50", "one_cycle", 0.5, "total=50 pct_start=0.4 three_phase=true")]
    public void Rates_AreThoseRecorded(string name, string kind, double eta, string options)
    {
        var schedule = RateSchedule.Create(Sections.Schedule(kind, Parse(options)), new(eta, 100, HasMomentum: true));

        Assert.All(_recorded[name], (rate, t) => Assert.Equal(rate, schedule.Rate(t), 1e-12 * eta));
        Assert.All(_recorded[name + "__momentum"], (momentum, t) => Assert.Equal(momentum, schedule.Momentum!(t), 1e-12));
    }

    [Fact]
    public void Milestones_AreRoundsFromZero()
    {
        var schedule = RateSchedule.Create(Sections.Schedule("multistep", ("milestones", new ValueList<int>([15, 30]))), new(0.1, 40, false));

        Assert.All(_recorded["multistep_15_30"], (rate, t) => Assert.Equal(rate, schedule.Rate(t), 1e-13));
    }

    [Fact]
    public void InversePower_FallsFromTheFirstRoundOn()
    {
        var schedule = RateSchedule.Create(Sections.Schedule("inverse_power", ("exponent", 2.0), ("timescale", 4.0)), new(0.9, 100, false));

        Assert.Equal((0.9, 0.4, 0.1), (schedule.Rate(0), Math.Round(schedule.Rate(2), 12), Math.Round(schedule.Rate(8), 12)));
    }

    [Theory]
    [InlineData("linear", 0.85, 0.5)]
    [InlineData("sqrt", 0.81, 0.7)]
    [InlineData("cosine", 0.85, 0.5)]
    public void StableDecay_FallsInTheLastRoundsAlone(string shape, double share, double left)
    {
        // Of 100 rounds the last 30 decay, or those after u has passed.
        var schedule = RateSchedule.Create(Sections.Schedule("wsd", ("decay", 30.0), ("shape", shape)), new(1, 100, false));
        var u = ((100 * share) - 70) / 30;

        Assert.Equal((1, 1, 0), (schedule.Rate(0), schedule.Rate(70), Math.Round(schedule.Rate(100), 12)));
        Assert.Equal(shape == "sqrt" ? 1 - Math.Sqrt(u) : left, schedule.Rate((int)(100 * share)), 1e-12);
    }

    [Theory]
    [InlineData("cosine", "warmup=40", "schedule.warmup: 40 warm-up rounds leave none of the 40 rounds")]
    [InlineData("cosine", "minimum=0.2", "schedule.minimum: 0.2 is greater than the learning rate 0.1")]
    [InlineData("one_cycle", "pct_start=0.01", "schedule.pct_start: 0.01 of 40 rounds is at most one round")]
    [InlineData("one_cycle", "cycle_momentum=true", "schedule.cycle_momentum: this optimiser has no momentum")]
    public void WhatDoesNotFitTheRounds_IsRefused(string kind, string options, string message) => Assert.StartsWith(
        message, Assert.Throws<InputException>(() => RateSchedule.Create(Sections.Schedule(kind, Parse(options)), new(0.1, 40, false))).Message);

    private static (string, object?)[] Parse(string options) =>
        [.. options.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(option => option.Split('=')).Select(pair => (pair[0], Value(pair[1])))];

    private static object? Value(string text) => text switch
    {
        "true" => true,
        _ when int.TryParse(text, out var whole) => whole,
        _ when double.TryParse(text, CultureInfo.InvariantCulture, out var number) => number,
        _ => text,
    };

    private static ILookup<string, double> Read([CallerFilePath] string here = "") =>
        File.ReadLines(Path.Combine(Path.GetDirectoryName(here)!, "lr-schedules.csv")).Skip(1).Select(line => line.Split(','))
            .ToLookup(cells => cells[0], cells => double.Parse(cells[2], CultureInfo.InvariantCulture));
}
