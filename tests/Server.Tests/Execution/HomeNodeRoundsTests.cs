using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Execution;

/// <summary>Simulated nodes in batches. Node grains mix every inbox separately, so they also check the shared averages.</summary>
[Slow]
public sealed class HomeNodeRoundsTests : IDisposable
{
    private static readonly string _complete = Digits.Of("dfedsam", rounds: 5).Replace("kind: ring", "kind: complete");

    private static readonly string[] _experiments =
    [
        _complete.Replace("{ name: dfedsam", "{ gossip_steps: 3, name: dfedsam"),
        _complete + "participation: { kind: uniform, count: 4 }",
        _complete + "aggregation: { kind: median }",
        _complete.Replace("[16]", "[1000]") + "max_memory: 1MB",
        Digits.Of("gradient_tracking", rounds: 5).Replace("kind: ring", "kind: complete"),
        Digits.Of("dfedsam", rounds: 5, "evaluation: { per_node: true }").Replace("kind: ring", "kind: ring, placement: random")
            .Replace("rate: 0.05", "rate: 0.05, optimizer: { kind: momentum, keep_state: true }"),
    ];

    private readonly TempFolder _folder = new();
    private readonly CallLog _log = new();

    private bool HasNodeGrains => _log.Calls.Any(call => call.Grain is INodeGrain);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task BatchesAndGrains_HaveTheRecordsOfOneProcess(bool usesGrains)
    {
        await using var silo = await TestSilo.Start(_folder["one"], builder => Configure(builder, usesGrains));

        foreach (var yaml in _experiments)
            await AssertSameAsInProcess(silo, yaml);

        Assert.Equal(usesGrains, HasNodeGrains);
    }

    [Fact]
    public async Task OnTwoSilos_TheFirstRoundsStayAtHome_AndHeavyOnesThenBecomeGrains()
    {
        await using var one = await TestSilo.Start(_folder["one"], builder => Configure(builder, usesGrains: false));
        await using var other = await one.StartAnother(_folder["other"], builder => Configure(builder, usesGrains: false));
        await one.Meet(other);

        // A round has 0.5 GFLOP for each node, which no processor computes in the 2 ms that its grain costs.
        await AssertSameAsInProcess(one, _experiments[^1].Replace("[16]", "[512]").Replace("steps: 3, batch_size: 16", "steps: 5, batch_size: full"));

        Assert.Equal([4, 5], _log.Calls.Select(call => call.Order?.At.Round).OfType<int>().Distinct().Order());
    }

    [Fact]
    public async Task OnTwoSilos_LightRoundsStayAtHome()
    {
        await using var one = await TestSilo.Start(_folder["one"], builder => Configure(builder, usesGrains: false));
        await using var other = await one.StartAnother(_folder["other"], builder => Configure(builder, usesGrains: false));
        await one.Meet(other);

        // The grains of these nodes would cost 0.6 s in a round, which is a hundred times their work.
        var light = _complete.Replace("clients: 6, partition: { kind: dirichlet, alpha: 0.5 }", "clients: 200").Replace("steps: 3", "steps: 1");
        await AssertSameAsInProcess(one, light.Replace("[16]", "[2]"));

        Assert.False(HasNodeGrains);
    }

    [Fact]
    public async Task ADivergence_NamesTheNodeAndRoundOfOneProcess()
    {
        var yaml = _complete.Replace("rate: 0.05", "rate: 1e30");
        await using var silo = await TestSilo.Start(_folder["one"]);

        var status = await silo.End(await silo.Begin(yaml));

        Assert.Equal(Assert.Throws<DivergedException>(() => Digits.InProcess(yaml)).Message, status.Message);
    }

    [Fact]
    public async Task AnEndlessRound_EndsWhenItIsCancelled()
    {
        await using var silo = await TestSilo.Start(_folder["one"]);
        var id = await silo.Begin(_complete.Replace("steps: 3", "steps: 1000000000"));
        await Wait.Until(() => silo.Resources.Trainers.IsTraining(id), "it trains");

        Assert.True(await silo.Grains.GetGrain<IExperimentGrain>(id).Cancel());

        await Wait.Until(() => !silo.Resources.Trainers.IsTraining(id), "its threads are free");
        Assert.False(silo.Resources.Trainers.HasStuckThread);
    }

    private static async Task AssertSameAsInProcess(TestSilo silo, string yaml)
    {
        var expected = Digits.InProcess(yaml);

        var id = await silo.Begin(yaml);

        Assert.Equal(expected.FinalHash, (await silo.End(id)).FinalHash);
        Assert.Equal(expected.Records.Select(Summarise), expected.Records.Select(one => Summarise(silo.Store.RequireCommit(id, one.Round).Record)));

        static object Summarise(RoundRecord record) => record with { WallSeconds = 0, EvaluationSeconds = 0, Extra = null };
    }

    private void Configure(ISiloBuilder silo, bool usesGrains) =>
        silo.Services.AddSingleton<IIncomingGrainCallFilter>(_log).AddSingleton(new ExecutionOptions(usesGrains));
}
