using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.ExceptionServices;

namespace Starling.Training.Threads;

/// <summary>
/// Runs work on several threads at once. The threads stand ready between calls and belong to no one else: idle threads of the runtime's
/// pool look for work on the very cores that are calculating.
/// </summary>
internal static class ThreadTeam
{
    private static readonly ConcurrentBag<Helper> _idle = [];

    /// <summary>
    /// Does a piece of work once per thread, on the caller's and on <paramref name="threads"/> − 1 others, and waits for all.
    /// </summary>
    /// <param name="threads">At least 1; with 1 it is a plain call.</param>
    /// <param name="work">Gets the thread's number, 0 for the caller's.</param>
    /// <exception cref="Exception">The failure of the lowest number.</exception>
    public static void Run(int threads, Action<int> work)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(threads, 1);
        var helpers = new Helper[threads - 1];
        for (var i = 0; i < helpers.Length; i++)
        {
            helpers[i] = Standing();
            helpers[i].Begin(work, i + 1);
        }

        var failure = Caught(work, 0);
        foreach (var helper in helpers)
        {
            var its = helper.End();
            failure ??= its;
            _idle.Add(helper);
        }

        failure?.Throw();
    }

    /// <summary>Does pieces of work on several threads, each taking the next one as it becomes free, and waits for all.</summary>
    /// <param name="threads">At least 1.</param>
    /// <param name="pieces">Number of pieces, started in order.</param>
    /// <param name="work">Gets the thread's number and the piece's, both 0-based. After a failure its thread takes no more.</param>
    /// <exception cref="Exception">The failure of the lowest thread.</exception>
    public static void Share(int threads, int pieces, Action<int, int> work)
    {
        var next = -1;
        Run(threads, thread =>
        {
            for (var piece = Interlocked.Increment(ref next); piece < pieces; piece = Interlocked.Increment(ref next))
                work(thread, piece);
        });
    }

    /// <summary>Does work on another thread, without waiting for it.</summary>
    /// <param name="work">Must not fail.</param>
    public static void Start(Action work) => Standing().Begin(_ => work(), 0, alone: true);

    private static Helper Standing() => _idle.TryTake(out var standing) ? standing : new Helper();

    private static ExceptionDispatchInfo? Caught(Action<int> work, int number)
    {
        try
        {
            work(number);
            return null;
        }
        catch (Exception failure)
        {
            return ExceptionDispatchInfo.Capture(failure);
        }
    }

    private sealed class Helper
    {
        private readonly Signal _begun = new();
        private readonly Signal _ended = new();
        private Action<int> _work = _ => { };
        private int _number;
        private bool _alone;
        private ExceptionDispatchInfo? _failure;

        // Without the context of whoever happens to be the first to need it, which it would keep alive.
        public Helper() => new Thread(Serve) { IsBackground = true, Name = "starling worker" }.UnsafeStart();

        /// <param name="alone">Whether nobody calls <see cref="End"/>.</param>
        public void Begin(Action<int> work, int number, bool alone = false)
        {
            (_work, _number, _alone) = (work, number, alone);
            _begun.Set();
        }

        public ExceptionDispatchInfo? End()
        {
            _ended.Wait();
            _work = _ => { };
            return _failure;
        }

        private void Serve()
        {
            while (true)
            {
                _begun.Wait();
                _failure = Caught(_work, _number);
                if (!_alone)
                {
                    _ended.Set();
                    continue;
                }

                _work = _ => { };
                _idle.Add(this);
            }
        }
    }
}

/// <summary>
/// Lets one thread wait for another. It looks for the signal for a while before it sleeps: in a virtual machine, a core that is let go may
/// be lent to another machine for milliseconds, the length of a short round. In between it gives way to any thread that wants its core.
/// </summary>
internal sealed class Signal
{
    // Between two looks lies about 1 µs, on every machine.
    private const int Pause = 30, LooksBetweenYields = 16;

    private static readonly TimeSpan _patience = TimeSpan.FromMilliseconds(Environment.ProcessorCount > 1 && !IsPassive ? 5 : 0);

    private readonly object _gate = new();
    private volatile bool _set;
    private bool _asleep;

    // OpenMP's variable, which libtorch follows too. On a machine whose cores are all busy, spinning takes time from other processes.
    private static bool IsPassive =>
        "passive".Equals(Environment.GetEnvironmentVariable("OMP_WAIT_POLICY"), StringComparison.OrdinalIgnoreCase);

    /// <summary>Wakes the thread that waits, or lets the next wait pass.</summary>
    public void Set()
    {
        lock (_gate)
        {
            _set = true;
            if (_asleep)
                Monitor.Pulse(_gate);
        }
    }

    /// <summary>Waits for the signal and takes it.</summary>
    public void Wait()
    {
        Look(this, static signal => signal._set);
        lock (_gate)
        {
            while (!_set)
            {
                _asleep = true;
                Monitor.Wait(_gate);
                _asleep = false;
            }

            _set = false;
        }
    }

    /// <summary>Looks for something for a while, as <see cref="Wait"/> does before it sleeps.</summary>
    public static void Look<T>(T where, Func<T, bool> isThere)
    {
        var start = Stopwatch.GetTimestamp();
        for (var look = 1; !isThere(where) && Stopwatch.GetElapsedTime(start) < _patience; look++)
        {
            if (look % LooksBetweenYields == 0)
                Thread.Yield();
            Thread.SpinWait(Pause);
        }
    }
}
