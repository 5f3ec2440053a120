using Starling.Joining.Privacy;
using Xunit;

namespace Starling.Server.Tests.External.Privacy;

public sealed class NamedLedgerTests : IDisposable
{
    private const string Unnamed = "";
    private const string Named = ", ledger: budget";

    private static readonly NoisySteps _steps = new(Count: 1, BatchSize: 200, Samples: 200, Clip: 1, NoiseMultiplier: 2);

    private readonly TempFolder _folder = new();
    private readonly List<string> _printed = [];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(Named, "budget")]
    [InlineData(Unnamed, "privacy-ledger")]
    public void OnlyADryRun_StartsABudget_WhichOtherStateDirectoriesContinue(string key, string file)
    {
        Assert.Contains("create it with --dry-run", Reject(key));
        Assert.Equal(0, Open(key, isDryRun: true)!.PredictEpsilon(_steps, updates: 0));
        var spent = Open(key)!.Charge(_steps);

        Assert.Equal(spent, Open(key, isDryRun: true, state: "other")!.PredictEpsilon(_steps, updates: 0));
        Assert.Contains("starts a new privacy budget", Assert.Single(_printed));
        Assert.Contains("order 4\ndivergence 0.50000", File.ReadAllText(_folder[file]));
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(_folder[file]) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Fact]
    public void AUsedStateDirectory_NeedsItsLedger()
    {
        var ledger = Open(Named, isDryRun: true)!;

        Assert.Contains("join with its privacy rule", Reject(null));
        Assert.Contains("name that ledger", Reject(Unnamed));
        Assert.Contains("name that ledger", Reject(", ledger: second", isDryRun: true));
        File.Delete(ledger.FilePath);
        Assert.Contains("restore it", Reject(Named, isDryRun: true));
        Assert.Contains("it is missing", Assert.Throws<PrivacyRefusal>(() => ledger.Charge(_steps)).Message);
    }

    [Theory]
    [InlineData(Named)]
    [InlineData(Unnamed)]
    public void TheLedgerOfAStateDirectory_MovesWithItsBudget_UnlessThereIsAnother(string key)
    {
        var spent = ChargeLedgerIn("state");
        ChargeLedgerIn("second");
        Assert.Contains("join with its privacy rule", Reject(null));

        Assert.Equal(spent, Open(key)!.PredictEpsilon(_steps, updates: 0));

        Assert.False(File.Exists(_folder["state/privacy-ledger"]));
        Assert.Contains("a ledger of its own", Assert.Throws<InputException>(() => Open(key, state: "second")).Message);
        Assert.Equal(spent, Open(", ledger: second/privacy-ledger", state: "second")!.PredictEpsilon(_steps, updates: 0));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void AMoveThatWasKilled_IsFinished(bool wasCopied)
    {
        var spent = ChargeLedgerIn("state");
        var content = File.ReadAllText(_folder["state/privacy-ledger"]);
        var target = Open(Unnamed)!.FilePath;
        File.WriteAllText(_folder["state/privacy-ledger"], content);
        if (!wasCopied)
            File.Delete(target);

        Assert.Equal(spent, Open(Unnamed)!.PredictEpsilon(_steps, updates: 0));
        Assert.False(File.Exists(_folder["state/privacy-ledger"]));
    }

    [Theory]
    [InlineData(", ledger: ")]
    [InlineData(", ledger: NULL")]
    [InlineData(", ledger: [a]")]
    [InlineData(", ledger: ~/budget")]
    [InlineData(", ledger: .")]
    public void AValueThatNamesNoFile_IsRejected(string key) => Assert.Contains("privacy.ledger", Reject(key, isDryRun: true));

    private double ChargeLedgerIn(string state)
    {
        var ledger = new PrivacyLedger(new(8, 1e-5, 200, _folder[$"{state}/privacy-ledger"]));
        ledger.TryCreate();
        return ledger.Charge(_steps);
    }

    private string Reject(string? key, bool isDryRun = false) => Assert.Throws<InputException>(() => Open(key, isDryRun)).Message;

    // Without a key, the join has no rules.
    private PrivacyLedger? Open(string? key, bool isDryRun = false, string state = "state")
    {
        File.WriteAllText(_folder["allow.yaml"], $"privacy: {{ epsilon: 8, delta: 0.00001, samples: 200{key} }}");
        File.WriteAllText(_folder["train.csv"], "x,label\n1,2\n");
        var request = new JoinRequest(new("http://127.0.0.1"), "", 0, Dataset.Empty(new(1, 0, null)), _folder[state])
        {
            DataFile = _folder["train.csv"],
            AllowFile = key is null ? null : _folder["allow.yaml"],
            DryRun = isDryRun ? _printed.Add : null,
            Report = _printed.Add,
        };
        return SiteConsent.ReadPolicy(request)?.Privacy is { } rule ? new(rule) : null;
    }
}
