namespace Starling.Server.Assignments;

/// <summary>Waits for a call to another silo that has no timeout. A broken connection may lose it while both silos live.</summary>
internal static class LongCall
{
    // A silo is asked so often whether it is still at work. At the first "no" its answer may be under way.
    private static readonly TimeSpan _interval = TimeSpan.FromSeconds(1);
    private const int MostMissed = 2;

    /// <summary>Returns the answer, however long the silo works on it.</summary>
    /// <param name="isAtWork">Asks the silo whether it is working on the call.</param>
    /// <exception cref="OrleansException">The request or its response was lost.</exception>
    public static async Task<T> WaitAsync<T>(Task<T> answer, Func<Task<bool>> isAtWork, TimeProvider time, CancellationToken cancellation)
    {
        answer.Ignore();
        for (var missed = 0; missed < MostMissed; missed = await isAtWork() ? 0 : missed + 1)
        {
            await ((Task)answer).WaitAsync(_interval, time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (answer.IsCompleted)
                return await answer;
            cancellation.ThrowIfCancellationRequested();
        }

        return answer.IsCompleted ? await answer : throw new OrleansException("The request to the silo, or its response, was lost.");
    }
}
