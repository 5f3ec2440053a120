namespace Starling.Algorithms.Tests.Optimizers;

public sealed class OptimizerTests
{
    private const int D = 20;

    private static readonly Quadratic[] _clients = Quadratics.Heterogeneous();
    private static readonly ParameterLayout _model = new ParameterLayout().Add("0.weight", 4, 4).Add("0.bias", 4);

    public static TheoryData<string> Kinds => [.. OptimizerRules.Kinds.Select(kind => kind.Name)];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void WithoutAGradient_NothingMoves(string kind)
    {
        var optimizer = new Optimizer(Sections.Optimizer(kind, ("weight_decay", 0.0)), _model);
        var x = Vector.Of([.. Enumerable.Range(0, D).Select(i => (float)(i - 7))]);
        var (before, state) = (x.ToArray(), optimizer.Start(x));
        for (var step = 0; step < 5; step++)
            optimizer.Step(x, Vector.Zeros(D), state, 0.1, null);

        Assert.Equal(before, x.ToArray());
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void EveryRule_GoesDownhill(string kind)
    {
        var eta = kind is "sgd" or "dog" or "prodigy" ? 1 : 0.02;
        (string, object?)[] start = kind switch
        {
            "dog" => [("relative_start", 0.01)],
            "prodigy" => [("d0", 0.01)],
            _ => [],
        };
        var run = Server(kind, eta, start).Full(150);
        var optimum = Quadratics.Optimum(_clients);

        Assert.True(Quadratics.Distance(run.X, optimum) < Quadratics.Distance(new float[D], optimum) / 2);
    }

    [Fact]
    public void Sgd_OnTheServer_IsFedAvg()
    {
        var settings = Hosts.Dense(Hosts.Steps(3, 0.02));
        var avg = new FederatedRun("fedavg", settings, _clients, ("weighting", "uniform")).Full(10);

        Near.Equal([avg.X], [Server("sgd", 1).Full(10).X], 1e-6);
    }

    [Fact]
    public void Lookahead_AfterEveryStep_IsASmallerServerLearningRate()
    {
        var lookahead = new OptionValues(("steps", 1), ("alpha", 0.3));
        var avg = new FederatedRun("fedavg", Hosts.Dense(Hosts.Steps(3, 0.02)), _clients, ("weighting", "uniform"), ("server_learning_rate", 0.3));

        Near.Equal([avg.Full(10).X], [Server("sgd", 1, ("lookahead", lookahead)).Full(10).X], 1e-6);
    }

    [Theory]
    [InlineData("sgd", 0.0)]
    [InlineData("momentum", 0.9)]
    public void OnClients_SgdAndMomentum_AreThoseOfTheSolver(string kind, double momentum)
    {
        var plain = new LocalOptions { Steps = 4, BatchSize = 8, LearningRate = 0.01, Momentum = momentum };
        var own = new LocalOptions { Steps = 4, BatchSize = 8, LearningRate = 0.01, Optimizer = Sections.Optimizer(kind) };

        Near.Equal([Clients(plain).Full(10).X], [Clients(own).Full(10).X], 1e-6);
    }

    [Fact]
    public void WhatClientsKeep_IsTheirOwn_AndOnlyWhereAsked()
    {
        var fresh = new LocalOptions { Steps = 4, LearningRate = 0.01, Optimizer = Sections.Optimizer("adam") };
        var kept = fresh with { Optimizer = new([.. fresh.Optimizer!, ("keep_state", true)]) };

        var (forgets, keeps) = (Clients(fresh).Full(3), Clients(kept).Full(3));

        Assert.Empty(forgets.ClientState(0));
        Assert.InRange(keeps.ClientState(0).Length, 8 * D, (8 * D) + 64);
        Assert.NotEqual(forgets.X, keeps.X);
    }

    [Fact]
    public void Lion_DoesNotSeeHowLongGradientsAre()
    {
        var (x, y, optimizer) = (Vector.Zeros(D), Vector.Zeros(D), new Optimizer(Sections.Optimizer("lion"), _model));
        var (one, other) = (optimizer.Start(x), optimizer.Start(y));
        for (var step = 1; step < 9; step++)
        {
            var g = Vector.Of([.. Enumerable.Range(0, D).Select(i => MathF.Sin(i * step))]);
            optimizer.Step(x, g, one, 0.1, null);
            optimizer.Step(y, 8 * g, other, 0.1, null);
        }

        Assert.Equal(x.ToArray(), y.ToArray());
    }

    [Fact]
    public void WhatExcludesEachOther_IsRefused()
    {
        Assert.Contains("sgd does not support this option", Refusal("sgd", ("cautious", true)));
        Assert.Contains("lion does not support this option", Refusal("lion", ("grams", true)));
        Assert.Contains("grams and cautious cannot be combined", Refusal("adam", ("grams", true), ("cautious", true)));
    }

    private static string Refusal(string kind, params (string, object?)[] options) =>
        Assert.Throws<InputException>(() => new Optimizer(Sections.Optimizer(kind, options), _model)).Message;

    private static FederatedRun Server(string kind, double rate, params (string, object?)[] options) => new(
        "fedopt", Hosts.Dense(Hosts.Steps(3, 0.02)), _clients,
        ("server_learning_rate", rate), ("optimizer", Sections.Optimizer(kind, options)));

    private static FederatedRun Clients(LocalOptions local) => new("fedavg", Hosts.Dense(local), _clients);
}
