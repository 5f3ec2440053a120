namespace Starling.Testing;

/// <summary>The precompiled tool that <c>./starling</c> runs. Tests start this one: users do, and it starts in half the time.</summary>
public static class PublishedTool
{
    private static readonly Lazy<string> _assembly = new(Build);

    /// <summary>The path of starling.dll. The first use builds the tool if a source file has changed.</summary>
    public static string Assembly => _assembly.Value;

    private static string Build()
    {
        var (code, _, errors) = TestProcess.Run(new(SourceTree.Path("starling"), ["--version"]));
        return code == 0
            ? SourceTree.Path(".starling/tool/starling.dll")
            : throw new InvalidOperationException($"./starling cannot build the tool: {errors}");
    }
}
