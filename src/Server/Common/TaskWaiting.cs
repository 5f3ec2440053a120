namespace Starling.Server.Common;

internal static class TaskWaiting
{
    /// <summary>Returns whether a task ends within a time limit. It never throws, and leaves no timer behind.</summary>
    public static async Task<bool> EndsWithin(this Task task, TimeSpan limit, TimeProvider time)
    {
        await task.WaitAsync(limit, time)
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }

    /// <summary>Waits for a semaphore, and holds it until the work has ended.</summary>
    public static async Task<T> RunAlone<T>(this SemaphoreSlim gate, Func<Task<T>> work, CancellationToken cancellation = default)
    {
        await gate.WaitAsync(cancellation);
        try
        {
            return await work();
        }
        finally
        {
            gate.Release();
        }
    }
}
