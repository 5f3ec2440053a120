namespace Starling.Training.Tests.Files;

/// <summary>Asserts that something the user gave is refused, and with what message.</summary>
internal static class Refusal
{
    public static void Says(string expected, Func<object?> action) =>
        Assert.Contains(UseSlashes(expected), UseSlashes(Assert.Throws<InputException>(action).Message), StringComparison.Ordinal);

    private static string UseSlashes(string text) => text.Replace(Path.DirectorySeparatorChar, '/');
}
