using Starling.Joining.Privacy;
using Xunit;

namespace Starling.Server.Tests.External.Privacy;

public sealed class PrivacyLedgerTests : IDisposable
{
    // At order 4, one update costs 4 / (2 · 2²) = 0.5, and ε = 8 allows 4.91.
    private static readonly NoisySteps _steps = new(Count: 1, BatchSize: 200, Samples: 200, Clip: 1, NoiseMultiplier: 2);

    private readonly TempFolder _folder = new();

    private string LedgerFile => Path.Combine(_folder.Path, PrivacyRule.DefaultLedger);

    public void Dispose() => _folder.Dispose();

    // The last two values are from the RDP accountant of Opacus: with the best order from 1.1 to 256, and with the ledger's order.
    [Theory]
    [InlineData(1, 200, 24, 30, 0.916751, 0.918801)]
    [InlineData(1, 200, 4.1, 1, 0.985446, 0.985446)]
    [InlineData(1, 200, 60, 30, 0.340081, 0.525051)]
    [InlineData(1, 16, 7, 390, 0.923941, 0.924856)]
    [InlineData(1, 16, 3, 50, 0.847413, 0.848320)]
    [InlineData(1, 64, 14, 100, 0.929049, 0.929904)]
    [InlineData(1, 2, 2, 1000, 0.686185, 0.719182)]
    [InlineData(1, 2, 1.5, 200, 0.533255, 0.563495)]
    [InlineData(1, 100, 40, 300, 0.867162, 0.873082)]
    [InlineData(1, 8, 5, 100, 0.310533, 0.510360)]
    [InlineData(8, 200, 3.6, 30, 7.717491, 7.717491)]
    [InlineData(8, 200, 0.7, 1, 7.162778, 7.169494)]
    [InlineData(8, 200, 12, 30, 1.957888, 3.504528)]
    [InlineData(8, 16, 1.35, 390, 7.242550, 7.271833)]
    [InlineData(8, 16, 0.9, 50, 5.963817, 6.419497)]
    [InlineData(8, 64, 2.3, 100, 7.689689, 7.724783)]
    [InlineData(8, 2, 0.7, 1000, 5.421397, 5.684079)]
    [InlineData(8, 2, 1, 10000, 6.712738, 6.719402)]
    [InlineData(8, 100, 6, 300, 7.357762, 7.357763)]
    [InlineData(8, 8, 1.2, 100, 2.233806, 3.444641)]
    public void Epsilon_IsNeverBelowThatOfOpacus(double budget, int batchSize, double noise, int steps, double best, double atOrder)
    {
        var epsilon = Open(budget).Charge(new(steps, batchSize, Samples: 200, Clip: 1, noise));

        Assert.InRange(epsilon, best, budget);
        Assert.Equal(atOrder, epsilon, 1e-6);
    }

    [Fact]
    public void ConcurrentCharges_StopAtTheBudget()
    {
        var failures = new Exception?[16];

        Parallel.For(0, failures.Length, i => failures[i] = Record.Exception(() => Open().Charge(_steps)));

        Assert.Equal(9, failures.Count(failure => failure is null));
        Assert.Contains("divergence 4.50000", File.ReadAllText(LedgerFile));
    }

    [Fact]
    public void TheOrder_StaysWhenTheRuleChanges()
    {
        Open().Charge(_steps);
        Open(budget: 100).Charge(_steps);

        Assert.Contains("order 4\ndivergence 1.00000", File.ReadAllText(LedgerFile));
    }

    [Fact]
    public void ATinyStep_StillCostsSomething() => Assert.InRange(new NoisySteps(1, 1, int.MaxValue, 1, 1000).ComputeCharge(4), 1e-12, 1e-11);

    [Fact]
    public void AnUnfinishedWrite_ChangesNothing_AndEveryDamageIsAnError()
    {
        var spent = Open().Charge(_steps);
        var intact = File.ReadAllBytes(LedgerFile);
        for (var i = 0; i < intact.Length; i++)
        {
            File.WriteAllBytes(LedgerFile, intact);
            File.WriteAllBytes($"{LedgerFile}.tmp", intact[..i]);
            Assert.Equal(spent, Open().PredictEpsilon(_steps, updates: 0));
            foreach (var damaged in (byte[][])[intact[..i], [.. intact[..i], (byte)(intact[i] ^ 1), .. intact[(i + 1)..]]])
            {
                File.WriteAllBytes(LedgerFile, damaged);
                Assert.Throws<PrivacyRefusal>(() => Open().Charge(_steps));
                Assert.Equal(damaged, File.ReadAllBytes(LedgerFile));
            }
        }
    }

    [Fact]
    public void ALedgerOfANewerVersion_IsNotCalledDamaged()
    {
        File.WriteAllText(LedgerFile, "starling-privacy-ledger-2\nanything");

        Assert.Contains("a newer version", Assert.Throws<PrivacyRefusal>(() => Open().Charge(_steps)).Message);
    }

    [Fact]
    public void ARefusal_NamesTheSmallestNoiseThatFits()
    {
        var epoch = new NoisySteps(Count: 313, BatchSize: 32, Samples: 10_000, Clip: 1, NoiseMultiplier: 0.712);
        Assert.Contains("at least 0.837,", Assert.Throws<PrivacyRefusal>(() => Open(3).RequireBudget(epoch, 10)).Message);
        Assert.Throws<PrivacyRefusal>(() => Open(3).RequireBudget(epoch with { NoiseMultiplier = 0.836 }, 10));
        Open(3).RequireBudget(epoch with { NoiseMultiplier = 0.837 }, 10);

        // 4.912 − 0.5 is left, and 20 updates cost 40 / σ².
        Open().Charge(_steps);
        Assert.Contains("at least 3.011,", Assert.Throws<PrivacyRefusal>(() => Open().RequireBudget(_steps, 20)).Message);
        Assert.Contains("no noise_multiplier", Assert.Throws<PrivacyRefusal>(() => Open(1).Charge(_steps)).Message);
    }

    private PrivacyLedger Open(double budget = 8)
    {
        var ledger = new PrivacyLedger(new(budget, Delta: 1e-5, Samples: 200, LedgerFile));
        if (!Path.Exists(LedgerFile))
            ledger.TryCreate();
        return ledger;
    }
}
