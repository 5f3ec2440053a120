namespace Starling.Client.Doctor;

/// <summary>Runs checks, and prints one line for each.</summary>
/// <param name="terminal">Gets the lines.</param>
/// <param name="isJson">Whether each line is a JSON object.</param>
/// <param name="cancellation">Ends the command, without a line for the current check.</param>
internal sealed class DoctorReport(Terminal terminal, bool isJson, CancellationToken cancellation)
{
    private readonly List<CheckStatus> _statuses = [];

    /// <summary>Runs a check and returns whether it passed. An exception fails this check only.</summary>
    /// <param name="name">Its name in the report.</param>
    /// <param name="remedy">What to do if it fails.</param>
    /// <param name="check">The check.</param>
    public bool Run(string name, string remedy, Func<Finding> check)
    {
        cancellation.ThrowIfCancellationRequested();
        Finding finding;
        try
        {
            finding = check();
        }
        catch (Exception failure) when (!cancellation.IsCancellationRequested)
        {
            finding = Finding.Failed(Describe(failure));
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            throw new OperationCanceledException(cancellation);
        }

        // Ctrl-C also ends child processes, which is no finding.
        cancellation.ThrowIfCancellationRequested();
        Print(name, finding.Status == CheckStatus.Failed ? finding with { Remedy = finding.Remedy ?? remedy } : finding);
        return finding.Status == CheckStatus.Ok;
    }

    /// <summary>Prints the totals, and returns the exit code.</summary>
    public int Finish()
    {
        var passed = _statuses.Count(status => status == CheckStatus.Ok);
        var failed = _statuses.Count(status => status == CheckStatus.Failed);
        var unavailable = _statuses.Count(status => status == CheckStatus.Unavailable);
        if (isJson)
            JsonLines.Write(terminal, new { Event = "finished", Passed = passed, Failed = failed, Unavailable = unavailable });
        else
            terminal.Out.WriteLine($"{passed} passed, {failed} failed, {unavailable} unavailable");
        return failed == 0 ? ExitCode.Done : ExitCode.Failed;
    }

    private void Print(string name, Finding finding)
    {
        _statuses.Add(finding.Status);
        var status = $"{finding.Status}".ToLowerInvariant();
        var detail = finding.Detail.ReplaceLineEndings(" ").TrimEnd('.', ' ');
        if (isJson)
        {
            var line = JsonLines.Serialize(new { Event = "check", Name = name, Status = status, Detail = detail, finding.Remedy });
            if (finding.Table is { } table)
                line["table"] = JsonLines.Serialize(table);
            JsonLines.Write(terminal, line);
            return;
        }

        var label = finding.Status == CheckStatus.Failed ? "FAILED" : status;
        var remedy = finding.Remedy is null ? "" : $". {finding.Remedy}";
        terminal.Out.WriteProse($"{label,-12}{name}: {detail}{remedy}", indent: 12);
        finding.Table?.Write(terminal);
    }

    private static string Describe(Exception failure) => failure switch
    {
        AggregateException { InnerExceptions: [var inner, ..] } => Describe(inner),
        InputException input => string.Join(" Also, ", input.Faults).Replace("device: ", "", StringComparison.Ordinal),
        StarlingException or IOException or UnauthorizedAccessException => failure.Message,
        _ => $"{failure.GetType().Name}: {failure.Message.Split('\n')[0]}",
    };
}

/// <summary>The result of a check.</summary>
/// <param name="Status">Whether it passed.</param>
/// <param name="Detail">What was found.</param>
/// <param name="Remedy">What to do about it, as a sentence, or null.</param>
internal sealed record Finding(CheckStatus Status, string Detail, string? Remedy = null)
{
    /// <summary>The speeds that the check has measured, or null.</summary>
    public SpeedTable? Table { get; init; }

    public static Finding Ok(string detail) => new(CheckStatus.Ok, detail);

    public static Finding Failed(string detail, string? remedy = null) => new(CheckStatus.Failed, detail, remedy);

    public static Finding Unavailable(string detail, string? remedy = null) => new(CheckStatus.Unavailable, detail, remedy);
}

internal enum CheckStatus
{
    Ok,

    /// <summary>An optional part is missing or does not load. This is not a failure.</summary>
    Unavailable,

    Failed,
}
