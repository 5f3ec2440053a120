using System.Globalization;
using System.Runtime.CompilerServices;

namespace Starling.Algorithms.Tests.Privacy;

public sealed class RdpAccountantTests
{
    // rdp-accountant.csv: what three public accountants agree on at integer orders.
    [Fact]
    public void Epsilon_IsThatOfPublicAccountants() => Assert.All(Rows(), row =>
    {
        var (epsilon, order) = new RdpAccountant(row[1], row[2]).After((long)row[3], row[4]);

        Assert.Equal(row[5], epsilon, 1e-8 * row[5]);
        Assert.Equal(row[6], order);
    });

    [Fact]
    public void Epsilon_GrowsWithStepsAndRate_AndFallsWithNoise()
    {
        static double Epsilon(double q, double sigma, long steps) => new RdpAccountant(q, sigma).After(steps, 1e-5).Epsilon;

        Assert.Equal(0, Epsilon(0.1, 1, 0));
        Assert.Equal(double.PositiveInfinity, Epsilon(0.1, 0, 1));
        Assert.True(Epsilon(0.1, 1, 10) < Epsilon(0.1, 1, 11));
        Assert.True(Epsilon(0.1, 1, 10) < Epsilon(0.2, 1, 10));
        Assert.True(Epsilon(0.1, 1, 10) > Epsilon(0.1, 1.1, 10));
        Assert.Equal(Epsilon(1, 2, 10), Epsilon(1 - 1e-12, 2, 10), 1e-6);
    }

    // With σ = 0.9999 ε would be 2.108344.
    [Fact]
    public void TheLeastNoiseForATarget_IsFound() => Assert.Equal(1, RdpAccountant.NoiseFor(0.01, 1000, 1e-5, 2.1078));

    [Fact]
    public void ATargetThatNoNoiseReaches_IsRefused() => Assert.StartsWith(
        "target_epsilon: no amount of noise can guarantee 0.001 with delta 1E-05; use a value greater than 0.0",
        Assert.Throws<InputException>(() => RdpAccountant.NoiseFor(0.01, 1000, 1e-5, 0.001)).Message);

    private static double[][] Rows([CallerFilePath] string here = "") =>
    [
        .. File.ReadLines(Path.Combine(Path.GetDirectoryName(here)!, "rdp-accountant.csv")).Skip(1)
            .Select(line => line.Split(',').Select((cell, i) => i == 0 ? 0 : double.Parse(cell, CultureInfo.InvariantCulture)).ToArray()),
    ];
}
