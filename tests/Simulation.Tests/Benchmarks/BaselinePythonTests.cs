namespace Starling.Simulation.Tests.Benchmarks;

public sealed class BaselinePythonTests
{
    [UnixTheory("the program false")]
    [InlineData("/nowhere/python3", "cannot be started")]
    [InlineData("false", "has no PyTorch")]
    public async Task UnusablePython_IsReportedWithTheRemedy(string interpreter, string problem)
    {
        var error = await Assert.ThrowsAsync<StarlingException>(() => BaselinePython.OfAsync(interpreter, CancellationToken.None));

        Assert.Contains($"{interpreter} {problem}", error.Message);
        Assert.Contains("tests/install.sh", error.Message);
    }

    [UnixFact("the programs env and false")]
    public void Baseline_ThatHasEnded_IsReportedWithItsScript()
    {
        using var loop = new BaselinePython("false", "2.0").Start("gpt.py");

        Assert.Contains("bench/gpt.py failed", Assert.Throws<StarlingException>(() => loop.Ask("1")).Message);
    }
}
