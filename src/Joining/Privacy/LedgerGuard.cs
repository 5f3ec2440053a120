namespace Starling.Joining.Privacy;

/// <summary>Stops a join that would overlook the site's spent budget, before it connects.</summary>
internal sealed class LedgerGuard(string state, Action<string> report)
{
    // Its presence says that the directory has been used with a ledger. Its text is only for people.
    private readonly string _marker = Path.GetFullPath(Path.Combine(state, "named-ledger"));

    // The state directory may hold a ledger, which must be moved and not overlooked.
    private readonly string _stateLedger = Path.GetFullPath(Path.Combine(state, PrivacyRule.DefaultLedger));

    /// <param name="isDryRun">Whether a new ledger may be created.</param>
    /// <exception cref="InputException">The join must not send anything.</exception>
    public void Check(PrivacyRule? rule, bool isDryRun)
    {
        if (rule is not null)
        {
            RequireLedger(new(rule), isDryRun);
        }
        else if (File.Exists(_marker) || File.Exists(_stateLedger))
        {
            var ledger = File.Exists(_marker) ? ReadMarker() : _stateLedger;
            throw new InputException($"--allow: {state} has been used with the privacy ledger {ledger}; join with its privacy rule.");
        }
    }

    private void RequireLedger(PrivacyLedger ledger, bool isDryRun)
    {
        if (Directory.Exists(ledger.FilePath))
            throw new InputException($"--allow: privacy.ledger names the directory {ledger.FilePath}; name a file.");
        if (File.Exists(_stateLedger) && RealPath.Resolve(_stateLedger) != ledger.FilePath)
            MoveStateLedger(ledger);
        if (!File.Exists(ledger.FilePath))
            CreateLedger(ledger, isDryRun);
        if (!File.Exists(_marker))
            WriteMarker(ledger.FilePath);
    }

    // The marker comes first, so that the next join can finish a move that a crash has interrupted.
    private void MoveStateLedger(PrivacyLedger ledger)
    {
        var content = File.ReadAllText(_stateLedger);
        if (!File.Exists(_marker) && !File.Exists(ledger.FilePath))
            WriteMarker(ledger.FilePath);
        var isMoving = File.Exists(_marker) && ReadMarker() == ledger.FilePath;
        if (!isMoving || (!ledger.TryCreate(content) && File.ReadAllText(ledger.FilePath) != content))
        {
            throw new InputException(
                $"--allow: the rule's ledger is {ledger.FilePath}, but --state has a ledger of its own; to continue that budget, "
                + $"set privacy.ledger to {_stateLedger}.");
        }

        File.Delete(_stateLedger);
        report($"moved the privacy ledger from {state} to {ledger.FilePath}");
    }

    private void CreateLedger(PrivacyLedger ledger, bool isDryRun)
    {
        var missing = $"--allow: the privacy ledger {ledger.FilePath} is missing";
        if (File.Exists(_marker))
            throw new InputException($"{missing}, and {state} has been used with {ReadMarker()}; name that ledger, or restore it.");
        if (!isDryRun)
            throw new InputException($"{missing}; restore it. If this site has never sent an update, create it with --dry-run.");
        if (ledger.TryCreate())
            report($"created {ledger.FilePath}, which starts a new privacy budget");
    }

    private string ReadMarker() => File.ReadAllText(_marker).Trim();

    private void WriteMarker(string ledger)
    {
        var folder = Directory.CreateDirectory(state).FullName;
        File.WriteAllText(_marker, $"{ledger}\n");
        DiskFlush.FlushFiles([_marker], root: Path.TrimEndingDirectorySeparator(folder));
    }
}
