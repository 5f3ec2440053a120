namespace Starling.Client.Terminals;

/// <summary>Reads the values that a command gets outside its arguments.</summary>
internal static class ExternalValues
{
    /// <summary>The value of an environment variable; null where it is empty or not set.</summary>
    public static string? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? text.Trim() : null;

    /// <summary>The text of a file that an option or a variable names.</summary>
    /// <exception cref="InputException">It cannot be read.</exception>
    public static string TextOf(string file, string namedBy)
    {
        try
        {
            return File.ReadAllText(file).Trim();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InputException($"{namedBy}: {file} cannot be read: {e.Message}");
        }
    }
}
