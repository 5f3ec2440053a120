namespace Starling.Client.Tests.Terminals;

public sealed class PythonInTerminalTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [PyTorchFact]
    public void TheDebugger_HasTheScreenUntilItContinues()
    {
        using var terminal = Start("if os.path.exists('stop'): os.remove('stop'); breakpoint()");
        terminal.WaitFor("round [1-9]");
        _folder.Write("stop", "");

        terminal.WaitFor(@"\(Pdb\)\z");
        terminal.Type("p len(x)\n");
        terminal.WaitFor(@"\(Pdb\) p len\(x\)\n650\n\(Pdb\)\z");

        // A display that is not paused is redrawn several times meanwhile. Typing then makes the test read what was drawn.
        Wait.PauseThread(1000);
        terminal.Type("c");
        terminal.WaitFor(@"\(Pdb\) c");
        Assert.EndsWith("(Pdb) c", terminal.Screen);
        terminal.Type("\n");
        terminal.WaitFor(@"650\n\(Pdb\) c\n\n.*round [1-9]");
    }

    [PyTorchFact]
    public void Prints_StayWhole_AndDoNotFailWhenTheTerminalCloses()
    {
        using var terminal = Start("print('one\\ntwo'); time.sleep(0.1)");
        terminal.WaitFor(@"(^one\ntwo\n){12}");
        Assert.Contains("round ", terminal.Output);
        Assert.DoesNotMatch("(?m)^(one|two).", terminal.Screen);

        terminal.HangUpForegroundJob();

        terminal.Finish(ExitCode.Interrupted);
        var manifest = Directory.GetFiles(_folder.Path, "manifest.json", SearchOption.AllDirectories).Single();
        Assert.Equal("interrupted", Manifest.Read(manifest).Status);
    }

    // A worker from the tests' fork server has no controlling terminal.
    private PseudoTerminal Start(string statement)
    {
        _folder.Write("small.yaml", CompareTests.Experiment.Replace("fedavg", "Mine"));
        _folder.Write("mine.py", $"""
            import os, time
            import starling

            class Mine(starling.Algorithm):
                def client(self, f, x):
                    {statement}
                    return dict(dx=f.train(x.clone()) - x)
            """);
        return PseudoTerminal.Start(
            _folder.Path, "run mine.py small.yaml --set rounds=10000000 --set parallelism=1",
            prefix: $"STARLING_TEST_FORKS= STARLING_PYTHON='{TestPython.Interpreter}'");
    }
}
