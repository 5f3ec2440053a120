namespace Starling.Simulation.Tests.Runs;

/// <summary>A program may change an experiment in any way, and what a file would be refused for is refused.</summary>
public sealed class ProgramExperimentTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void WhatAFileMayNotSay_IsRefusedAllAtOnce_AndNothingIsWritten()
    {
        var experiment = Digits.In(_folder.Path, "fedavg") with { Rounds = -1, Name = "../x" };

        var faults = Assert.Throws<InputException>(() => new Recorder().Run(experiment)).Faults;

        Assert.Equal(2, faults.Count);
        Assert.Contains(faults, fault => fault.StartsWith("experiment: rounds: -1 is out of range", StringComparison.Ordinal));
        Assert.Contains(faults, fault => fault.StartsWith("experiment: name: ", StringComparison.Ordinal));
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Theory]
    [InlineData("")]
    [InlineData("a: b")]
    [InlineData("x\nrounds: 9")]
    [InlineData("x # y")]
    [InlineData("/x")]
    [InlineData("..")]
    public void ANameThatNoFileMayHave_IsRefused(string name)
    {
        var experiment = Digits.In(_folder.Path, "fedavg") with { Name = name };

        Assert.StartsWith("experiment: name: ", Assert.Throws<InputException>(() => new Recorder().Run(experiment)).Faults[0]);
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Theory]
    [InlineData(double.NaN)]
    [InlineData(-0.1)]
    public void ANumberOutOfItsRange_IsRefused(double rate)
    {
        var experiment = Digits.In(_folder.Path, "fedavg");

        Assert.Contains("local.learning_rate: ", Assert.Throws<InputException>(
            () => new Recorder().Run(experiment with { Local = experiment.Local with { LearningRate = rate } })).Message);
    }

    [Fact]
    public void RulesBetweenKeys_HoldToo()
    {
        var experiment = Digits.In(_folder.Path, "fedavg", "local.privacy={ kind: dp_sgd, clip: 1, noise_multiplier: 1, delta: 0.1 }");
        var scaffold = Digits.Of("scaffold").Algorithm;

        var fault = Assert.Throws<InputException>(() => new Recorder().Run(experiment with { Algorithm = scaffold })).Message;

        Assert.StartsWith("experiment: local.privacy: this setting is not supported with scaffold", fault);
    }
}
