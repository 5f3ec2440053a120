namespace Starling.Algorithms.Contracts;

/// <summary>Marks a thread that runs an algorithm on made-up values to measure its messages. Python code need not handle those.</summary>
internal static class LengthProbe
{
    [field: ThreadStatic]
    public static bool IsActive { get; private set; }

    /// <summary>Calls a function while <see cref="IsActive"/> is set.</summary>
    public static T Run<T>(Func<T> measure)
    {
        var wasActive = IsActive;
        IsActive = true;
        try
        {
            return measure();
        }
        finally
        {
            IsActive = wasActive;
        }
    }
}
