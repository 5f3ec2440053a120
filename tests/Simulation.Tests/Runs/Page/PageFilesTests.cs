using System.Text;
using System.Text.RegularExpressions;

namespace Starling.Simulation.Tests.Runs.Page;

public sealed partial class PageFilesTests
{
    // The scripts are joined into one, which does not load at all if two of them declare the same constant.
    [Fact]
    public void NoTopLevelName_IsDeclaredTwice() => Assert.All([PageFiles.Script, Encoding.UTF8.GetString(PageFiles.ReportScript)], script =>
    {
        string[] names = [.. Declaration().Matches(script).Select(match => match.Groups[1].Value)];

        Assert.Contains("verdictOf", names);
        Assert.DoesNotContain(names.CountBy(name => name), name => name.Value > 1);
    });

    [GeneratedRegex(@"^(?:const|let|class|(?:async )?function) (\w+)", RegexOptions.Multiline)]
    private static partial Regex Declaration();
}
