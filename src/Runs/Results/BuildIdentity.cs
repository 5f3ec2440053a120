namespace Starling.Runs.Results;

/// <summary>The version and the commit from which this program was built. src/Commit.targets records them.</summary>
internal static class BuildIdentity
{
    /// <summary>Stands for the commit of a build that did not record one.</summary>
    public const string UnknownCommit = "unknown";

    /// <summary>The version, followed by a plus sign and the commit if that is known, as <c>starling --version</c> prints it.</summary>
    public static string FullVersion { get; } = typeof(BuildIdentity).Assembly.ReadText("version.txt").TrimEnd('+', '\r', '\n');

    /// <summary>The version alone.</summary>
    public static string Version => FullVersion.Split('+')[0];

    /// <summary>The commit's hash, followed by <c>-dirty</c> if there were uncommitted changes, or <see cref="UnknownCommit"/>.</summary>
    public static string Commit => FullVersion.Split('+').ElementAtOrDefault(1) ?? UnknownCommit;
}
