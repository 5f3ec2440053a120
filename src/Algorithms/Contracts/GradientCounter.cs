namespace Starling.Algorithms.Contracts;

/// <summary>Counts the per-sample gradients that the current thread has computed, or has had a Python worker compute.</summary>
internal static class GradientCounter
{
    [field: ThreadStatic]
    public static long Total { get; private set; }

    /// <summary>Is called for every gradient or loss, so that <c>starling check</c> can interrupt a round. Usually null.</summary>
    [field: ThreadStatic]
    public static Action? Observer { get; set; }

    /// <summary>Counts a call of an objective. A loss adds 0.</summary>
    public static void Add(long gradients)
    {
        Total += gradients;
        Observer?.Invoke();
    }
}
