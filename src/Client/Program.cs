using Starling;

StartupProfile.Start(args);
BundledOpenSsl.LoadIfNeeded();
Screen.DisableEscapesInNotebook();
try
{
    return ProgramFile.Named(args) is { } program
        ? program.Run(args, Console.Error, StarlingTool.RunAsync)
        : await CommandLine.RunAsync(args, Terminal.OfProcess());
}
catch (StarlingException failure)
{
    return Failures.Report(failure, Terminal.OfProcess().Error);
}
