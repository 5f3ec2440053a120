namespace Starling.Algorithms.Tests.Federated;

public sealed class FedZoTests
{
    private const int Dim = 20;

    private static readonly double[] _slope = [.. Enumerable.Range(0, Dim).Select(j => Math.Sin(j) + 2)];

    [Fact]
    public void AsManyDirectionsAsParameters_GiveTheGradient_OverD()
    {
        var f = Quadratics.Heterogeneous(clients: 1, d: Dim)[0];
        var gradient = Vector.Zeros(Dim);
        f.Gradient(Vector.Zeros(Dim), Batch.Full(f.SampleCount), gradient);

        Assert.All(Step(f, Dim).Zip(gradient.ToArray()), pair => Assert.Equal(-pair.Second / Dim, pair.First, 1e-3));
    }

    [Fact]
    public void OfALinearLoss_TheStepIsItsGradientInTheSpanOfTheDirections()
    {
        const int q = 5;
        double[] estimate = [.. Step(new Linear(), q).Select(step => -step * (double)q)];

        // A projection p of c: p·(c − p) = 0, and it is a part of c.
        Assert.Equal(0, estimate.Zip(_slope, (p, c) => p * (c - p)).Sum(), 1e-3);
        Assert.InRange(estimate.Sum(p => p * p) / _slope.Sum(c => c * c), 0.01, 0.99);
    }

    [Fact]
    public void AClientWithoutSamples_SendsZero() =>
        Assert.Equal([0], new FederatedRun("fedzo", Hosts.Dense(Hosts.Steps(3, 1)), [new Slope(1, samples: 0)], ("directions", 1)).Full(1).X);

    [Fact]
    public void MoreOrthonormalDirectionsThanParameters_AreRefused()
    {
        Assert.Equal(
            "algorithm.directions: 21 orthonormal directions are too many for 20 parameters; use fewer.",
            Assert.Throws<InputException>(() => Step(new Linear(), Dim + 1)).Message);
        Assert.Equal(Dim, Step(new Linear(), Dim + 1, orthonormal: false).Length);
    }

    // What a single step with rate 1 from zero gives: −ĝ.
    private static float[] Step(IObjective f, int directions, bool orthonormal = true) =>
        new FederatedRun("fedzo", Hosts.Dense(Hosts.Steps(1, 1)), [f], ("directions", directions), ("orthonormal", orthonormal), ("mu", 1e-3))
            .Full(1).X;

    /// <summary>f(x) = c·x.</summary>
    private sealed class Linear : IObjective
    {
        public int Dim => FedZoTests.Dim;

        public int SampleCount => 1;

        public void Gradient(Vector x, Batch batch, Vector into) => throw new NotSupportedException("Only losses may be asked for.");

        public double Loss(Vector x, Batch batch) => x.ToArray().Zip(_slope, (value, c) => value * c).Sum();
    }
}
