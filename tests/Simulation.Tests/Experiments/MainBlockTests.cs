namespace Starling.Simulation.Tests.Experiments;

public sealed class MainBlockTests
{
    private const string Main = "if __name__ == '__main__':\n";

    // EDIT stands for the text that is changed.
    [Theory]
    [InlineData(Main + "    run(EDIT)\n")]
    [InlineData("if (\"__main__\" == __name__):  # EDIT\r\n\trun()\r\n\r\n# a comment\r\n\trun(EDIT)")]
    [InlineData("if __name__ == '__main__': run(EDIT)\nx = 1\n")]
    [InlineData(Main + "    run(\nEDIT)\n")]
    [InlineData(Main + "    text = '''it's\nEDIT'''\n")]
    [InlineData(Main + "    x = 1 + \\\nEDIT\n")]
    public void AnEditOfTheBody_DoesNotCount(string source) => Assert.True(HaveSameCode(source));

    [Theory]
    [InlineData("x = EDIT\n" + Main + "    run()\n")]
    [InlineData(Main + "    run()\nx = EDIT\n")]
    [InlineData(Main + "    run()\nelse:\n    x = EDIT\n")]
    [InlineData(Main + "    run('(', \"[\\\"\")  # {\ndef f():\n    return EDIT\n")]
    [InlineData("text = \"\"\"\n" + Main + "    EDIT\n\"\"\"\n")]
    [InlineData("def f():\n    if __name__ == '__main__':\n        x = EDIT\n")]
    [InlineData("if __name__ == '__main__' or True:\n    x = EDIT\n")]
    [InlineData("if __name__ != '__main__':\n    x = EDIT\n")]
    [InlineData(Main + "    run(\nx = EDIT\n")]
    public void AnyOtherEdit_Counts(string source) => Assert.False(HaveSameCode(source));

    private static bool HaveSameCode(string source) =>
        MainBlock.Remove(source.Replace("EDIT", "1")) is { } code && code == MainBlock.Remove(source.Replace("EDIT", "2"));
}
