namespace Starling.Client.Commands;

/// <summary><c>starling verify</c>: runs a finished run again and compares.</summary>
internal static class VerifyCommand
{
    public static Command Create(Terminal terminal, Catalogue catalogue)
    {
        var directory = new RunArgument("verify", "A run directory, a study directory or a study.zip.");
        var runs = new Option<int?>("--runs") { Description = "For a study: repeat only N of its runs.", HelpName = "N" };
        return new ExampleCommand(
            "verify",
            "Repeat a finished run or study in memory, compare every round, and report the first one that differs.",
            "starling verify runs/quickstart/20260101-120000-1a2b3c4d",
            "starling verify study.zip --runs 3")
        {
            directory.Argument, runs,
        }.Does((parsed, cancellation) => Task.Run(() =>
        {
            var (path, trusted) = directory.Read(parsed, catalogue);
            if (File.Exists(path) || File.Exists(Path.Combine(path, StudyFile.Name)))
                return Verify(StudyVerification.Run(path, parsed.GetValue(runs), trusted, cancellation), terminal);
            if (parsed.GetValue(runs) is not null)
                throw new InputException($"--runs: {path} is a single run, not a study; remove the option.");
            var repetition = new RunRepetition(path, "verify", trusted)
            {
                ReportChange = note => terminal.Error.WriteLine($"note: {note}"),
            };
            var result = repetition.VerifyComplete(share: null, cancellation);
            foreach (var note in result.Notes)
                terminal.Error.WriteLine(note);
            terminal.Out.WriteLine(Describe(result));
            terminal.Out.WriteLine($"final hash:    {result.FinalHash}");
            if (result.FinalHash != result.RecordedHash)
                terminal.Out.WriteLine($"recorded hash: {result.RecordedHash}");
            return result.Agrees ? ExitCode.Done : ExitCode.Failed;
        }, cancellation));
    }

    private static int Verify(StudyVerification study, Terminal terminal)
    {
        foreach (var note in study.Notes)
            terminal.Error.WriteLine(note);
        foreach (var fault in study.Differing)
            terminal.Out.WriteLine($"differs: {fault}");
        var runs = study.Runs == 1 ? "1 run" : $"{study.Runs} runs";
        var how = study.SameKernels ? "is bit-identical" : "agrees within 0.1 % of the training loss (other kernels computed them)";
        var diverged = study.Diverged == 0 ? "" : $", the {study.Diverged} that diverged did so again";
        var rounds = study.Runs == 0 ? "no run was repeated" : $"every round of {runs} {how}{diverged}";
        if (study.Differing.Count > 0)
            return ExitCode.Failed;
        var tables = study.HasOutdatedTables ? "but the tables follow earlier rules" : "and the tables match the runs";
        terminal.Out.WriteLine(
            study.HasKnownFault ? $"reproduced: {rounds}, but the study has a known fault." : $"identical: {rounds}, {tables}.");
        return ExitCode.Done;
    }

    private static string Describe(VerificationResult result) => result switch
    {
        { Agrees: true, HasKnownFault: true } => "reproduced: every round matches, but the run has a known fault.",
        { Agrees: true, SameKernels: true } => "identical: every round and the final parameters are bit-identical.",
        { Agrees: true } => "agrees: training losses match within 0.1 %. Other kernels computed all or part of the run, so bits "
            + "were not compared.",
        _ => $"differs: {result.DescribeDifference()}",
    };
}
