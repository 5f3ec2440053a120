namespace Starling.Simulation.Tests.Experiments;

public sealed class ExamplesTests
{
    public static TheoryData<string> Files => [.. SourceTree.ListExamples().Order(StringComparer.Ordinal)];

    [Theory]
    [MemberData(nameof(Files))]
    public void Example_IsAValidExperimentNamedAsItsFileThatSaysHowLongItTakes(string path)
    {
        Assert.Equal(Path.GetFileNameWithoutExtension(path), ExperimentFile.Load(path).Name);
        Assert.Matches("^# time: about [0-9]+ s$", File.ReadLines(path).First());
    }
}
