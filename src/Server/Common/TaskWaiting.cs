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
}
