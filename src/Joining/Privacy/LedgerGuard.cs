namespace Starling.Joining.Privacy;

/// <summary>Stops a join that would overlook the site's spent budget, before it connects.</summary>
internal sealed class LedgerGuard(string state, Action<string> report)
{
    // Its presence says that the directory has been used with a named ledger. Its text is only for people.
    private readonly string _marker = Path.GetFullPath(Path.Combine(state, "named-ledger"));
    private readonly string _stateLedger = Path.Combine(state, PrivacyLedger.FileName);

    /// <param name="isDryRun">Whether a named ledger may be created.</param>
    /// <exception cref="InputException">The join must not send anything.</exception>
    public void Check(PrivacyRule? rule, bool isDryRun)
    {
        if (rule?.Ledger is not null)
        {
            RequireNamedLedger(new(state, rule), isDryRun);
        }
        else if (File.Exists(_marker))
        {
            throw new InputException(
                $"--allow: {state} has been used with the privacy ledger {ReadMarker()}; join with a privacy rule that names it.");
        }
        else if (rule is null && File.Exists(_stateLedger))
        {
            report($"warning: {state} has a privacy ledger, but this join has no privacy rule, so its updates are not protected.");
        }
    }

    private void RequireNamedLedger(PrivacyLedger ledger, bool isDryRun)
    {
        if (File.Exists(_stateLedger) && RealPath.Resolve(_stateLedger) != ledger.FilePath)
        {
            throw new InputException(
                $"--allow: privacy.ledger names {ledger.FilePath}, but --state has a ledger of its own; to continue that budget, "
                + $"name {Path.GetFullPath(_stateLedger)}.");
        }

        if (Directory.Exists(ledger.FilePath))
            throw new InputException($"--allow: privacy.ledger names the directory {ledger.FilePath}; name a file.");
        if (!File.Exists(ledger.FilePath))
            CreateLedger(ledger, isDryRun);
        if (!File.Exists(_marker))
            WriteMarker(ledger.FilePath);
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
