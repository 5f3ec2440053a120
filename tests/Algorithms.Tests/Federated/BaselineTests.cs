namespace Starling.Algorithms.Tests.Federated;

/// <summary>FedGAMMA, FedSMOO, FedLESAM, FedWMSAM, FedACG and APFL: a worked example, and what they are built on.</summary>
public sealed class BaselineTests
{
    private const int D = 20;

    private static readonly RuntimeSettings _settings = Hosts.Dense(new() { Steps = 3, BatchSize = 15, LearningRate = 0.02 });
    private static readonly Quadratic[] _clients = Quadratics.Heterogeneous(d: D);
    private static readonly int[][] _turns = [[0, 1], [0], [0, 1], [1]];

    [Theory]
    [InlineData("apfl", "adaptive", true, 0.4150000, 0.1461500, 0.5099975, 1.2698988)]
    [InlineData("fedgamma", "rho", 0.1, 0.4310000, 0.7481100, 0.9521187, 1.0360408)]
    [InlineData("fedsmoo", "rho", 0.1, 0.8568000, 0.7363412, 1.3189463, 2.2829033)]
    [InlineData("fedlesam", "direction", "received", 0.4150000, 0.1651500, 0.5383475, 1.3347903)]
    [InlineData("fedlesam", "direction", "last_round", 0.4150000, 0.1651500, 0.4873475, 1.3098003)]
    [InlineData("fedwmsam", "rho", 0.1, 0.0481500, 0.0760816, 0.1451520, 0.2996131)]
    [InlineData("fedacg", "mu", 0.002, 0.4149500, 0.4318379, 0.7049931, 1.4791520)]
    public void TwoParabolas_GiveTheWorkedExample(string name, string option, object value, params double[] models) =>
        Parabolas(name, (option, value)).Rounds(4, round => _turns[round - 1], run => Assert.Equal(models[run.Round - 1], run.X[0], 1e-6));

    [Fact]
    public void Apfl_LearnsAMixtureForEachClient()
    {
        var run = Parabolas("apfl", ("adaptive", true)).Rounds(4, round => _turns[round - 1]);

        Near.Equal([[-0.186682f], [1.151200f]], [run.ClientVector(0), run.ClientVector(1)], 1e-6);
    }

    [Fact]
    public void FedWmSam_OfOneParameter_HasNoSlip() =>
        Near.Equal([Parabolas("fedwmsam", ("direction", "vector")).Full(4).X], [Parabolas("fedwmsam", ("direction", "released")).Full(4).X], 1e-7);

    [Theory]
    [InlineData("fedgamma", "rho", "scaffold")]
    [InlineData("fedsmoo", "rho", "feddyn")]
    public void AtZero_ItIsWhatItIsBuiltOn(string name, string option, string other) => Assert.Equal(Model(other), Model(name, (option, 0.0)));

    [Fact]
    public void FedAcg_WithoutMomentum_IsFedProx() =>
        Near.Equal([Model("fedprox", ("mu", 0.5))], [Model("fedacg", ("mu", 0.5), ("momentum", 0.0))]);

    [Fact]
    public void Apfl_HasTheCommonModelOfFedAvg() => Assert.Equal(Model("fedavg"), Model("apfl", ("adaptive", true)));

    [Theory]
    [InlineData("plain", "fedavg", 4)]
    [InlineData("scaffold", "scaffold", 8)]
    [InlineData("dynamic", "feddyn", 4)]
    public void FedLesam_BeginsAsItsVariant_AndHasOneDirectionWhereEverybodyTakesPart(string variant, string other, int bytes)
    {
        var (received, last) = (Run("fedlesam", ("variant", variant)), Run("fedlesam", ("variant", variant), ("direction", "last_round")));

        Near.Equal([Run(other).Full(1).X, Model(other)], [received.Full(1).X, Model("fedlesam", ("variant", variant), ("rho", 0.0))]);
        Assert.Equal(received.Full(5).X, last.Full(6).X);
        Assert.Equal([(bytes * D, bytes * D), (bytes * D, (bytes + 4) * D)], [received.Bytes[0], last.Bytes[0]]);
    }

    [Theory]
    [InlineData("fedgamma", 8 * D, 8 * D)]
    [InlineData("fedsmoo", 8 * D, 8 * D)]
    [InlineData("fedwmsam", (4 * D) + 8, (12 * D) + 8)]
    [InlineData("fedacg", 4 * D, 4 * D)]
    [InlineData("apfl", 4 * D, 4 * D)]
    public void Messages_AreAsLongAsTheEntrySays(string name, int up, int down) => Assert.Equal((up, down), Run(name).Full(2).Bytes[0]);

    [Fact]
    public void WhatWouldBeWithoutEffectOrWrong_IsRefused()
    {
        Assert.StartsWith("algorithm.alpha:", Assert.Throws<InputException>(() => Run("fedlesam", ("alpha", 0.5))).Message);
        Assert.StartsWith("algorithm.name:", Assert.Throws<InputException>(() => ILayers.From(_clients[0])).Message);
        Assert.Throws<CodecException>(
            () => new FedWmSam(0.1, 0.1, false).Contribute(new(0, 1, 1, 1, new(double.NaN, Packet.Dense(Vector.Of(1)))), null!));
    }

    // f_i = a_i/2 (w − b_i)² with a = 1, 3 and b = −1, 2.
    private static FederatedRun Parabolas(string name, (string, object?) option) =>
        new(name, Hosts.Dense(Hosts.Steps(2, 0.1)), [Quadratic.Diagonal([1], [-1]), Quadratic.Diagonal([3], [2])], option);

    private static FederatedRun Run(string name, params (string, object?)[] options) => new(name, _settings, _clients, options);

    private static float[] Model(string name, params (string, object?)[] options) =>
        Run(name, options).Rounds(10, new UniformParticipation(new RandomKey(3), 8, 5).Participants).X;
}
