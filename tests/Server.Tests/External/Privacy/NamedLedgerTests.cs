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

    [Fact]
    public void OnlyADryRun_StartsABudget_WhichOtherStateDirectoriesContinue()
    {
        Assert.Contains("create it with --dry-run", Reject(Named));
        Assert.Equal(0, Open(Named, isDryRun: true)!.PredictEpsilon(_steps, updates: 0));
        var spent = Open(Named)!.Charge(_steps);

        Assert.Equal(spent, Open(Named, isDryRun: true, state: "other")!.PredictEpsilon(_steps, updates: 0));
        Assert.Contains("starts a new privacy budget", Assert.Single(_printed));
        Assert.Contains("order 4\ndivergence 0.50000", File.ReadAllText(_folder["budget"]));
    }

    [Fact]
    public void AUsedStateDirectory_NeedsItsLedger()
    {
        var ledger = Open(Named, isDryRun: true)!;

        Assert.Contains("a privacy rule that names it", Reject(null));
        Assert.Contains("a privacy rule that names it", Reject(Unnamed));
        Assert.Contains("name that ledger", Reject(", ledger: second", isDryRun: true));
        File.Delete(ledger.FilePath);
        Assert.Contains("restore it", Reject(Named, isDryRun: true));
        Assert.Contains("it is missing", Assert.Throws<PrivacyRefusal>(() => ledger.Charge(_steps)).Message);
    }

    [Fact]
    public void AddingTheKey_CannotResetABudget()
    {
        Directory.CreateDirectory(_folder["state"]);
        var spent = Open(Unnamed)!.Charge(_steps);
        Open(null);

        Assert.Contains("its updates are not protected", Assert.Single(_printed));
        Assert.Contains("a ledger of its own", Reject(Named, isDryRun: true));
        Assert.Equal(spent, Open(", ledger: state/privacy-ledger")!.PredictEpsilon(_steps, updates: 0));
    }

    [Theory]
    [InlineData(", ledger: ")]
    [InlineData(", ledger: NULL")]
    [InlineData(", ledger: [a]")]
    [InlineData(", ledger: ~/budget")]
    [InlineData(", ledger: .")]
    public void AValueThatNamesNoFile_IsRejected(string key) => Assert.Contains("privacy.ledger", Reject(key, isDryRun: true));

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
        return SiteConsent.ReadPolicy(request)?.Privacy is { } rule ? new(_folder[state], rule) : null;
    }
}
