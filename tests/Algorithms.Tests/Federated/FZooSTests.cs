namespace Starling.Algorithms.Tests.Federated;

public sealed class FZooSTests
{
    private const int Dim = 6;

    private static readonly Quadratic[] _clients = Quadratics.Heterogeneous(clients: 3, d: Dim);

    [Fact]
    public void GradientThroughManyValues_IsNearlyThatOfTheLoss()
    {
        var (f, random) = (_clients[0], new RandomKey(3).Stream(Purpose.Queries));
        using var asked = new GaussianProcess(new(Length: 5, Noise: 1e-6, Most: 255), [], []);
        for (var i = 0; i < 100; i++)
        {
            float[] point = [.. Enumerable.Range(0, Dim).Select(_ => (float)random.NextNormal())];
            asked.Add(Vector.Of(point), f.Loss(Vector.Of(point), Batch.Full(f.SampleCount)));
        }

        var gradient = Vector.Zeros(Dim);
        f.Gradient(Vector.Zeros(Dim), Batch.Full(f.SampleCount), gradient);
        var estimate = Vector.Of([.. asked.Gradient(new float[Dim]).Select(value => (float)value)]);

        Assert.InRange(estimate.Dot(gradient) / estimate.Norm() / gradient.Norm(), 0.999, 1.001);
    }

    [Theory]
    [InlineData(0, 4)]
    [InlineData(5, 24)]
    public void ARound_AsksForAsManyLossesAsItSays(int extra, int losses)
    {
        var f = new Counted(_clients[0]);

        Run([f], ("extra", extra)).Full(1);

        Assert.Equal(losses, f.Losses);
    }

    [Fact]
    public void ASingleClient_NeedsNoCorrection() =>
        Assert.Equal(Run(_clients[..1], ("correction", 0.0)).Full(6).X, Run(_clients[..1], ("correction", 1.0)).Full(6).X);

    [Fact]
    public void SeveralClients_CorrectEachOther() =>
        Assert.NotEqual(Run(_clients, ("correction", 0.0)).Full(2).X, Run(_clients, ("correction", 1.0)).Full(2).X);

    [Fact]
    public void AClientThatReturns_KeepsItsHistory()
    {
        var run = Run(_clients, ("extra", 1), ("history", 10)).Rounds(2, _ => [0, 1]);
        var before = run.ClientState(1);
        run.Rounds(1, _ => [0]);

        Assert.Equal(before, run.ClientState(1));
        Assert.Equal(10, run.Rounds(1, _ => [1]).ClientState(1)[0]);
    }

    [Fact]
    public void WithoutCorrection_NoWeightsAreSent()
    {
        var run = Run(_clients, ("correction", 0.0)).Full(2);

        Assert.All(run.Bytes, bytes => Assert.Equal(((4 * Dim) + 4, (4 * Dim) + 4), bytes));
        Assert.All(Run(_clients, ("features", 7)).Full(2).Bytes, bytes => Assert.Equal(((4 * (Dim + 7)) + 4, (4 * (Dim + 7)) + 4), bytes));
    }

    private static FederatedRun Run(IReadOnlyList<IObjective> clients, params (string Name, object? Value)[] options) =>
        new("fzoos", Hosts.Dense(Hosts.Steps(4, 0.02)), clients, options);

    private sealed class Counted(IObjective f) : IObjective
    {
        public int Losses { get; private set; }

        public int Dim => f.Dim;

        public int SampleCount => f.SampleCount;

        public void Gradient(Vector x, Batch batch, Vector into) => throw new NotSupportedException("Only losses may be asked for.");

        public double Loss(Vector x, Batch batch)
        {
            Losses++;
            return f.Loss(x, batch);
        }
    }
}
