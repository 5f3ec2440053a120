using TorchSharp;
using static TorchSharp.torch;

namespace Starling.Training.Natives;

/// <summary>Lends libtorch's default random generator, which all threads and experiments of a process share.</summary>
internal static class TorchGenerator
{
    private static readonly Lock _lock = new();

    /// <summary>Runs work that draws unseeded numbers, so that it takes none from the seeded work of another thread.</summary>
    public static T RunExclusively<T>(Func<T> work)
    {
        lock (_lock)
            return work();
    }

    /// <summary>Runs work under a seed, and then restores the CPU's generator, which the host program may use.</summary>
    public static T RunSeeded<T>(ulong seed, Device device, Func<T> work)
    {
        lock (_lock)
        {
            using var generator = Generator.Default;
            using var state = generator.get_state();
            try
            {
                // The CPU's generator ignores the upper half of a seed.
                generator.manual_seed((long)(seed ^ (seed >> 32)));
                if (device.type == DeviceType.CUDA)
                    cuda.manual_seed_all((long)seed);
                return work();
            }
            finally
            {
                generator.set_state(state);
            }
        }
    }

    /// <summary>Gives up the generator on a thread whose work will never return.</summary>
    public static void ReleaseLock()
    {
        while (_lock.IsHeldByCurrentThread)
            _lock.Exit();
    }

    /// <summary>Runs work on the CPU under a fixed seed, and reports whether it drew random numbers.</summary>
    public static (T Result, bool IsRandom) RunTrial<T>(Func<T> work) => RunSeeded(seed: 0, CPU, () =>
    {
        using var generator = Generator.Default;
        using var before = generator.get_state();
        var result = work();
        using var after = generator.get_state();
        return (result, !before.Equals(after));
    });
}
