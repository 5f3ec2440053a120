using System.Diagnostics;

namespace Starling.Testing;

/// <summary>The only ways in which a test waits for real time. tests/BannedSymbols.txt rejects the others.</summary>
public static class Wait
{
    private const int PollMilliseconds = 10;

    /// <summary>Polls until a condition holds.</summary>
    /// <param name="what">The condition in words, for the failure message.</param>
    /// <exception cref="TimeoutException">It does not hold in time.</exception>
    public static Task Until(Func<bool> condition, string what, int seconds = 60) =>
        Until(() => Task.FromResult(condition()), what, seconds);

    /// <inheritdoc cref="Until(Func{bool}, string, int)"/>
    public static async Task Until(Func<Task<bool>> condition, string what, int seconds = 60) =>
        await Until(condition, holds => holds, what, seconds).ConfigureAwait(false);

    /// <summary>Polls a value until it is accepted, and returns it.</summary>
    /// <exception cref="TimeoutException">None is accepted in time. The message has the last one.</exception>
    public static async Task<T> Until<T>(Func<Task<T>> read, Func<T, bool> accepts, string what, int seconds = 60)
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            var isLast = clock.Elapsed.TotalSeconds > seconds;
            var value = await read().ConfigureAwait(false);
            if (accepts(value))
                return value;
            if (isLast)
                throw new TimeoutException($"Not within {seconds} seconds: {what}. The last value was: {value}");

            // A long wait should leave the CPU to what it waits for.
            await Pause(clock.ElapsedMilliseconds < 500 ? PollMilliseconds : 4 * PollMilliseconds).ConfigureAwait(false);
        }
    }

#pragma warning disable RS0030
    /// <summary>Lets real time pass, such as the length of an outage. The test must also pass if this takes much longer.</summary>
    public static Task Pause(int milliseconds, CancellationToken cancellation = default) => Task.Delay(milliseconds, cancellation);

    /// <summary>Like <see cref="Pause"/>, but blocks the thread.</summary>
    public static void PauseThread(int milliseconds) => Thread.Sleep(milliseconds);
#pragma warning restore RS0030
}
